package dev.clockwise.server.health;

import dev.clockwise.Node;
import dev.clockwise.router.route.HealthCause;

/**
 * One reason why a fleet is not healthy.
 *
 * @param node the affected node, or {@link Node#NONE} if the problem is not specific to one node
 * @param detail a one-line description
 * @param unreadable the share of the key space whose reads fail for this reason
 * @param unwritable the share of the key space whose writes fail for this reason
 */
public record HealthProblem(HealthCause cause, Node node, String detail, double unreadable, double unwritable) {

    /** Creates a problem that affects no key. */
    HealthProblem(HealthCause cause, Node node, String detail) {
        this(cause, node, detail, 0, 0);
    }

    /** Returns whether commands to the node itself are failing, as opposed to a replication or discovery problem. */
    public boolean isNodeFault() {
        return switch (cause) {
            case NODE_DOWN, NODE_FLUSHED, NODE_REFUSES, CLUSTER_DOWN, UNCOVERED_SLOTS, STALE_TOPOLOGY -> !node.isNone();
            default -> false;
        };
    }

    HealthProblem withShares(double unreadableShare, double unwritableShare) {
        return new HealthProblem(cause, node, detail, unreadableShare, unwritableShare);
    }
}
