package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.wire.resp.Value;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;

/** Lets Valkey 9, and Redis 8.4 or newer, move whole ranges of slots themselves. Valkey is asked at the source, Redis at the target. */
final class AtomicMigration {
    /** Each migration forks the source, so ranges are long. */
    private static final int SLOTS = 1024;

    /** So often a round asks a server to cancel. */
    private static final int CANCELS = 60;

    private static final String VALKEY = "cluster|migrateslots";
    private static final String REDIS = "cluster|migration";
    private static final Set<String> ENDS = Set.of("success", "completed", "cancelled", "canceled", "failed");

    private final Cluster cluster;
    private final Pace pace;

    /** The command that each server has; empty if it has none. */
    private final Map<String, String> commands = new HashMap<>();

    AtomicMigration(Cluster cluster, Pace pace) {
        this.cluster = cluster;
        this.pace = pace;
    }

    boolean isPossible(ClusterMember source, ClusterMember target) {
        return !command(source).isEmpty() && command(source).equals(command(target));
    }

    private String command(ClusterMember node) {
        return commands.computeIfAbsent(
                node.server(),
                server -> Stream.of(VALKEY, REDIS)
                        .filter(name -> Cluster.list(cluster.ask(server, "COMMAND INFO " + name)).stream()
                                .anyMatch(Value.Values.class::isInstance))
                        .findFirst()
                        .orElse(""));
    }

    /** Moves the first of these slots. Under a throttle, they have about the keys of one second. */
    void move(ClusterMember source, ClusterMember target, List<Integer> slots) {
        pace.await();
        if (pace.isStopped()) {
            return;
        }
        List<Long> counts = cluster.counts(source.server(), slots.subList(0, Math.min(SLOTS, slots.size())));
        int size = 0;
        long keys = 0;
        while (size < counts.size() && keys < pace.keysPerSecond()) {
            keys += counts.get(size++);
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
        Map<String, Value> last = tasks(driver).stream().findFirst().orElse(Map.of());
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
            // Redis would try again for ever.
            cluster.ask(node.server(), "CLUSTER MIGRATION CANCEL ID " + field(tasks.get(0), "id"));
        }
        return tasks.stream().anyMatch(task -> !ENDS.contains(field(task, "state")));
    }

    /** The migrations that a node drives or has driven, the newest first. */
    private List<Map<String, Value>> tasks(ClusterMember node) {
        if (command(node).isEmpty()) {
            return List.of();
        }
        boolean valkey = command(node).equals(VALKEY);
        return Cluster.list(cluster.ask(
                        node.server(), valkey ? "CLUSTER GETSLOTMIGRATIONS" : "CLUSTER MIGRATION STATUS ALL"))
                .stream()
                .map(Cluster::map)
                .filter(task -> field(task, "operation").equals(valkey ? "EXPORT" : "import"))
                .toList();
    }

    private static String field(Map<String, Value> task, String name) {
        return Objects.toString(task.get(name), "");
    }
}
