package dev.clockwise.cli.compare;

import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Share;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.function.Function;

/**
 * Nodes that leave, one at a time: all of them, or some where each takes a rebuilding.
 *
 * @param each the leaves worked out, at least one
 * @param nodes how many nodes could leave
 */
record Leaves(List<Leave> each, int nodes) {

    /**
     * A node that leaves, alone.
     *
     * @param node the node
     * @param moves what its leaving moves
     * @param maxOverMean how even the others are then
     */
    record Leave(Node node, NodeMovement moves, Share maxOverMean) {}

    /** The mean share of keys that a leave moves. */
    Share meanMoved() {
        return mean(NodeMovement::moved);
    }

    /** The mean of the least that a leave must move. */
    Share meanIdeal() {
        return mean(NodeMovement::ideal);
    }

    /** The mean of what a leave moves between nodes that stay as they are. */
    Share meanNeedless() {
        return mean(NodeMovement::needless);
    }

    private Share mean(Function<NodeMovement, Share> part) {
        Share sum = Share.ZERO;
        for (Leave leave : each) {
            sum = sum.plus(part.apply(leave.moves()));
        }
        return sum.over(Share.of(each.size(), 1));
    }

    /** The leave that moves the most. */
    Leave largest() {
        return Collections.max(each, Comparator.comparing(leave -> leave.moves().moved()));
    }

    /** The leave after which the others are the least even. */
    Leave leastEven() {
        return Collections.max(each, Comparator.comparing(Leave::maxOverMean));
    }

    /** How the shares were obtained. */
    Method method() {
        return each.get(0).moves().method();
    }
}
