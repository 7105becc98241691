package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.KeyMovement;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.Leaves.Leave;
import dev.clockwise.cli.compare.Row.Counted;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Works out the figures of one placement. Not thread-safe. */
final class Measurement {

    private final Candidate candidate;
    private final Scenario scenario;
    private final Topology topology;
    private final Placement placement;
    private final Balance balance;
    private final List<String> missing = new ArrayList<>();
    private final @Nullable Placement joined;
    private final KeyMovement keys;

    /** Throws {@link IllegalArgumentException} if the candidate cannot serve the topology. */
    Measurement(Candidate candidate, Scenario scenario) {
        this.candidate = candidate;
        this.scenario = scenario;
        this.topology = candidate.applyTo(scenario.topology());
        this.placement = Placement.of(topology);
        this.balance = Balance.of(placement);
        this.joined = orMissing(
                "join", () -> placement.changedTo(candidate.plan(topology, topology.plus(scenario.joiner()))));
        this.keys = Movement.counting(placement, joined == null ? placement : joined);
    }

    Placement placement() {
        return placement;
    }

    void count(byte[] key, int offset, int length) {
        keys.add(key, offset, length);
    }

    /** The figures. Call this once, after all keys are counted. */
    Row row(boolean withKeys) {
        Placement after = joined;
        String joiner = scenario.joiner().id();
        NodeMovement join =
                after == null ? null : orMissing("join", () -> NodeMovement.ofJoin(placement, after, joiner));
        boolean several = scenario.activeNodes() > 1;
        Leaves losses = several ? orMissing("loss", this::losses) : null;
        boolean leavesDiffer = candidate.isPlanned() || scenario.leaver().isPresent();
        Leaves leaves = several && leavesDiffer ? orMissing("leave", this::leaves) : losses;
        Counted counted = withKeys ? new Counted(keys.balanceBefore(), after == null ? null : keys.moved()) : null;
        long bytes = placement.footprint().bytes();
        return new Row(candidate, balance, bytes, counted, after != null, join, leaves, losses, List.copyOf(missing));
    }

    private <T> @Nullable T orMissing(String figure, Supplier<T> work) {
        try {
            return work.get();
        } catch (IllegalArgumentException e) {
            missing.add(figure + ": " + e.getMessage());
            return null;
        }
    }

    private Leaves losses() {
        return Successors.knows(placement)
                ? new Leaves(Successors.of(placement), scenario.activeNodes())
                : rebuilt((before, wanted) -> wanted, Loss.sample(balance), scenario.activeNodes());
    }

    private Leaves leaves() {
        List<Node> named = scenario.leaver().flatMap(topology::node).stream().toList();
        return named.isEmpty()
                ? rebuilt(candidate::plan, Loss.sample(balance), scenario.activeNodes())
                : rebuilt(candidate::plan, named, 1);
    }

    private Leaves rebuilt(BinaryOperator<Topology> change, List<Node> leavers, int nodes) {
        List<Leave> leaves = new ArrayList<>();
        for (Node node : leavers) {
            Placement after = placement.changedTo(change.apply(topology, topology.minus(node.id())));
            NodeMovement moves = NodeMovement.ofLeave(placement, after, node.id());
            leaves.add(new Leave(node, moves, Balance.of(after).maxOverMean()));
        }
        return new Leaves(List.copyOf(leaves), nodes);
    }
}
