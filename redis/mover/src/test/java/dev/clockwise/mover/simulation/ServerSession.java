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

/** The server side of one connection: CLIENT commands, transactions, blocking commands and key tracking. */
final class ServerSession {
    enum Tracking {
        OFF,
        BCAST,
        OPTIN
    }

    private static final String NULL_ARRAY = "*-1\r\n";

    final SimulatedConnection connection;
    long id;
    int database;
    String name = "";
    Tracking tracking = Tracking.OFF;

    private final Simulator simulator;
    private final ProtocolInterceptor interceptor;
    private final ModelServer server;
    private final Queue<Command> pendingCommands = new ArrayDeque<>();
    private final Set<String> watchedKeys = new TreeSet<>();
    private boolean watchedKeyChanged;
    private @Nullable List<Command> transaction;
    private @Nullable Command blockedCommand;
    private long blockCount;
    private final long openedAtNanos;
    private long lastUsedNanos;

    /**
     * The output buffer size reported for a suspended process. Each invalidation counts as 1 MiB, to stand for many.
     */
    private long queuedBytes;

    private boolean resp3;
    private boolean closed;

    ServerSession(Simulator simulator, ProtocolInterceptor interceptor, SimulatedConnection connection) {
        this.simulator = simulator;
        this.openedAtNanos = simulator.nanoTime();
        this.interceptor = interceptor;
        this.connection = connection;
        this.server = connection.server;
    }

    void accept() {
        id = server.accept(this);
        if (!server.isRunning()) {
            close();
        }
    }

    void close() {
        closed = true;
        server.sessions.remove(this);
        connection.closedByServer();
    }

    void receive(Command command) {
        lastUsedNanos = simulator.nanoTime();
        pendingCommands.add(command);
        processPending();
    }

    private void processPending() {
        while (!closed && blockedCommand == null && !pendingCommands.isEmpty()) {
            Command command = pendingCommands.remove();
            if (transaction != null && !command.is("EXEC") && !command.is("DISCARD")) {
                queue(transaction, command);
            } else if (wouldBlock(command)) {
                block(command);
            } else {
                sendReply(command, interceptor.execute(this, command));
            }
        }
    }

    private void queue(List<Command> queued, Command command) {
        if (command.is("MULTI") || command.is("WATCH") || command.arg(0).equals("CLIENT")) {
            throw new IllegalStateException(connection + " sent " + command + " inside the transaction " + queued);
        }
        queued.add(command);
        sendReply(command, "+QUEUED\r\n");
    }

    private boolean wouldBlock(Command command) {
        return command.is("BLPOP") && !server.databases.get(database).exists(command.arg(1));
    }

    private void sendReply(Command command, String reply) {
        simulator.trace(connection, command, "=>", reply);
        connection.reply(reply);
    }

    String execute(Command command) {
        return switch (command.name()) {
            case "SELECT" -> ok(() -> database = (int) command.longArg(1));
            case "HELLO" -> ok(() -> resp3 = true);
            case "CLIENT SETNAME" -> ok(() -> name = command.arg(2));
            case "CLIENT TRACKING" -> ok(() -> tracking = Tracking.valueOf(command.arg(3)));
            case "CLIENT INFO" -> clientListReply(List.of(this));
            case "CLIENT LIST" ->
                clientListReply(server.sessions.stream()
                        .filter(session ->
                                !command.args().contains("ID") || command.args().contains("" + session.id))
                        .toList());
            case "CLIENT KILL" -> applyAndCount(other -> other.matchesKill(command), ServerSession::close);
            case "CLIENT UNBLOCK" ->
                applyAndCount(
                        other -> other.id == command.longArg(2) && other.blockedCommand != null,
                        other -> other.unblock(
                                command.args().contains("ERROR")
                                        ? Resp.error("UNBLOCKED client unblocked via CLIENT UNBLOCK")
                                        : NULL_ARRAY));
            case "WATCH" -> ok(() -> watchedKeys.addAll(command.argsFrom(1)));
            case "MULTI" -> ok(() -> transaction = new ArrayList<>());
            case "UNWATCH" -> ok(this::resetTransaction);
            case "DISCARD" ->
                transaction == null ? Resp.error("ERR DISCARD without MULTI") : ok(this::resetTransaction);
            case "EXEC" -> exec();
            default -> Objects.requireNonNullElse(server.execute(database, command), resp3 ? "_\r\n" : "$-1\r\n");
        };
    }

    private static String ok(Runnable action) {
        action.run();
        return Resp.OK;
    }

    static String clientListReply(List<ServerSession> sessions) {
        return Resp.bulkString(sessions.stream()
                .map(session -> "id=" + session.id + " addr=" + session.connection + " name=" + session.name + " flags="
                        + (session.tracking == Tracking.OFF ? "N" : "t") + " age="
                        + (session.simulator.nanoTime() - session.openedAtNanos) / Simulator.SECONDS + " idle="
                        + (session.simulator.nanoTime() - session.lastUsedNanos) / Simulator.SECONDS + " omem="
                        + session.queuedBytes + "\n")
                .collect(Collectors.joining()));
    }

    boolean matchesKill(Command kill) {
        return id == kill.longArg(3) && (kill.args().size() == 4 || kill.arg(5).equals(connection.toString()));
    }

    private String applyAndCount(Predicate<ServerSession> condition, Consumer<ServerSession> action) {
        List<ServerSession> matching =
                server.sessions.stream().filter(condition).toList();
        matching.forEach(action);
        return Resp.integer(matching.size());
    }

    private String exec() {
        watchedKeys.forEach(server.databases.get(database)::expireIfDue);
        List<Command> commands = requireNonNull(transaction, "EXEC without MULTI");
        boolean aborted = watchedKeyChanged;
        resetTransaction();
        return aborted
                ? NULL_ARRAY
                : Resp.array(commands.stream()
                        .map(command -> wouldBlock(command) ? NULL_ARRAY : interceptor.execute(this, command))
                        .toList());
    }

    private void resetTransaction() {
        transaction = null;
        watchedKeys.clear();
        watchedKeyChanged = false;
    }

    private void block(Command command) {
        simulator.trace(connection, command, "waits");
        blockedCommand = command;
        long blockId = ++blockCount;
        simulator.schedule((long) (Double.parseDouble(command.arg(2)) * Simulator.SECONDS), () -> {
            if (!closed && blockedCommand != null && blockCount == blockId) {
                unblock(NULL_ARRAY);
            }
        });
    }

    private void unblock(String reply) {
        sendReply(requireNonNull(blockedCommand), reply);
        blockedCommand = null;
        simulator.schedule(0, this::processPending);
    }

    /**
     * Handles a change of a key, or a flush if the key is null. As in Redis, a key's invalidation is sent only at the
     * end of the server's event loop iteration.
     */
    void onKeyChanged(int changedDatabase, @Nullable String key) {
        watchedKeyChanged |=
                changedDatabase == database && (key == null ? !watchedKeys.isEmpty() : watchedKeys.contains(key));
        if ((key == null ? tracking != Tracking.OFF : tracking == Tracking.BCAST)
                && interceptor.shouldInvalidate(this, key)) {
            String push = ">2\r\n" + Resp.bulkString("invalidate")
                    + (key == null ? "_\r\n" : Resp.bulkStringArray(List.of(key)));
            simulator.trace(connection, "is pushed", push);
            queuedBytes = connection.process.isSuspended() ? queuedBytes + (1 << 20) : 0;
            simulator.schedule(key == null ? 0 : 10 * Simulator.MICROS, () -> connection.reply(push));
        }
        if (blockedCommand != null) {
            simulator.schedule(0, () -> {
                if (!closed
                        && blockedCommand != null
                        && server.databases.get(database).exists(blockedCommand.arg(1))) {
                    unblock(execute(blockedCommand));
                }
            });
        }
    }
}
