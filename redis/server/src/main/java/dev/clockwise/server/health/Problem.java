package dev.clockwise.server.health;

import dev.clockwise.Node;
import dev.clockwise.router.route.HealthCause;

/**
 * One reason why a fleet is not healthy.
 *
 * @param node the node at fault; {@link Node#NONE} if it is no single node
 * @param detail one line for operators
 * @param unreadable the share of the key space whose reads fail for this reason
 * @param unwritable the share of the key space whose writes fail for this reason
 */
public record Problem(HealthCause cause, Node node, String detail, double unreadable, double unwritable) {

    /** Creates a problem that affects no key. */
    Problem(HealthCause cause, Node node, String detail) {
        this(cause, node, detail, 0, 0);
    }

    /** Returns whether the node itself fails commands, as opposed to a problem of its replication or discovery. */
    public boolean isNodeFault() {
        return switch (cause) {
            case NODE_DOWN, NODE_FLUSHED, NODE_REFUSES, CLUSTER_DOWN, UNCOVERED_SLOTS, STALE_TOPOLOGY -> !node.isNone();
            default -> false;
        };
    }

    Problem withShares(double unreadableShare, double unwritableShare) {
        return new Problem(cause, node, detail, unreadableShare, unwritableShare);
    }
}
