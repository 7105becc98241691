package dev.clockwise.mover.simulation;

import dev.clockwise.mover.move.Step;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Takes one rule away from outside. It changes what passes the wire or the store, so that the real code acts as if it lacked
 * the rule. Without a rule to take away it changes nothing.
 */
final class Sabotage implements Tampering {
    /** The comparison would find most faults without these rules, and stop the move. So it is switched off with them. */
    private static final Set<Rule> HIDDEN_BY_COMPARISON = EnumSet.of(Rule.CLEAN_T, Rule.STRIKE_FIRST, Rule.ABSTTL);

    private final Cast cast;
    private final @Nullable Rule off;
    private final Map<Session, String> lateNames = new HashMap<>();
    private final Map<Session, String> earlyLists = new HashMap<>();
    private final Map<Wire, List<Command>> copies = new HashMap<>();
    private final Set<Session> pastHandshake = new HashSet<>();
    private final Set<Session> reconnecting = new HashSet<>();
    private final List<String> beingRead = new ArrayList<>();

    Sabotage(Cast cast, @Nullable Rule off) {
        this.cast = cast;
        this.off = off;
    }

    @Override
    public boolean sends(Wire wire, Command command) {
        Step step = wire.program.step;
        if (off == Rule.LIST_AFTER && step == Step.SEAL && command.is(Command.RAISE_FENCE)) {
            earlyLists.put(wire.session, Session.list(wire.server.sessions));
        } else if (off == Rule.SWITCH_LAST && wire.program.isMover() && step != Step.CLEAN && command.isWrite()) {
            copies.computeIfAbsent(wire, first -> new ArrayList<>()).add(command);
        } else if (off == Rule.PING
                && step == Step.LAST_COPY
                && command.is("PING")
                && wire.session.tracking == Session.Tracking.BCAST) {
            wire.deliver(Resp.PONG);
            return false;
        }
        return true;
    }

    @Override
    public String run(Session session, Command command) {
        String reply = off == null ? null : falseReply(off, session, command);
        if (reply == null && HIDDEN_BY_COMPARISON.contains(off) && command.is(Command.READ_KEYS)) {
            reply = Resp.array(command.scriptKeys().stream()
                    .map(key -> cast.owner(key).keys.read(key, command))
                    .toList());
        }
        return reply == null ? session.run(command) : reply;
    }

    private @Nullable String falseReply(Rule rule, Session session, Command command) {
        Program program = session.wire.program;
        ModelServer server = session.wire.server;
        boolean cleaning = program.step == Step.CLEAN;
        boolean sealing = program.step == Step.SEAL;
        return switch (rule) {
            case OBEY_FENCE -> passFence(server, command);
            case ABSENT_FENCE -> server.keys.has(Fence.KEY) ? null : passFence(server, command);
            case RUN_ID -> command.is("INFO") ? session.run(command).replace(server.runId(), server + "0") : null;
            case NAME_FIRST -> program.isMover() ? null : nameLate(session, command);
            case OWN_VERSION -> program.isMover() ? actUnderNewest(session, command) : null;
            case SEAL_T_FIRST -> cleaning ? skipSeal(session, command) : null;
            case FENCE_T -> cleaning ? skipFence(command) : null;
            case KILL_T -> cleaning ? spare(server, command, victim -> victim != program) : null;
            case OWN_LOST -> cleaning ? spare(server, command, victim -> victim == program) : null;
            case CLEAN_T -> cleaning && command.isWrite() ? Resp.number(0) : null;
            case STRIKE_FIRST -> strikeLate(session, command);
            case ABSTTL ->
                program.isMover() && command.is("SET")
                        ? session.run(new Command(command.words().subList(0, 3)))
                        : null;
            case FENCE_S -> sealing ? skipFence(command) : null;
            case KILL_S -> sealing ? spare(server, command, victim -> true) : null;
            case LIST_AFTER -> command.is("CLIENT LIST") ? earlyLists.remove(session) : null;
            case SEAL_BOTH -> sealing && !gives(server) ? skipSeal(session, command) : null;
            default -> null;
        };
    }

    private static @Nullable String passFence(ModelServer server, Command command) {
        return command.readsFence() ? Resp.text(Fence.encode(0, server.runId())) : null;
    }

    private static @Nullable String skipFence(Command command) {
        return command.is(Command.RAISE_FENCE) ? Resp.text(command.word(4)) : null;
    }

    private static @Nullable String skipSeal(Session session, Command command) {
        return command.is("CLIENT LIST") ? Session.list(List.of(session)) : skipFence(command);
    }

    private static @Nullable String spare(ModelServer server, Command command, Predicate<Program> spared) {
        return command.is("CLIENT KILL")
                        && server.sessions.stream()
                                .anyMatch(each -> each.isMeantBy(command) && spared.test(each.wire.program))
                ? Resp.number(1)
                : null;
    }

    private static boolean gives(ModelServer server) {
        return server.sessions.stream().anyMatch(each -> each.tracking == Session.Tracking.BCAST);
    }

    /** The first name arrives with the first command behind the handshake. */
    private @Nullable String nameLate(Session session, Command command) {
        if (command.is("CLIENT SETNAME") && lateNames.putIfAbsent(session, command.word(2)) == null) {
            return Resp.OK;
        }
        if (command.readsFence()) {
            pastHandshake.add(session);
        } else if (session.name.isEmpty() && pastHandshake.contains(session)) {
            session.name = lateNames.getOrDefault(session, "");
        }
        return null;
    }

    private @Nullable String actUnderNewest(Session session, Command command) {
        if (command.is("CLIENT SETNAME")) {
            session.name = command.word(2)
                    .replaceFirst("\\d+$", Long.toString(cast.store.newest().version()));
            return Resp.OK;
        }
        return passFence(session.wire.server, command);
    }

    /** What is named between a read and the arrival of its reply is struck off with it. */
    private @Nullable String strikeLate(Session session, Command command) {
        if (command.is(Command.READ_KEYS) && session.wire.program.step == Step.COPY) {
            beingRead.addAll(command.scriptKeys());
            session.wire.down.send(() -> command.scriptKeys().forEach(beingRead::remove));
        }
        return null;
    }

    @Override
    public boolean names(Session session, @Nullable String key) {
        if (key == null) {
            return off != Rule.FLUSH_T || session.tracking == Session.Tracking.BCAST;
        }
        return off != Rule.TRACK && !beingRead.contains(key) && !reconnecting.contains(session);
    }

    /** A mover that only connects again would notice nothing but miss some names. */
    @Override
    public boolean noticesCut(Wire wire) {
        if (off != Rule.RETRACK || wire.session.tracking != Session.Tracking.BCAST) {
            return true;
        }
        reconnecting.add(wire.session);
        cast.world.after(2 * World.MILLIS, () -> reconnecting.remove(wire.session));
        return false;
    }

    @Override
    public boolean sendsAgain(Value reply) {
        return off == Rule.NO_RESEND && reply.toString().startsWith("OUTCOMEUNKNOWN");
    }

    @Override
    public Revision shown(Program program, Revision real) {
        if (off == Rule.HOLD && program.toString().startsWith("router") && real.state() == Revision.State.HOLDING) {
            return real.thenCopying(real.next().orElseThrow()).withVersion(real.version());
        }
        return off == Rule.CLEAN_PLAIN && program.toString().startsWith("remover")
                ? Revision.of(real.version(), real.topology())
                : real;
    }

    @Override
    public boolean accepts(Program program, Revision proposed, boolean versionFits) {
        if (off == Rule.ABANDON && !program.isMover()) {
            return false;
        }
        return versionFits || (off == Rule.CAS && program.step == Step.SWITCH);
    }

    /** A mover that takes an unclear switch for a failed one would copy again. */
    @Override
    public void unclearPublish(Program program) {
        if (off == Rule.SWITCH_LAST && program.step == Step.SWITCH) {
            for (Wire wire : program.wires) {
                copies.getOrDefault(wire, List.of())
                        .forEach(command -> wire.up.send(() -> wire.session.receive(command)));
            }
        }
    }
}
