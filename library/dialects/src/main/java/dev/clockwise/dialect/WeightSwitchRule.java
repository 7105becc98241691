package dev.clockwise.dialect;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.List;

/**
 * Selects one of two rules by the nodes' weights, because libmemcached switches to a different ring if any server's
 * weight exceeds 1.
 *
 * @param unweighted the rule to use if no weight exceeds 1
 * @param weighted the rule to use otherwise
 */
record WeightSwitchRule(PlacementRule unweighted, PlacementRule weighted) implements PlacementRule {

    @Override
    public String type() {
        return "weight-switch";
    }

    @Override
    public List<String> canonical() {
        List<String> canonical = new ArrayList<>(unweighted.canonical());
        canonical.add("above weight 1");
        canonical.addAll(weighted.canonical());
        return canonical;
    }

    @Override
    public PlacementRule resolve(Topology topology) {
        boolean hasHeavyNode =
                topology.nodes().stream().map(Node::weight).anyMatch(weight -> weight.compareTo(BigDecimal.ONE) > 0);
        return hasHeavyNode ? weighted : unweighted;
    }

    @Override
    public Footprint footprint(Topology topology) {
        return resolve(topology).footprint(topology);
    }

    @Override
    public Placement place(Topology topology) {
        return resolve(topology).place(topology);
    }
}
