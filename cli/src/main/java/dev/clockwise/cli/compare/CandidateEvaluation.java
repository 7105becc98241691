package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.KeyMovement;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.ComparisonRow.KeyCounts;
import dev.clockwise.cli.compare.NodeRemovals.Removal;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import java.util.ArrayList;
import java.util.List;
import java.util.function.BinaryOperator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Computes the balance and key movement of one candidate placement. Not thread-safe. */
final class CandidateEvaluation {

    private final Candidate candidate;
    private final Scenario scenario;
    private final Topology topology;
    private final Placement placement;
    private final Balance balance;
    private final List<String> errors = new ArrayList<>();
    private final @Nullable Placement afterJoin;
    private final KeyMovement keyMovement;

    /**
     * Builds the candidate's placement.
     *
     * @throws IllegalArgumentException if the candidate does not support the topology
     */
    CandidateEvaluation(Candidate candidate, Scenario scenario) {
        this.candidate = candidate;
        this.scenario = scenario;
        this.topology = candidate.applyTo(scenario.topology());
        this.placement = candidate.isCurrent()
                ? RecentPlacements.of(topology)
                : InternalPlacement.forAllLists(topology, topology.replicas());
        this.balance = Balance.of(placement);
        this.afterJoin = tryCompute(
                "join",
                () -> placement.changedTo(
                        candidate.plan(topology, topology.plus(Listing.joining(scenario.addedNode(), topology)))));
        this.keyMovement = Movement.counting(placement, afterJoin == null ? placement : afterJoin);
    }

    Placement placement() {
        return placement;
    }

    void count(byte[] key, int offset, int length) {
        keyMovement.add(key, offset, length);
    }

    /** Returns the results. Call once, after all keys have been counted. */
    ComparisonRow result(boolean withKeys) {
        Placement after = afterJoin;
        String addedNodeId = scenario.addedNode().id();
        NodeMovement join =
                after == null ? null : tryCompute("join", () -> NodeMovement.ofJoin(placement, after, addedNodeId));
        boolean hasMultipleNodes = scenario.activeNodeCount() > 1;
        NodeRemovals failures = hasMultipleNodes ? tryCompute("loss", this::simulateFailures) : null;
        boolean removalsDifferFromFailures =
                candidate.isPlanned() || scenario.removedNodeId().isPresent();
        NodeRemovals removals =
                hasMultipleNodes && removalsDifferFromFailures ? tryCompute("leave", this::simulateRemovals) : failures;
        KeyCounts keyCounts = withKeys
                ? new KeyCounts(keyMovement.balanceBefore(), after == null ? null : keyMovement.moved())
                : null;
        int replicas = scenario.topology().replicas();
        StoredCopies copies = replicas == 1 ? null : StoredCopies.of(placement, replicas);
        long bytes = placement.advanced().footprint().bytes();
        return new ComparisonRow(
                candidate,
                balance,
                copies,
                bytes,
                keyCounts,
                after != null,
                join,
                removals,
                failures,
                List.copyOf(errors));
    }

    private <T> @Nullable T tryCompute(String metric, Supplier<T> work) {
        try {
            return work.get();
        } catch (IllegalArgumentException e) {
            errors.add(metric + ": " + e.getMessage());
            return null;
        }
    }

    private NodeRemovals simulateFailures() {
        return SuccessorAnalysis.supports(placement)
                ? new NodeRemovals(SuccessorAnalysis.removals(placement), scenario.activeNodeCount())
                : simulateByRebuilding(
                        (before, target) -> target, NodeFailure.sampleNodes(balance), scenario.activeNodeCount());
    }

    private NodeRemovals simulateRemovals() {
        List<Node> selected =
                scenario.removedNodeId().flatMap(topology::node).stream().toList();
        return selected.isEmpty()
                ? simulateByRebuilding(candidate::plan, NodeFailure.sampleNodes(balance), scenario.activeNodeCount())
                : simulateByRebuilding(candidate::plan, selected, 1);
    }

    private NodeRemovals simulateByRebuilding(
            BinaryOperator<Topology> change, List<Node> nodesToRemove, int removableNodeCount) {
        List<Removal> removals = new ArrayList<>();
        for (Node node : nodesToRemove) {
            Placement after = placement.changedTo(change.apply(topology, topology.minus(node.id())));
            NodeMovement movement = NodeMovement.ofLeave(placement, after, node.id());
            removals.add(new Removal(node, movement, Balance.of(after).maxOverMean()));
        }
        return new NodeRemovals(List.copyOf(removals), removableNodeCount);
    }
}
