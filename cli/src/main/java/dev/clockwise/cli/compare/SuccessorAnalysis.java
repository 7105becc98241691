package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.cli.compare.NodeRemovals.Removal;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Slots;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/**
 * Determines which nodes would take over each node's keys if it failed, in a single pass over the arcs or slots. The
 * successor is the second node in a key's preference list. Zones are ignored because they affect replica order but not
 * ownership.
 */
final class SuccessorAnalysis {

    /** The portion of a failed node's keys that one successor takes over. */
    private static final class Takeover {
        private final int successor;
        private final KeyMeasure.Tally accumulator;
        private long arcs;

        Takeover(int successor, KeyMeasure.Tally accumulator) {
            this.successor = successor;
            this.accumulator = accumulator;
        }
    }

    private final Arcs ranges;
    private final List<Balance.NodeShare> nodes = new ArrayList<>();
    private final List<Map<Integer, Takeover>> takeoversByNode = new ArrayList<>();
    private final Function<Node, Share> capacity;
    private final List<Balance.NodeShare> mostLoadedFirst;

    SuccessorAnalysis(Placement placement, Function<Node, Share> capacity) {
        this.ranges =
                (Arcs) Ownership.of((Ownership.of(placement) instanceof Slots ? placement : withoutZones(placement)));
        this.capacity = capacity;
        for (Balance.NodeShare nodeShare : Balance.of(placement).nodes()) {
            if (nodeShare.node().isActive()) {
                nodes.add(nodeShare);
                takeoversByNode.add(new HashMap<>());
            }
        }
        mostLoadedFirst = new ArrayList<>(nodes);
        mostLoadedFirst.sort(Comparator.comparing(
                nodeShare -> nodeShare.share().over(capacity.apply(nodeShare.node())), Comparator.reverseOrder()));
        computeTakeovers(KeyMeasure.of(placement.advanced().keyHash()));
    }

    /**
     * Returns whether the single-pass analysis is valid for this placement and finishes within seconds. For slot
     * placements, the cost is slots times nodes. Enumerated placements have the same limit already.
     */
    static boolean supports(Placement placement) {
        return Candidates.hasMinimalMovement(placement.topology().rule())
                && Ownership.of(placement) instanceof Arcs ranges
                && (!(ranges instanceof Slots)
                        || (long) ranges.cells() * ranges.nodes().size() <= 1L << 27);
    }

    /** Returns the movement caused by removing each active node. Requires at least two active nodes. */
    static List<Removal> removals(Placement placement) {
        SuccessorAnalysis analysis = new SuccessorAnalysis(placement, node -> Share.of(node.scaledWeight(), 1));
        return IntStream.range(0, analysis.nodes.size())
                .mapToObj(analysis::removal)
                .toList();
    }

    List<NodeFailure> failures() {
        return IntStream.range(0, nodes.size()).mapToObj(this::failure).toList();
    }

    private static Placement withoutZones(Placement placement) {
        Topology topology = placement.topology();
        if (topology.nodes().stream().allMatch(node -> node.zone() == null)) {
            return placement;
        }
        List<Node> nodes =
                topology.nodes().stream().map(node -> node.withZone(null)).toList();
        return Placement.of(Topology.of(topology.rule(), nodes));
    }

    private void computeTakeovers(KeyMeasure measure) {
        IntUnaryOperator successors = successors();
        int last = ranges.cells() - 1;
        int previousOwner = ranges.ownerNumber(last);
        int previousSuccessor = successors.applyAsInt(last);
        for (int cell = 0; cell <= last; cell++) {
            int owner = ranges.ownerNumber(cell);
            int successor = successors.applyAsInt(cell);
            Takeover takeover = takeoversByNode
                    .get(owner)
                    .computeIfAbsent(successor, number -> new Takeover(number, measure.tally()));
            takeover.accumulator.add(ranges.start(cell), ranges.end(cell));
            takeover.arcs += owner == previousOwner && successor == previousSuccessor ? 0 : 1;
            previousOwner = owner;
            previousSuccessor = successor;
        }
    }

    /** Returns a function from a cell to the index of its successor. */
    private IntUnaryOperator successors() {
        if (ranges instanceof Slots slots) {
            char[] heirs = slots.heirNumbers();
            return cell -> heirs[cell];
        }
        int[] list = new int[2];
        return cell -> {
            ranges.writeOwnerNumbers(cell, list, list.length);
            return list[1];
        };
    }

    /**
     * Computes the effect of one node's failure. The most loaded node afterward is either one of its successors or the
     * surviving node that was most loaded before.
     */
    private NodeFailure failure(int failedIndex) {
        List<Balance.NodeShare> after = new ArrayList<>(mostLoadedFirst.subList(0, 2));
        after.remove(nodes.get(failedIndex));
        for (Takeover takeover : takeoversByNode.get(failedIndex).values()) {
            Balance.NodeShare successor = nodes.get(takeover.successor);
            after.add(new Balance.NodeShare(
                    successor.node(), successor.share().plus(takeover.accumulator.share()), successor.ideal()));
        }
        return NodeFailure.of(nodes.get(failedIndex).node(), after, capacity);
    }

    private Removal removal(int failedIndex) {
        Balance.NodeShare removed = nodes.get(failedIndex);
        Map<Integer, Takeover> takeovers = takeoversByNode.get(failedIndex);
        long arcs =
                takeovers.values().stream().mapToLong(takeover -> takeover.arcs).sum();
        Share weight = capacity.apply(removed.node());
        Share otherWeights = weight.over(removed.ideal()).minusOrZero(weight);
        NodeMovement movement =
                new NodeMovement(removed.share(), removed.ideal(), Share.ZERO, arcs, takeovers.size(), Method.EXACT);
        return new Removal(removed.node(), movement, failure(failedIndex).load().times(otherWeights));
    }
}
