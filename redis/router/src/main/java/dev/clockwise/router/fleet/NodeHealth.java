package dev.clockwise.router.fleet;

import dev.clockwise.Node;

/** The health state machine of one node, driven by consecutive failures and successful checks. Not thread-safe. */
final class NodeHealth {

    interface Listener {
        void onStateChanged(Node node, NodeState oldState, NodeState newState, String reason);
    }

    private final Checks checks;
    private final Listener listener;
    private final boolean needsReadmission;
    private Node node;
    private NodeState state;
    private int consecutiveFailures;
    private int consecutiveSuccesses;
    private String reason = "not checked yet";

    /**
     * Creates the state machine. An active node starts as up.
     *
     * @param needsReadmission whether a recovered node passes through {@link NodeState#RETURNING}
     */
    NodeHealth(Node node, Checks checks, boolean needsReadmission, Listener listener) {
        this.node = node;
        this.checks = checks;
        this.needsReadmission = needsReadmission;
        this.listener = listener;
        this.state = node.isActive() ? NodeState.UP : NodeState.DRAINED;
    }

    NodeState state() {
        return state;
    }

    /** Returns the latest reason for the current state. */
    String reason() {
        return reason;
    }

    /** Applies a changed node definition. A weight of 0 drains the node. */
    void updateNode(Node updated) {
        node = updated;
        if (updated.isActive() == (state == NodeState.DRAINED)) {
            transitionTo(
                    updated.isActive() ? NodeState.UP : NodeState.DRAINED, "the node's weight is " + updated.weight());
        }
    }

    /**
     * Records a broken connection. This counts as at most one failure, because a restart breaks many connections at
     * once.
     */
    void onConnectionLost(String cause) {
        onFailure(cause, Math.max(consecutiveFailures, 1));
    }

    /** Records a failed connection attempt or health check. */
    void onFailure(String cause) {
        onFailure(cause, consecutiveFailures + 1);
    }

    private void onFailure(String cause, int failures) {
        reason = cause;
        consecutiveSuccesses = 0;
        consecutiveFailures = failures;
        boolean thresholdReached = consecutiveFailures >= checks.bad();
        if (state == NodeState.RETURNING
                || (thresholdReached && (state == NodeState.UP || state == NodeState.SUSPECT))) {
            transitionTo(NodeState.DOWN, cause);
        } else if (state == NodeState.UP) {
            transitionTo(NodeState.SUSPECT, cause);
        }
    }

    /**
     * Records a successful connection. If health checks are disabled, this is enough for the node to recover: it
     * becomes UP, or RETURNING if it was down and needs readmission.
     */
    void onConnected() {
        if (checks.period() == null) {
            onSuccess(checks.good());
        }
    }

    /** Records a BUSY reply. The node is alive, but this does not count toward recovery from being down. */
    void onBusy() {
        onSuccess(0);
    }

    void onCheckPassed() {
        onSuccess(1);
    }

    private void onSuccess(int successes) {
        consecutiveFailures = 0;
        if (state == NodeState.SUSPECT) {
            transitionTo(NodeState.UP, "the node is responding");
        } else if (state == NodeState.DOWN) {
            consecutiveSuccesses += successes;
            if (consecutiveSuccesses >= checks.good()) {
                consecutiveSuccesses = 0;
                transitionTo(needsReadmission ? NodeState.RETURNING : NodeState.UP, "the node is responding again");
            }
        }
    }

    /** Marks a returning node as up, or as down if readmission failed. */
    void onReadmissionDone(boolean up, String cause) {
        if (state == NodeState.RETURNING) {
            transitionTo(up ? NodeState.UP : NodeState.DOWN, cause);
        }
    }

    private void transitionTo(NodeState newState, String cause) {
        NodeState oldState = state;
        state = newState;
        reason = cause;
        listener.onStateChanged(node, oldState, newState, cause);
    }
}
