package dev.clockwise.mover.simulation;

import dev.clockwise.router.fence.Fence;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** As much of a Redis server as routers and movers need. An unknown command ends the run. */
final class ModelServer {
    final List<Session> sessions = new ArrayList<>();
    final Keyspace keys;
    final ModelScript script;

    /** It reads from new connections only when this is open. */
    Gate awake = Gate.opened();

    /** Whether it has lost writes, and has not been refilled since. */
    boolean lostData;

    boolean hasScript;

    private final World world;
    private final String name;
    private final List<String> fences = new ArrayList<>();
    private int starts = 1;
    private long lastId;
    private boolean running = true;

    /** The incarnation that it has got in its present run. */
    private String claimed = "";

    private String flushed = "";

    ModelServer(World world, String name) {
        this.world = world;
        this.name = name;
        this.keys = new Keyspace(world, key -> sessions.forEach(session -> session.changed(key)));
        this.script = new ModelScript(keys);
    }

    long accept(Session session) {
        sessions.add(session);
        return ++lastId;
    }

    String runId() {
        return name + starts;
    }

    /** It keeps the keys of clients, but may come back with an old fence. Ids of connections are used again. */
    void restart() {
        world.report("!", this, "restarts");
        List.copyOf(sessions).forEach(Session::end);
        starts++;
        lastId = 0;
        if (!fences.isEmpty()) {
            keys.set(Fence.KEY, world.oneOf(fences));
        }
    }

    boolean isRunning() {
        return running;
    }

    /** Whether it has run without a loss since it got this incarnation. */
    boolean hasKept(String incarnation) {
        return running && claimed.equals(incarnation);
    }

    boolean wasFlushedIn(String incarnation) {
        return flushed.equals(incarnation);
    }

    void kill() {
        world.report("!", this, "is killed");
        running = false;
        List.copyOf(sessions).forEach(Session::end);
    }

    /** Starts it after a kill, with all its data or with what a snapshot has. */
    void start(@Nullable Map<String, Keyspace.Stored> snapshot) {
        world.report("!", this, "starts with", snapshot == null ? "all its data" : snapshot.keySet());
        running = true;
        starts++;
        lastId = 0;
        hasScript = false;
        script.restarted();
        claimed = "";
        if (snapshot != null) {
            keys.load(snapshot);
            lostData = true;
        }
    }

    /** FLUSHALL behind the routers. */
    void flush() {
        world.report("!", this, "is flushed");
        keys.run(new Command(List.of("FLUSHALL")));
        script.flushed();
        flushed = claimed.isEmpty() ? flushed : claimed;
        claimed = "";
        lostData = true;
    }

    void loseFence() {
        world.report("!", this, "loses its fence");
        keys.remove(Fence.KEY);
    }

    /** The reply; null for nil. */
    @Nullable
    String run(Command command) {
        return switch (command.name()) {
            case "PING" -> Resp.PONG;
            case "SCRIPT" -> Resp.error("NOPERM the model keeps no claims in its script cache");
            case "INFO" ->
                Resp.text("run_id:" + runId() + "\r\nrole:master\r\ntracking_clients:"
                        + sessions.stream()
                                .filter(each -> each.tracking != Session.Tracking.OFF)
                                .count() + (command.words().contains("keyspace") ? "\r\ndb0:keys=" + keys.size() : "")
                        + "\r\n");
            case "CONFIG" -> Resp.texts(List.of("save", ""));
            case "PUBLISH" -> Resp.number(0);
            case "TIME" ->
                Resp.texts(List.of(
                        Long.toString(world.nanoTime() / World.SECONDS),
                        Long.toString(world.nanoTime() % World.SECONDS / World.MICROS)));
            case "COMMAND", "FUNCTION" -> Resp.error("ERR unknown command");
            case Command.RAISE_FENCE -> Resp.text(raiseFence(command.word(4), command.word(5)));
            case Command.NODE_SCRIPT -> runScript(command);
            default -> keys.run(command);
        };
    }

    private String runScript(Command command) {
        hasScript |= command.word(0).equals("EVAL");
        if (!hasScript) {
            return Resp.error("NOSCRIPT No matching script. Please use EVAL.");
        }
        String before = script.incarnation();
        String reply = script.run(command);
        if (command.isStep("claim")
                && !script.incarnation().equals(before)
                && !reply.startsWith("-")
                && script.version().equals("0")) {
            claimed = script.incarnation();
        }
        return reply;
    }

    /** The script of {@link Fence}. */
    private String raiseFence(String wanted, String claim) {
        String found = keys.valueOf(Fence.KEY);
        long old = Fence.versionOf(found);
        if (old > Fence.versionOf(wanted)) {
            return found;
        }
        boolean claimed = found.startsWith("claim ");
        if (claimed ? found.equals(claim) : found.equals(Fence.encode(old, wanted.split(" ", -1)[1]))) {
            fences.add(wanted);
            keys.set(Fence.KEY, wanted);
        } else if (!claimed) {
            keys.set(Fence.KEY, "claim " + world.nanoTime());
        }
        return keys.valueOf(Fence.KEY);
    }

    @Override
    public String toString() {
        return name;
    }
}
