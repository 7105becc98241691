package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Works out the figures of one placement. Not safe for several threads. */
final class Survey {

    private final Candidate candidate;
    private final Scenario scenario;
    private final Topology topology;
    private final Placement placement;
    private final Balance balance;
    private final List<String> missing = new ArrayList<>();

    private Survey(Candidate candidate, Scenario scenario) {
        this.candidate = candidate;
        this.scenario = scenario;
        this.topology = candidate.first(scenario.topology());
        this.placement = Placement.of(topology);
        this.balance = Balance.of(placement);
    }

    /**
     * The figures of a placement.
     *
     * @throws IllegalArgumentException if it cannot serve the topology
     */
    static Row of(Candidate candidate, Scenario scenario) {
        return new Survey(candidate, scenario).row();
    }

    private Row row() {
        Node joiner = scenario.joiner();
        Placement joined = orMissing("join", () -> placement.next(candidate.change(topology, topology.plus(joiner))));
        NodeMovement join = joined == null
                ? null
                : orMissing("join", () -> NodeMovement.ofJoin(Movement.of(placement, joined), joiner.id()));
        boolean several = scenario.activeNodes() > 1;
        Leaves losses = several ? orMissing("loss", this::losses) : null;
        Leaves leaves = several && isOfItsOwn() ? orMissing("leave", this::leaves) : losses;
        return new Row(candidate, placement, balance, joined, join, leaves, losses, List.copyOf(missing));
    }

    private <T> @Nullable T orMissing(String figure, Supplier<T> work) {
        try {
            return work.get();
        } catch (IllegalArgumentException e) {
            missing.add(figure + ": " + e.getMessage());
            return null;
        }
    }

    /** Whether leaves are other than losses: planned for, or of one node only. */
    private boolean isOfItsOwn() {
        return candidate.isPlanned() || scenario.leaver().isPresent();
    }

    private Leaves losses() {
        return Heirs.knows(placement)
                ? new Leaves(Heirs.of(placement), scenario.activeNodes())
                : rebuilt((before, wanted) -> wanted, Loss.sample(balance), scenario.activeNodes());
    }

    private Leaves leaves() {
        List<Node> named = scenario.leaver().flatMap(topology::node).stream().toList();
        return named.isEmpty()
                ? rebuilt(candidate::change, Loss.sample(balance), scenario.activeNodes())
                : rebuilt(candidate::change, named, 1);
    }

    private Leaves rebuilt(BinaryOperator<Topology> change, List<Node> leavers, int nodes) {
        List<Leave> leaves = new ArrayList<>();
        for (Node node : leavers) {
            Placement after = placement.next(change.apply(topology, topology.minus(node.id())));
            NodeMovement moves = NodeMovement.ofLeave(Movement.of(placement, after), node.id());
            leaves.add(new Leave(node, moves, Balance.of(after).maxOverMean()));
        }
        return new Leaves(List.copyOf(leaves), nodes);
    }
}
