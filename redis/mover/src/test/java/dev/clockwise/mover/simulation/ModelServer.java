package dev.clockwise.mover.simulation;

import dev.clockwise.router.fence.Fence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * An in-memory model of the parts of a Redis server that routers and movers use. {@link ServerSession} implements the
 * connection commands and {@link Keyspace} the data commands. An unsupported command fails the run.
 */
final class ModelServer {
    final List<ServerSession> sessions = new ArrayList<>();
    final Keyspace keyspace;
    final ModelScript script;

    /** Closed while the server is paused, which delays new connections. */
    Gate resumed = Gate.alreadyOpen();

    /** Whether the server has lost writes and has not been resynced since. */
    boolean lostData;

    boolean scriptLoaded;

    private final Simulator simulator;
    private final String name;
    private final List<String> fenceHistory = new ArrayList<>();
    private int startCount = 1;
    private long lastClientId;
    private boolean running = true;

    /** The incarnation assigned since the last start or flush, or an empty string. */
    private String claimedIncarnation = "";

    private String flushedIncarnation = "";

    ModelServer(Simulator simulator, String name) {
        this.simulator = simulator;
        this.name = name;
        this.keyspace = new Keyspace(simulator, key -> sessions.forEach(session -> session.onKeyChanged(key)));
        this.script = new ModelScript(keyspace);
    }

    long accept(ServerSession session) {
        sessions.add(session);
        return ++lastClientId;
    }

    String runId() {
        return name + startCount;
    }

    /** Restarts instantly. Client data survives, the fence may revert to an older value, and client IDs are reused. */
    void restart() {
        simulator.trace("!", this, "restarts");
        List.copyOf(sessions).forEach(ServerSession::close);
        startCount++;
        lastClientId = 0;
        if (!fenceHistory.isEmpty()) {
            keyspace.set(Fence.KEY, simulator.oneOf(fenceHistory));
        }
    }

    boolean hasRestarted() {
        return startCount > 1;
    }

    boolean isRunning() {
        return running;
    }

    /** Returns whether the server has neither crashed nor been flushed since it was assigned this incarnation. */
    boolean isIntactSince(String incarnation) {
        return running && claimedIncarnation.equals(incarnation);
    }

    boolean wasFlushedIn(String incarnation) {
        return flushedIncarnation.equals(incarnation);
    }

    void kill() {
        simulator.trace("!", this, "is killed");
        running = false;
        List.copyOf(sessions).forEach(ServerSession::close);
    }

    /** Starts a killed server from the snapshot, or with all its data if the snapshot is null. */
    void start(@Nullable Map<String, Keyspace.StoredValue> snapshot) {
        simulator.trace("!", this, "starts with", snapshot == null ? "all its data" : snapshot.keySet());
        running = true;
        startCount++;
        lastClientId = 0;
        scriptLoaded = false;
        script.onRestart();
        claimedIncarnation = "";
        if (snapshot != null) {
            keyspace.load(snapshot);
            lostData = true;
        }
    }

    /** Runs FLUSHALL directly on the server, bypassing the routers. */
    void flush() {
        simulator.trace("!", this, "is flushed");
        keyspace.execute(new Command(List.of("FLUSHALL")));
        script.onFlush();
        flushedIncarnation = claimedIncarnation.isEmpty() ? flushedIncarnation : claimedIncarnation;
        claimedIncarnation = "";
        lostData = true;
    }

    void loseFence() {
        simulator.trace("!", this, "loses its fence");
        keyspace.remove(Fence.KEY);
    }

    /** Executes a command and returns its RESP reply, or null for nil. */
    @Nullable
    String execute(Command command) {
        return switch (command.name()) {
            case "PING" -> Resp.PONG;
            case "SCRIPT" -> Resp.error("NOPERM the model keeps no claims in its script cache");
            case "INFO" ->
                Resp.bulkString("run_id:" + runId() + "\r\nrole:master\r\ntracking_clients:"
                        + sessions.stream()
                                .filter(session -> session.tracking != ServerSession.Tracking.OFF)
                                .count()
                        + (command.args().contains("keyspace") ? "\r\ndb0:keys=" + keyspace.size() : "")
                        + "\r\n");
            case "CONFIG" -> Resp.bulkStringArray(List.of("save", ""));
            case "PUBLISH" -> Resp.integer(0);
            case "TIME" ->
                Resp.bulkStringArray(List.of(
                        Long.toString(simulator.nanoTime() / Simulator.SECONDS),
                        Long.toString(simulator.nanoTime() % Simulator.SECONDS / Simulator.MICROS)));
            case "COMMAND", "FUNCTION" -> Resp.error("ERR unknown command");
            case Command.RAISE_FENCE -> Resp.bulkString(raiseFence(command.arg(4), command.arg(5)));
            case Command.NODE_SCRIPT -> runScript(command);
            default -> keyspace.execute(command);
        };
    }

    private String runScript(Command command) {
        scriptLoaded |= command.arg(0).equals("EVAL");
        if (!scriptLoaded) {
            return Resp.error("NOSCRIPT No matching script. Please use EVAL.");
        }
        String previousIncarnation = script.incarnation();
        String reply = script.execute(command);
        if (command.isOperation("claim")
                && !script.incarnation().equals(previousIncarnation)
                && !reply.startsWith("-")
                && script.version().equals("0")) {
            claimedIncarnation = script.incarnation();
        }
        return reply;
    }

    /** Models the Lua script of {@link Fence}, and returns the resulting value of the fence key. */
    private String raiseFence(String requested, String claim) {
        String current = keyspace.valueOf(Fence.KEY);
        long currentVersion = Fence.versionOf(current);
        if (currentVersion > Fence.versionOf(requested)) {
            return current;
        }
        boolean claimed = current.startsWith("claim ");
        if (claimed
                ? current.equals(claim)
                : current.equals(Fence.encode(currentVersion, requested.split(" ", -1)[1]))) {
            fenceHistory.add(requested);
            keyspace.set(Fence.KEY, requested);
        } else if (!claimed) {
            keyspace.set(Fence.KEY, "claim " + simulator.nanoTime());
        }
        return keyspace.valueOf(Fence.KEY);
    }

    @Override
    public String toString() {
        return name;
    }
}
