package dev.clockwise.mover.simulation;

import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Member.Missing;
import dev.clockwise.topology.document.Member.State;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** Takes one rule of replication away at the servers or the store. Without a rule to take away it changes nothing. */
final class ReplicationSabotage implements Tampering {
    private final Cast cast;
    private final @Nullable ReplicationRule off;
    private final Map<Session, Command> previous = new HashMap<>();
    private final Map<Session, Command> putOff = new HashMap<>();

    ReplicationSabotage(Cast cast, @Nullable ReplicationRule off) {
        this.cast = cast;
        this.off = off;
    }

    @Override
    public String run(Session session, Command command) {
        String reply = off == null ? null : falseReply(off, session, command);
        previous.put(session, command);
        return reply == null ? session.run(command) : reply;
    }

    private @Nullable String falseReply(ReplicationRule rule, Session session, Command command) {
        ModelServer server = session.wire.server;
        boolean take = command.isStep("take");
        boolean put = command.isStep("put");
        return switch (rule) {
            case INCARNATION -> hideRestart(session, command);
            case ENTER -> isEntry(command) && !isOfRefill(session) ? server.script.counts() : null;
            case ENTER_PRIMARY -> enterOnlyBeforeWrites(session, command);
            case ENTER_JOINER ->
                (isEntry(command) || command.isStep("report")) && !is(server, State.IN_SYNC)
                        ? server.script.counts()
                        : null;
            case PRIMARY_VERSION -> take ? session.run(underNewest(server, command)) : null;
            case REPLICA_VERSION -> put ? session.run(underNewest(server, command)) : null;
            case GUARD -> put ? emptyGuards(server) : null;
            case FLOOR -> put && !server.keys.has(ModelScript.GUARDS) ? resetFloors(server) : null;
            case ALL -> put && server.hasScript && !session.wire.program.isMover() ? putLater(server, command) : null;
            case HINT -> take ? session.run(command.with(ModelScript.OWN, "0")) : null;
            case HINT_COUNT -> isEntry(command) ? recountHints(server) : null;
            case SCAN_BOTH ->
                command.is("SCAN") && is(server, State.JOINING) ? Resp.array(Resp.text("0"), Resp.array()) : null;
            case EXPIRY -> take ? session.run(command).replaceAll(":\\d+(?=\r\n.6\r\nstring)", ":99999999") : null;
            default -> null;
        };
    }

    private static boolean isEntry(Command command) {
        return command.isStep("enter") || command.isStep("poll");
    }

    /** The run id stays, and the script takes any incarnation. */
    private static @Nullable String hideRestart(Session session, Command command) {
        ModelServer server = session.wire.server;
        if (command.is(Command.NODE_SCRIPT) && !command.isStep("claim") && !command.isStep("routers")) {
            server.keys.setField(ModelScript.STATE, "incarnation", command.word(ModelScript.INCARNATION));
        }
        return command.is("INFO") ? session.run(command).replace(server.runId(), server + "0") : null;
    }

    /** A refill asks for the run id, and then enters. */
    private boolean isOfRefill(Session session) {
        Command before = previous.get(session);
        return before != null && before.is("INFO");
    }

    private @Nullable String enterOnlyBeforeWrites(Session session, Command command) {
        ModelScript script = session.wire.server.script;
        if (isEntry(command) && script.incarnation().equals(command.word(ModelScript.INCARNATION))) {
            putOff.put(session, command);
            return script.counts();
        }
        if (command.isWrite() && putOff.containsKey(session)) {
            script.run(putOff.remove(session));
        }
        return null;
    }

    private static Command underNewest(ModelServer server, Command command) {
        String newest = server.script.version();
        return newest.compareTo(command.word(ModelScript.VERSION)) > 0
                ? command.with(ModelScript.VERSION, newest)
                : command;
    }

    private static @Nullable String emptyGuards(ModelServer server) {
        server.keys.remove(ModelScript.GUARDS);
        server.keys.setField(ModelScript.GUARDS, "complete", "1");
        return null;
    }

    private static @Nullable String resetFloors(ModelServer server) {
        server.keys.fields(ModelScript.FLOORS).keySet().stream()
                .filter(field -> field.startsWith("high ") || field.startsWith("floor "))
                .forEach(field -> server.keys.setField(ModelScript.FLOORS, field, "0"));
        return null;
    }

    private String putLater(ModelServer server, Command command) {
        cast.world.after(10 * World.MILLIS, () -> server.script.run(command));
        return Resp.number(0);
    }

    private static @Nullable String recountHints(ModelServer server) {
        server.keys.setField(
                ModelScript.STATE,
                "hints",
                Integer.toString(server.keys.fields(ModelScript.HINTS).size()));
        return null;
    }

    private boolean is(ModelServer server, State state) {
        Revision newest = cast.store.newest();
        return newest.topology().nodes().stream()
                .anyMatch(node -> cast.server(node) == server && Copies.is(newest, node, state));
    }

    @Override
    public boolean sendsAgain(Value reply) {
        return off == ReplicationRule.NO_RESEND && reply.toString().startsWith("OUTCOMEUNKNOWN");
    }

    @Override
    public boolean accepts(Program program, Revision proposed, boolean versionFits) {
        boolean refilled = members(proposed).stream().anyMatch(member -> member.state() == State.PROMOTING);
        boolean promoted = members(proposed).stream()
                .anyMatch(member -> member.isInSync() && member.since() == proposed.version());
        return versionFits
                || (off == ReplicationRule.REFILL_CAS && refilled)
                || (off == ReplicationRule.PROMOTING_CAS && promoted && !program.isMover());
    }

    @Override
    public Revision stored(Revision proposed) {
        if (off == null) {
            return proposed;
        }
        return switch (off) {
            case SAME_PRIMARY ->
                map(proposed, each -> each.isInSync() ? Member.inSync(each.id(), each.incarnation(), 0) : each);
            case JOINER ->
                map(
                        proposed,
                        each -> each.isJoining()
                                ? Member.inSync(each.id(), each.incarnation(), proposed.version())
                                : each);
            case HINT_INCARNATION -> map(proposed, each -> keepHints(each, true));
            case HINT_ALONE -> map(proposed, each -> keepHints(each, false));
            default -> proposed;
        };
    }

    private Member keepHints(Member member, boolean ifRestarted) {
        boolean kept = !member.isInSync()
                && members(cast.store.newest()).stream()
                        .anyMatch(old -> old.id().equals(member.id())
                                && old.missing() == Missing.HINTED
                                && old.incarnation().equals(member.incarnation()) != ifRestarted);
        return kept
                ? new Member(member.id(), member.incarnation(), member.state(), member.since(), Missing.HINTED)
                : member;
    }

    private static List<Member> members(Revision revision) {
        return revision.replication().map(Replication::members).orElse(List.of());
    }

    private static Revision map(Revision revision, UnaryOperator<Member> change) {
        return revision.withReplication(revision.replication()
                .map(section -> new Replication(
                        section.placement(),
                        section.replicas(),
                        section.members().stream().map(change).toList(),
                        section.next(),
                        section.outages())));
    }
}
