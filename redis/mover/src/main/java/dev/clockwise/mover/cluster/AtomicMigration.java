package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.wire.resp.Value;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.function.Consumer;
import java.util.stream.Stream;

/** Lets Valkey 9, and Redis 8.4 or newer, move whole ranges of slots themselves. Valkey is asked at the source, Redis at the target. */
final class AtomicMigration {
    /** Each migration forks the source, so ranges are long. */
    private static final int SLOTS = 1024;

    /** So often a round asks a server to cancel. */
    private static final int CANCELS = 60;

    private static final int MAX_ATTEMPTS = 3;

    private static final String VALKEY = "cluster|migrateslots";
    private static final String REDIS = "cluster|migration";
    private static final Set<String> ENDS = Set.of("success", "completed", "cancelled", "canceled", "failed");

    private final Cluster cluster;
    private final Pace pace;

    /** The command that each server has; empty if it has none. */
    private final Map<String, String> commands = new HashMap<>();

    /** The pairs of source and target ids that have fallen back to {@code MIGRATE}. */
    private final Set<String> abandoned = new HashSet<>();

    private final TransferRetries retries;

    AtomicMigration(Cluster cluster, Pace pace) {
        this.cluster = cluster;
        this.pace = pace;
        retries = new TransferRetries(cluster.clock());
    }

    /** Returns whether both servers have the same kind of atomic migration, and allow it. It may still fail. */
    static boolean isSupported(Cluster cluster, String source, String target) {
        String command = detectCommand(cluster, source);
        return !command.isEmpty()
                && command.equals(detectCommand(cluster, target))
                && !(command.equals(VALKEY) && cluster.denies(source, "CLUSTER MIGRATESLOTS x x x x x"));
    }

    boolean isPossible(ClusterMember source, ClusterMember target) {
        return !command(source).isEmpty()
                && command(source).equals(command(target))
                && !abandoned.contains(source.id() + target.id());
    }

    private String command(ClusterMember node) {
        return commands.computeIfAbsent(node.server(), server -> detectCommand(cluster, server));
    }

    private static String detectCommand(Cluster cluster, String server) {
        return Stream.of(VALKEY, REDIS)
                .filter(name ->
                        !cluster.denies(server, statusCommand(name)) && !cluster.denies(server, "COMMAND INFO " + name))
                .filter(name -> Cluster.list(cluster.ask(server, "COMMAND INFO " + name)).stream()
                        .anyMatch(Value.Values.class::isInstance))
                .findFirst()
                .orElse("");
    }

    private static String statusCommand(String command) {
        return command.equals(VALKEY) ? "CLUSTER GETSLOTMIGRATIONS" : "CLUSTER MIGRATION STATUS ALL";
    }

    /** Moves the first of these slots. After a permanent or repeated failure, {@link #isPossible} is false for the pair. */
    void move(ClusterMember source, ClusterMember target, List<Integer> slots, Consumer<String> notes) {
        try {
            retries.attempt(source, target, () -> moveRange(source, target, slots));
        } catch (MoveException e) {
            if (e.isRetryable() && retries.failures(source, target) < MAX_ATTEMPTS) {
                throw e;
            }
            abandoned.add(source.id() + target.id());
            notes.accept("falling back to MIGRATE: " + e.getMessage());
        }
    }

    /** Under a throttle, the range has about the keys of one second. */
    private void moveRange(ClusterMember source, ClusterMember target, List<Integer> slots) {
        pace.await();
        if (pace.isStopped()) {
            return;
        }
        long[] counts = Database.totalCounts(cluster, source.server(), slots.subList(0, Math.min(SLOTS, slots.size())));
        int size = 0;
        long keys = 0;
        while (size < counts.length && keys < pace.keysPerSecond()) {
            keys += counts[size++];
        }
        String ranges =
                String.join(" ", SlotTransfer.ranges(slots.subList(0, size))).replace('-', ' ');
        boolean valkey = command(source).equals(VALKEY);
        ClusterMember driver = valkey ? source : target;
        cluster.ask(
                driver.server(),
                valkey
                        ? "CLUSTER MIGRATESLOTS SLOTSRANGE " + ranges + " NODE " + target.id()
                        : "CLUSTER MIGRATION IMPORT " + ranges);
        await(driver);
        Map<String, Value> last = tasks(driver).stream()
                .filter(AtomicMigration::isDriven)
                .findFirst()
                .orElse(Map.of());
        if (Set.of("success", "completed").contains(field(last, "state"))) {
            pace.moved(size, keys);
        } else if (!pace.isStopped()) {
            String why = field(last, valkey ? "message" : "last_error");
            throw Cluster.failure(
                    source.server() + " could not give slots to " + target.server(),
                    why + (why.contains("NOAUTH") ? "; set masterauth at " + source.server() : ""));
        }
    }

    /** Waits until a node drives no migration, and cancels them if the move is stopped. Tells whether it has found one. */
    boolean await(ClusterMember node) {
        boolean found = false;
        int cancels = 0;
        while (isBusy(node)) {
            found = true;
            if (pace.isStopped()) {
                if (++cancels > CANCELS) {
                    throw MoveException.retryable(node.server() + " does not end its migration");
                }
                // It may be too late for that.
                cluster.attempt(
                        node.server(),
                        Cluster.words(
                                command(node).equals(VALKEY)
                                        ? "CLUSTER CANCELSLOTMIGRATIONS"
                                        : "CLUSTER MIGRATION CANCEL ALL"));
            }
            pace.nap();
        }
        return found;
    }

    private boolean isBusy(ClusterMember node) {
        List<Map<String, Value>> tasks = tasks(node);
        if (command(node).equals(REDIS)
                && !tasks.isEmpty()
                && field(tasks.get(0), "state").equals("failed")) {
            // A target would retry for ever, and a source would refuse CLUSTER SETSLOT.
            cluster.ask(node.server(), "CLUSTER MIGRATION CANCEL ID " + field(tasks.get(0), "id"));
        }
        return tasks.stream().anyMatch(task -> isDriven(task) && !ENDS.contains(field(task, "state")));
    }

    /** Returns whether the node that reports a task drives it. Valkey writes the operation in upper case. */
    private static boolean isDriven(Map<String, Value> task) {
        return Set.of("EXPORT", "import").contains(field(task, "operation"));
    }

    /** Returns a node's current and past migrations, the newest first. */
    private List<Map<String, Value>> tasks(ClusterMember node) {
        if (command(node).isEmpty()) {
            return List.of();
        }
        return Cluster.list(cluster.ask(node.server(), statusCommand(command(node)))).stream()
                .map(Cluster::map)
                .toList();
    }

    private static String field(Map<String, Value> task, String name) {
        return Objects.toString(task.get(name), "");
    }
}
