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
 * What the loss of one node does to the others. Both {@code compare} and {@code check} use this.
 *
 * @param lost the lost node
 * @param fullest the node that is fullest afterwards
 * @param load the new share of that node, divided by its size
 */
public record Loss(Node lost, Node fullest, Share load) {

    /**
     * The loss of each active node. If each loss needs a new placement, only a sample of many nodes is tried.
     *
     * @param placement a placement of at least two active nodes
     * @param size what a node can take
     */
    public static List<Loss> each(Placement placement, Function<Node, Share> size) {
        if (Successors.knows(placement)) {
            return new Successors(placement, size).losses();
        }
        Topology topology = placement.topology().withEpoch(0);
        return sample(Balance.of(placement)).stream()
                .map(node -> of(
                        node,
                        Balance.of(placement.changedTo(topology.minus(node.id())))
                                .nodes(),
                        size))
                .toList();
    }

    /** The loss of a node, given the shares of the others afterwards. */
    static Loss of(Node lost, List<Balance.NodeShare> after, Function<Node, Share> size) {
        return after.stream()
                .filter(each -> each.node().isActive())
                .map(each -> new Loss(lost, each.node(), each.share().over(size.apply(each.node()))))
                .max(Comparator.comparing(Loss::load))
                .orElseThrow();
    }

    /** The nodes to try, from the largest share to the smallest: all of up to 16, 8 of up to 256, else 2. */
    static List<Node> sample(Balance balance) {
        List<Node> byShare = balance.nodes().stream()
                .filter(each -> each.node().isActive())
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
