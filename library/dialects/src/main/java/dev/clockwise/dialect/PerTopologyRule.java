package dev.clockwise.dialect;

import dev.clockwise.Footprint;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import java.util.List;
import java.util.function.Function;

/**
 * A rule that is constructed separately for each topology. Used to reproduce systems in which drained nodes also affect
 * placement.
 *
 * @param canonicalOptions the topology-independent description used in fingerprints
 * @param factory creates the rule for a topology
 */
record PerTopologyRule(List<String> canonicalOptions, Function<Topology, PlacementRule> factory)
        implements PlacementRule {

    @Override
    public String type() {
        return "topology-form";
    }

    @Override
    public List<String> canonical() {
        return canonicalOptions;
    }

    @Override
    public PlacementRule resolve(Topology topology) {
        return factory.apply(topology);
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
