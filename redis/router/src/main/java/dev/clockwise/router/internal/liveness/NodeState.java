package dev.clockwise.router.internal.liveness;

/** The health of a node as seen by a router. */
public enum NodeState {
    /** The node is responding. */
    UP,
    /** The node has failed, but fewer than {@link Checks#bad()} times in a row. */
    SUSPECT,
    /**
     * The node has reached the failure threshold, and stays down until {@link Checks#good()} consecutive checks
     * succeed.
     */
    DOWN,
    /** The node is responding again, and the keys that were written to fallback nodes are being deleted. */
    RETURNING,
    /** The node has weight 0 and owns no keys. */
    DRAINED
}
