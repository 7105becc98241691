package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Duration;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;

/**
 * Keys that a node already stores before a topology change makes it their owner. After the change, the node would serve
 * these possibly outdated values. The counts are based on a sample.
 *
 * @param found the affected nodes, sorted by id
 * @param unchecked the ids of nodes that gain keys but could not be sampled
 */
public record StaleValues(List<AffectedNode> found, List<String> unchecked) {
    /** The result with no stale values and no unchecked nodes. */
    public static final StaleValues NONE = new StaleValues(List.of(), List.of());

    private static final int MAX_SAMPLE_KEYS = 10_000;

    /**
     * A node that already stores keys it is about to gain.
     *
     * @param node the node
     * @param keys the number of such keys found
     * @param scanned the number of keys scanned
     * @param complete whether all of the node's keys were scanned
     */
    public record AffectedNode(Node node, long keys, long scanned, boolean complete) {
        /** Returns a human-readable description. */
        public String describe() {
            return "node " + node.quotedId() + " already stores " + (complete ? "" : "at least ")
                    + Formatting.plural(keys, "key") + " that it will own (counted among "
                    + (complete ? "all its " : "a sample of ") + Formatting.plural(scanned, "key")
                    + "), so stale values can reappear";
        }
    }

    /**
     * Samples the target nodes ahead of a topology change. {@code version} is the current topology version. Takes at
     * most two seconds; nodes that fail are reported as unchecked.
     */
    public static StaleValues scan(
            List<Node> targets, Placement before, Placement after, long version, UnaryOperator<NodeOptions> options) {
        try (NodeClientFactory clientFactory = NodeClientFactory.open(targets, version, options)) {
            return new Search(clientFactory, before, after, Set.of(), () -> true).run(targets, Duration.ofSeconds(2));
        }
    }

    /**
     * The parameters of one scan.
     *
     * @param reroutedNodeIds the ids of down nodes, whose latest values are legitimately on fallback nodes
     * @param isBeforeAdoption returns whether the old placement is still in use; keys seen after that may be fresh
     *     writes
     */
    public record Search(
            NodeClientFactory clientFactory,
            Placement before,
            Placement after,
            Set<String> reroutedNodeIds,
            BooleanSupplier isBeforeAdoption) {
        /** Samples the target nodes concurrently. */
        public StaleValues run(List<Node> targets, Duration timeout) {
            long deadlineNanos = System.nanoTime() + timeout.toNanos();
            Map<Node, AffectedNode> samples = new ConcurrentHashMap<>();
            BlockingNodeClient.forEachConcurrently(targets, node -> {
                if (deadlineNanos - System.nanoTime() > 0) {
                    try {
                        sampleDatabases(node, deadlineNanos, samples);
                    } catch (MoveException ignored) {
                        // Keep the partial result. A node without any sample is reported as unchecked.
                    }
                }
            });
            return new StaleValues(
                    samples.values().stream()
                            .filter(affected -> affected.keys() > 0)
                            .sorted(Comparator.comparing(
                                    affected -> affected.node().id(), Node.ID_ORDER))
                            .toList(),
                    targets.stream()
                            .filter(node -> !samples.containsKey(node))
                            .map(Node::id)
                            .sorted(Node.ID_ORDER)
                            .toList());
        }

        private void sampleDatabases(Node node, long deadlineNanos, Map<Node, AffectedNode> samples) {
            TreeSet<Integer> databases = new TreeSet<>(Set.of(0));
            int count = after.topology().databases();
            boolean allScanned = true;
            while (!databases.isEmpty()) {
                int database = databases.first();
                databases.remove(database);
                try (BlockingNodeClient client =
                        new BlockingNodeClient(clientFactory, node, database, deadlineNanos - System.nanoTime())) {
                    if (database == 0 && count > 1) {
                        databases.addAll(client.await("INFO", client.async().info("keyspace"))
                                .keysByDatabase()
                                .subMap(1, count)
                                .keySet());
                    }
                    allScanned &= sample(client, samples);
                }
            }
            if (allScanned) {
                samples.computeIfPresent(node, (same, sum) -> new AffectedNode(node, sum.keys(), sum.scanned(), true));
            }
        }

        /** Adds a sample of one database to the node's counts. Returns whether it counted all keys. */
        private boolean sample(BlockingNodeClient client, Map<Node, AffectedNode> samples) {
            Node node = client.node();
            Map<Node, Boolean> isOtherServerByOwner = new HashMap<>();
            AffectedNode earlier = samples.getOrDefault(node, new AffectedNode(node, 0, 0, false));
            long keys = earlier.keys();
            while (client.hasMoreKeys(MAX_SAMPLE_KEYS)) {
                long gained = client.nextKeys().stream()
                        .filter(key -> after.owner(key).id().equals(node.id()))
                        .filter(key -> isOtherServerByOwner.computeIfAbsent(
                                before.owner(key), owner -> isOnAnotherServer(owner, node)))
                        .count();
                if (!isBeforeAdoption.getAsBoolean() || (keys == 0 && gained > 0 && isServedAlready(client))) {
                    return false;
                }
                keys += gained;
                samples.put(node, new AffectedNode(node, keys, earlier.scanned() + client.scannedKeys(), false));
            }
            return client.isScanComplete();
        }

        private boolean isOnAnotherServer(Node owner, Node target) {
            return !owner.isNone()
                    && !owner.id().equals(target.id())
                    && !reroutedNodeIds.contains(owner.id())
                    && !NodeClientFactory.hostAndPort(owner).equals(NodeClientFactory.hostAndPort(target));
        }

        /**
         * Returns whether another router already serves the new topology on this node, in which case the keys are
         * legitimate writes.
         */
        private boolean isServedAlready(BlockingNodeClient client) {
            String role = Presence.roleOf(after.topology(), client.node());
            return Presence.parseAll(client.clients()).stream()
                    .anyMatch(presence -> presence.role().equals(role));
        }
    }
}
