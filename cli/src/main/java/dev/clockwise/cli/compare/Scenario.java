package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import java.math.BigDecimal;
import java.math.RoundingMode;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The node addition and removals that {@code compare} simulates for every placement.
 *
 * @param topology the original topology
 * @param addedNode the node to add
 * @param removedNodeId the id of the node to remove, or empty to remove each node in turn
 */
record Scenario(Topology topology, Node addedNode, Optional<String> removedNodeId) {

    /** Creates the default scenario: add a node of average weight, and remove each node in turn. */
    static Scenario of(Topology topology) {
        Node addedNode = Node.of(unusedId(topology)).withWeight(meanWeight(topology));
        return of(topology, addedNode, Optional.empty());
    }

    /**
     * Creates a scenario that adds {@code addedNode} to the zone with the fewest nodes. The epoch is irrelevant here and
     * is reset to 1.
     */
    static Scenario of(Topology topology, Node addedNode, Optional<String> removedNodeId) {
        Node zoned = addedNode.withZone(smallestZone(topology));
        return new Scenario(topology.withEpoch(1), zoned, removedNodeId);
    }

    private static String unusedId(Topology topology) {
        String id = "new-node";
        for (int i = 2; topology.node(id).isPresent(); i++) {
            id = "new-node-" + i;
        }
        return id;
    }

    /**
     * Returns the mean weight of the active nodes, or the closest existing weight if the mean would need rounding. A
     * rounded weight would make the weighted modulo table very large.
     */
    static BigDecimal meanWeight(Topology topology) {
        List<BigDecimal> weights = active(topology).map(Node::weight).toList();
        if (weights.isEmpty()) {
            return BigDecimal.ONE;
        }
        BigDecimal sum = weights.stream().reduce(BigDecimal.ZERO, BigDecimal::add);
        BigDecimal count = BigDecimal.valueOf(weights.size());
        BigDecimal mean = sum.divide(count, Node.MAX_WEIGHT_DECIMALS, RoundingMode.HALF_UP);
        if (mean.multiply(count).compareTo(sum) == 0) {
            return mean;
        }
        return weights.stream()
                .min(Comparator.<BigDecimal, BigDecimal>comparing(
                                weight -> weight.multiply(count).subtract(sum).abs())
                        .thenComparing(Comparator.naturalOrder()))
                .orElseThrow();
    }

    /** Returns the zone with the fewest active nodes, breaking ties by name, or null if no node has a zone. */
    private static @Nullable String smallestZone(Topology topology) {
        Map<String, Integer> sizes = new TreeMap<>();
        for (Node node : topology.nodes()) {
            String zone = node.zone();
            if (node.isActive() && zone != null) {
                sizes.merge(zone, 1, Integer::sum);
            }
        }
        return sizes.entrySet().stream()
                .min(Map.Entry.comparingByValue())
                .map(Map.Entry::getKey)
                .orElse(null);
    }

    private static Stream<Node> active(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive);
    }

    /** Returns the number of nodes with a positive weight. */
    int activeNodeCount() {
        return (int) active(topology).count();
    }

    /** Returns the number of distinct zones among the active nodes. */
    int zoneCount() {
        return (int) active(topology)
                .map(Node::zone)
                .filter(Objects::nonNull)
                .distinct()
                .count();
    }

    /** Returns whether all active nodes have the same weight. */
    boolean hasEqualWeights() {
        return active(topology).map(Node::weight).distinct().count() <= 1;
    }
}
