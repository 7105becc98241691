package dev.clockwise.planner;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import java.util.Optional;

/**
 * Assigns {@linkplain Node#points() points} (ring tokens or slots) to nodes, for rules that store the assignment
 * explicitly in the topology.
 *
 * <p>Planning is deterministic. Implementations are immutable and thread-safe.
 */
public interface Planner {

    /**
     * Returns the planner for a rule, or empty if it has none. A dialect (another system's placement rule) that is
     * based on a slot table uses that table's planner.
     */
    static Optional<Planner> of(PlacementRule rule) {
        if (rule instanceof RingRule ring && TokenPlanner.supports(ring)) {
            return Optional.of(TokenPlanner.DEFAULT);
        }
        if (rule instanceof SlotTableRule table) {
            return Optional.of(new SlotTablePlanner(table));
        }
        return rule.resolve(Topology.of()) instanceof SlotTableRule table
                ? Optional.of(new AliasPlanner(rule, table, new SlotTablePlanner(table)))
                : Optional.empty();
    }

    /**
     * Returns {@code desired} with new points, chosen so that shares follow the weights and few keys move. Drained
     * nodes get no points. All other properties are preserved.
     *
     * @param before the current topology, which may have no nodes
     * @param desired the desired nodes, with their weights and zones
     * @throws IllegalArgumentException if either topology has a rule that this planner does not support, or cannot be
     *     placed
     */
    Topology plan(Topology before, Topology desired);
}
