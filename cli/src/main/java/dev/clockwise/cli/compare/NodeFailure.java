package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;
import java.util.stream.IntStream;

/**
 * The effect of one node's failure on the remaining nodes. Used by {@code compare} and {@code check}.
 *
 * @param failedNode the failed node
 * @param mostLoaded the most loaded node after the failure
 * @param load that node's new share, divided by its capacity
 */
public record NodeFailure(Node failedNode, Node mostLoaded, Share load) {

    /**
     * Simulates the failure of each active node. Large topologies are sampled if each failure requires rebuilding the
     * placement.
     *
     * @param placement a placement with at least two active nodes
     * @param capacity returns the capacity of a node
     */
    public static List<NodeFailure> simulateAll(Placement placement, Function<Node, Share> capacity) {
        if (SuccessorAnalysis.supports(placement)) {
            return new SuccessorAnalysis(placement, capacity).failures();
        }
        Topology topology = placement.topology().withEpoch(0);
        return sampleNodes(Balance.of(placement)).stream()
                .map(node -> of(
                        node,
                        Balance.of(placement.changedTo(topology.minus(node.id())))
                                .nodes(),
                        capacity))
                .toList();
    }

    /** Computes the effect of a failure from the shares of the remaining nodes. */
    static NodeFailure of(Node failedNode, List<Balance.NodeShare> after, Function<Node, Share> capacity) {
        return after.stream()
                .filter(nodeShare -> nodeShare.node().isActive())
                .map(nodeShare -> new NodeFailure(
                        failedNode, nodeShare.node(), nodeShare.share().over(capacity.apply(nodeShare.node()))))
                .max(Comparator.comparing(NodeFailure::load))
                .orElseThrow();
    }

    /**
     * Picks the nodes to simulate, evenly spaced from the largest share to the smallest: all nodes if there are at most
     * 16, eight if at most 256, and two otherwise.
     */
    static List<Node> sampleNodes(Balance balance) {
        List<Node> byShare = balance.nodes().stream()
                .filter(nodeShare -> nodeShare.node().isActive())
                .sorted(Comparator.comparing(Balance.NodeShare::share).reversed())
                .map(Balance.NodeShare::node)
                .toList();
        int nodes = byShare.size();
        int count = nodes <= 16 ? nodes : nodes <= 256 ? 8 : 2;
        return IntStream.range(0, count)
                .mapToObj(i -> byShare.get(i * (nodes - 1) / (count - 1)))
                .toList();
    }
}
