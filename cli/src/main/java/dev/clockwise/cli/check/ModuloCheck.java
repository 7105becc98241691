package dev.clockwise.cli.check;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.dialect.ListFill;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.TableRule;
import dev.clockwise.topology.text.Wording;
import java.util.List;

/** Modulo: what a change of the set of nodes would move. */
final class ModuloCheck implements Check {

    @Override
    public List<Finding> findings(CheckInput input) {
        Topology topology = input.topology();
        PlacementRule form = topology.rule().resolve(topology);
        boolean isList =
                form instanceof ModuloRule || (form instanceof TableRule table && table.fill() instanceof ListFill);
        if (!isList || input.active().isEmpty()) {
            return List.of();
        }
        // Last in the list, for rules that ask for a place in it; others ignore it.
        Node joiner = Node.of(Trial.unusedId(topology, "joiner"))
                .withWeight(input.active().get(0).node().weight())
                .withAttribute(
                        Listing.ORDER,
                        form instanceof TableRule
                                ? Integer.toString(topology.nodes().size())
                                : null);
        Topology grown = topology.withEpoch(0).plus(joiner);
        Movement join = Trial.between(input.placement(), Placement.of(grown));
        return List.of(new Finding(
                FindingName.MODULO,
                "a join would move " + Wording.percent(join.moved()) + " of keys (" + join.method() + ")",
                join.moved().toDouble(),
                Wording.percent(join.ideal()) + ", what the joiner gets",
                "accept it if the nodes never change, or choose a placement with " + input.compareCommand()));
    }
}
