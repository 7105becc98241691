package dev.clockwise.mover.simulation;

import static java.util.Objects.requireNonNull;

import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Queue;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** What a server knows of one connection, and the commands about connections. */
final class Session {
    enum Tracking {
        OFF,
        BCAST,
        OPTIN
    }

    private static final String NO_ARRAY = "*-1\r\n";

    final Wire wire;
    long id;
    String name = "";
    Tracking tracking = Tracking.OFF;

    private final World world;
    private final Tampering sabotage;
    private final ModelServer server;
    private final Queue<Command> unread = new ArrayDeque<>();
    private final Set<String> watched = new TreeSet<>();
    private boolean touched;
    private @Nullable List<Command> transaction;
    private @Nullable Command blocked;
    private long blocks;
    private final long openedAt;
    private long usedAt;

    /** What is queued for a stalled program. Each message stands for many writes. */
    private long queuedBytes;

    private boolean resp3;
    private boolean over;

    Session(World world, Tampering sabotage, Wire wire) {
        this.world = world;
        this.openedAt = world.nanoTime();
        this.sabotage = sabotage;
        this.wire = wire;
        this.server = wire.server;
    }

    void accept() {
        id = server.accept(this);
        if (!server.isRunning()) {
            end();
        }
    }

    void end() {
        over = true;
        server.sessions.remove(this);
        wire.closedByServer();
    }

    void receive(Command command) {
        usedAt = world.nanoTime();
        unread.add(command);
        serve();
    }

    private void serve() {
        while (!over && blocked == null && !unread.isEmpty()) {
            Command command = unread.remove();
            if (transaction != null && !command.is("EXEC") && !command.is("DISCARD")) {
                queue(transaction, command);
            } else if (wouldBlock(command)) {
                block(command);
            } else {
                answer(command, sabotage.run(this, command));
            }
        }
    }

    private void queue(List<Command> queued, Command command) {
        if (command.is("MULTI") || command.is("WATCH") || command.word(0).equals("CLIENT")) {
            throw new IllegalStateException(wire + " sent " + command + " inside the transaction " + queued);
        }
        queued.add(command);
        answer(command, "+QUEUED\r\n");
    }

    private boolean wouldBlock(Command command) {
        return command.is("BLPOP") && !server.keys.has(command.word(1));
    }

    private void answer(Command command, String reply) {
        world.report(wire, command, "=>", reply);
        wire.reply(reply);
    }

    String run(Command command) {
        return switch (command.name()) {
            case "HELLO" -> ok(() -> resp3 = true);
            case "CLIENT SETNAME" -> ok(() -> name = command.word(2));
            case "CLIENT TRACKING" -> ok(() -> tracking = Tracking.valueOf(command.word(3)));
            case "CLIENT INFO" -> list(List.of(this));
            case "CLIENT LIST" ->
                list(server.sessions.stream()
                        .filter(each -> !command.words().contains("ID")
                                || command.words().contains("" + each.id))
                        .toList());
            case "CLIENT KILL" -> toEach(other -> other.isMeantBy(command), Session::end);
            case "CLIENT UNBLOCK" ->
                toEach(
                        other -> other.id == command.number(2) && other.blocked != null,
                        other -> other.unblock(
                                command.words().contains("ERROR")
                                        ? Resp.error("UNBLOCKED client unblocked via CLIENT UNBLOCK")
                                        : NO_ARRAY));
            case "WATCH" -> ok(() -> watched.addAll(command.from(1)));
            case "MULTI" -> ok(() -> transaction = new ArrayList<>());
            case "UNWATCH" -> ok(this::forgetTransaction);
            case "DISCARD" ->
                transaction == null ? Resp.error("ERR DISCARD without MULTI") : ok(this::forgetTransaction);
            case "EXEC" -> exec();
            default -> Objects.requireNonNullElse(server.run(command), resp3 ? "_\r\n" : "$-1\r\n");
        };
    }

    private static String ok(Runnable work) {
        work.run();
        return Resp.OK;
    }

    static String list(List<Session> sessions) {
        return Resp.text(sessions.stream()
                .map(each -> "id=" + each.id + " addr=" + each.wire + " name=" + each.name + " flags="
                        + (each.tracking == Tracking.OFF ? "N" : "t") + " age="
                        + (each.world.nanoTime() - each.openedAt) / World.SECONDS + " idle="
                        + (each.world.nanoTime() - each.usedAt) / World.SECONDS + " omem=" + each.queuedBytes + "\n")
                .collect(Collectors.joining()));
    }

    boolean isMeantBy(Command kill) {
        return id == kill.number(3) && (kill.words().size() == 4 || kill.word(5).equals(wire.toString()));
    }

    private String toEach(Predicate<Session> meant, Consumer<Session> work) {
        List<Session> found = server.sessions.stream().filter(meant).toList();
        found.forEach(work);
        return Resp.number(found.size());
    }

    private String exec() {
        watched.forEach(server.keys::expireIfDue);
        List<Command> commands = requireNonNull(transaction, "EXEC without MULTI");
        boolean refused = touched;
        forgetTransaction();
        return refused
                ? NO_ARRAY
                : Resp.array(commands.stream()
                        .map(each -> wouldBlock(each) ? NO_ARRAY : sabotage.run(this, each))
                        .toList());
    }

    private void forgetTransaction() {
        transaction = null;
        watched.clear();
        touched = false;
    }

    private void block(Command command) {
        world.report(wire, command, "waits");
        blocked = command;
        long block = ++blocks;
        world.after((long) (Double.parseDouble(command.word(2)) * World.SECONDS), () -> {
            if (!over && blocked != null && blocks == block) {
                unblock(NO_ARRAY);
            }
        });
    }

    private void unblock(String reply) {
        answer(requireNonNull(blocked), reply);
        blocked = null;
        world.after(0, this::serve);
    }

    /** A key has changed; null stands for a flush. As in Redis, it is named only at the end of the server's turn. */
    void changed(@Nullable String key) {
        touched |= key == null ? !watched.isEmpty() : watched.contains(key);
        if ((key == null ? tracking != Tracking.OFF : tracking == Tracking.BCAST) && sabotage.names(this, key)) {
            String push = ">2\r\n" + Resp.text("invalidate") + (key == null ? "_\r\n" : Resp.texts(List.of(key)));
            world.report(wire, "is told", push);
            queuedBytes = wire.program.isStalled() ? queuedBytes + (1 << 20) : 0;
            world.after(key == null ? 0 : 10 * World.MICROS, () -> wire.reply(push));
        }
        if (blocked != null) {
            world.after(0, () -> {
                if (!over && blocked != null && server.keys.has(blocked.word(1))) {
                    unblock(run(blocked));
                }
            });
        }
    }
}
