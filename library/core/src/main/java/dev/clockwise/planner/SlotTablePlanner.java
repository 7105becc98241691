package dev.clockwise.planner;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Topology;
import dev.clockwise.placement.SlotTableRule;
import java.util.List;
import java.util.Map;

/**
 * Plans slot tables. Each active node and each zone gets its ideal number of slots, rounded down or up, and as few
 * slots as possible move. No slots move between unchanged nodes if they have equal weights and no zones; otherwise
 * rounding may shift one slot per node. An unbalanced table is rebalanced.
 *
 * <p>A slot that no node claims is counted for the node that rendezvous hashing assigns it to, so the plan matches what
 * {@code Movement} reports.
 *
 * <p>Without replication, each node with too many slots gives contiguous ranges to the nodes with too few, in
 * proportion to their deficits (within two slots). This keeps topology documents short. With replication, a removed
 * node's slots are first offered to nodes that already have a replica. Surplus slots are then offered to their
 * highest-ranked node in rendezvous order, and only the rest is distributed proportionally. This keeps replicas as
 * balanced as with rendezvous hashing.
 *
 * <p>O(slots log nodes) without replication, otherwise O(slots × nodes). Immutable and thread-safe.
 */
final class SlotTablePlanner implements Planner {

    private final SlotTableRule rule;

    SlotTablePlanner(SlotTableRule rule) {
        this.rule = rule;
    }

    @Override
    public Topology plan(Topology before, Topology desired) {
        requireRule("before", before);
        requireRule("desired", desired);
        Topology unassigned = withPoints(desired, Map.of());
        rule.check(before);
        rule.check(unassigned);
        boolean hasActiveNode = unassigned.nodes().stream().anyMatch(Node::isActive);
        return hasActiveNode
                ? withPoints(desired, new SlotPlan(before, unassigned, rule.slots()).points())
                : unassigned;
    }

    private void requireRule(String argumentName, Topology topology) {
        if (!topology.rule().equals(rule)) {
            throw new IllegalArgumentException(
                    "the topology \"" + argumentName + "\" must use the rule " + rule + " (was " + topology.rule()
                            + "): plan between tables with the same rule, or start from a topology without nodes");
        }
    }

    /** Returns a copy in which each node has the points mapped to its id, or none. */
    private static Topology withPoints(Topology topology, Map<String, List<Position>> points) {
        List<Node> nodes = topology.nodes().stream()
                .map(node -> node.withPoints(points.getOrDefault(node.id(), List.of())))
                .toList();
        return topology.withRuleAndNodes(topology.rule(), nodes);
    }
}
