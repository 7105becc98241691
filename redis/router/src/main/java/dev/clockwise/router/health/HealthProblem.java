package dev.clockwise.router.health;

import dev.clockwise.Node;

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
    public HealthProblem(HealthCause cause, Node node, String detail) {
        this(cause, node, detail, 0, 0);
    }

    /** Returns one line with the cause, the node and the detail, for logs and health pages. */
    public String summary() {
        return cause.label() + (node.isNone() ? "" : " " + node.quotedId()) + ": " + detail;
    }

    /** Returns whether commands to the node itself are failing, as opposed to a replication or discovery problem. */
    public boolean isNodeFault() {
        return switch (cause) {
            case NODE_DOWN, NODE_FLUSHED, NODE_REFUSES, WRONG_SERVER, CLUSTER_DOWN, UNCOVERED_SLOTS, STALE_TOPOLOGY ->
                !node.isNone();
            default -> false;
        };
    }
}
