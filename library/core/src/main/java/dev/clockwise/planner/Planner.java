package dev.clockwise.planner;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import java.util.Optional;

/**
 * Assigns {@linkplain Node#points() points} to nodes, for rules that keep their map in the document.
 *
 * <p>Deterministic: the same arguments give the same points. Implementations are immutable and thread-safe.
 */
public interface Planner {

    /**
     * The planner of a rule; empty if the rule has none. A dialect of a slot table is planned as that table.
     */
    static Optional<Planner> of(PlacementRule rule) {
        if (rule instanceof RingRule ring && TokenPlanner.plans(ring)) {
            return Optional.of(TokenPlanner.DEFAULT);
        }
        if (rule instanceof SlotTableRule table) {
            return Optional.of(new SlotPlanner(table));
        }
        return rule.resolve(Topology.of()) instanceof SlotTableRule table
                ? Optional.of(new AliasPlanner(rule, table, new SlotPlanner(table)))
                : Optional.empty();
    }

    /**
     * The topology {@code wanted} with new points for its nodes. Shares follow the weights, and few keys move. Drained
     * nodes get no points. Everything else stays as wanted.
     *
     * @param before what is placed now; it may have no nodes
     * @param wanted the nodes to be, with their weights and zones
     * @throws IllegalArgumentException if one of the two has another rule than this planner's, or cannot be placed
     */
    Topology plan(Topology before, Topology wanted);
}
