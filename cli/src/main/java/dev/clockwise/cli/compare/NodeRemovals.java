package dev.clockwise.cli.compare;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Share;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * The results of removing nodes from a placement, one at a time. Covers only a sample of the nodes if each removal
 * requires rebuilding the placement.
 *
 * @param removals the simulated removals; never empty
 * @param removableNodeCount the number of nodes that could be removed
 */
record NodeRemovals(List<Removal> removals, int removableNodeCount) {

    /**
     * The result of removing one node.
     *
     * @param node the removed node
     * @param movement the resulting key movement
     * @param maxOverMean the balance of the remaining nodes
     */
    record Removal(Node node, NodeMovement movement, Share maxOverMean) {}

    /** Returns the mean share of keys moved by a removal. */
    Share meanMoved() {
        return mean(NodeMovement::moved);
    }

    /** Returns the mean of the minimum share that a removal has to move. */
    Share meanIdeal() {
        return mean(NodeMovement::ideal);
    }

    /** Returns the mean share of keys moved between unchanged nodes. */
    Share meanNeedless() {
        return mean(NodeMovement::needless);
    }

    private Share mean(Function<NodeMovement, Share> metric) {
        Share sum = Share.ZERO;
        for (Removal removal : removals) {
            sum = sum.plus(metric.apply(removal.movement()));
        }
        return sum.over(Share.of(removals.size(), 1));
    }

    /** Returns the removal that moves the most keys. */
    Removal largest() {
        return Collections.max(
                removals, Comparator.comparing(removal -> removal.movement().moved()));
    }

    /** Returns the removal that leaves the remaining nodes least balanced. */
    Removal worstBalanced() {
        return Collections.max(removals, Comparator.comparing(Removal::maxOverMean));
    }

    /** Returns how the shares were computed. */
    Method method() {
        return removals.get(0).movement().method();
    }
}
