package dev.clockwise.cli.compare;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.planner.Planner;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * A placement that may serve a topology.
 *
 * @param name its name in the output
 * @param rule the rule
 * @param own whether the topology uses it now
 * @param limit its main drawback
 */
record Candidate(String name, PlacementRule rule, boolean own, String limit) {

    /** The most draws, one for each slot and node, that a table may take to build. That is about a second. */
    private static final long MOST_DRAWS = 1L << 28;

    /** A table with a capacity is built again for a join and for two leaves. */
    private static final int BUILDS_WITH_CAPACITY = 4;

    /** Why this is not compared on so many nodes; empty if it is. The topology's own placement always is. */
    Optional<String> tooSlowFor(int nodes) {
        if (own || !(rule instanceof SlotsRule slots)) {
            return Optional.empty();
        }
        long most = (MOST_DRAWS >> slots.bits()) / (slots.capacity().isPresent() ? BUILDS_WITH_CAPACITY : 1);
        return nodes <= most
                ? Optional.empty()
                : Optional.of("not compared beyond " + Wording.plural(most, "node") + " (was " + Wording.count(nodes)
                        + "), because each slot ranks every node: try it with clockwise plan --placement");
    }

    /** Whether a planner gives the nodes their points or slots. */
    boolean isPlanned() {
        return Planner.of(rule).isPresent();
    }

    /** The nodes of a topology under this rule. */
    Topology applyTo(Topology topology) {
        if (own) {
            return topology;
        }
        if (topology.rule().equals(rule)) {
            return plan(topology, topology);
        }
        boolean isList = rule.attributes().contains(Listing.ORDER);
        List<Node> nodes = new ArrayList<>();
        for (Node node : topology.nodes()) {
            Node bare = node.withPoints(List.of());
            nodes.add(isList ? bare.withAttribute(Listing.ORDER, Integer.toString(nodes.size())) : bare);
        }
        return plan(Topology.of(rule, List.of()), Topology.of(rule, nodes).withReplicas(topology.replicas()));
    }

    /** The wanted topology, with points or slots if the rule has a planner. */
    Topology plan(Topology before, Topology wanted) {
        return Planner.of(rule).map(planner -> planner.plan(before, wanted)).orElse(wanted);
    }
}
