package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.internal.placement.NodeSettings;
import dev.clockwise.placement.NativeRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.planner.Planner;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * A placement to include in a comparison.
 *
 * @param name the display name
 * @param rule the placement rule
 * @param isCurrent whether the topology currently uses this placement
 * @param drawback its main drawback
 */
record Candidate(String name, PlacementRule rule, boolean isCurrent, String drawback) {

    /**
     * Maximum number of (slot, node) scores to compute when building a slot table, which is less than a second of work.
     */
    private static final long MAX_BUILD_SCORES = 1L << 28;

    /**
     * Number of times that a comparison builds a capacity-bounded table: initially, for one node addition and for two
     * removals.
     */
    private static final int CAPACITY_BOUNDED_BUILD_COUNT = 4;

    /**
     * Returns why this candidate is too slow to build for the given node count, if it is. The current placement is
     * never skipped.
     */
    Optional<String> skipReason(int nodes) {
        if (isCurrent || !(rule instanceof SlotsRule slots)) {
            return Optional.empty();
        }
        long maxNodes =
                (MAX_BUILD_SCORES >> slots.bits()) / (slots.capacity().isPresent() ? CAPACITY_BOUNDED_BUILD_COUNT : 1);
        return nodes <= maxNodes
                ? Optional.empty()
                : Optional.of("skipped because its table is slow to build for more than "
                        + Formatting.plural(maxNodes, "node") + " (this topology has " + Formatting.count(nodes)
                        + "): try it with clockwise plan --placement");
    }

    /** Returns a copy whose rule has the given salt, if it supports one. */
    Candidate withSalt(@Nullable String salt) {
        return rule instanceof NativeRule nativeRule
                ? new Candidate(name, nativeRule.withSalt(salt), isCurrent, drawback)
                : this;
    }

    /** Returns whether a planner assigns points or slots to the nodes. */
    boolean isPlanned() {
        return Planner.of(rule).isPresent();
    }

    /** Returns a topology with the same nodes and this candidate's rule. */
    Topology applyTo(Topology topology) {
        if (isCurrent) {
            return topology;
        }
        if (topology.rule().equals(rule)) {
            return plan(topology, topology);
        }
        List<Node> nodes = topology.nodes().stream()
                .map(node -> NodeSettings.withoutUnused(node.withPoints(List.of()), rule))
                .toList();
        Topology target = Topology.of(rule, nodes).withReplicas(topology.replicas());
        return plan(
                Topology.of(rule, List.of()),
                rule.attributes().contains(Listing.ORDER) ? Listing.numbered(target) : target);
    }

    /** Returns the target topology, with points or slots assigned if the rule has a planner. */
    Topology plan(Topology before, Topology target) {
        return Planner.of(rule).map(planner -> planner.plan(before, target)).orElse(target);
    }
}
