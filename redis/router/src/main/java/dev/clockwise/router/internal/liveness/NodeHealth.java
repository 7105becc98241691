package dev.clockwise.router.internal.liveness;

import dev.clockwise.Node;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.pool.LoopContext;
import java.util.LinkedHashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * What a router knows about one node: its state, the event loops that cannot connect to it, and why. The state of a
 * joining node does not change until it is in the topology. Not thread-safe.
 */
public final class NodeHealth {
    /** Receives each change of state. */
    public interface Listener {
        void onStateChanged(Node node, NodeState before, NodeState after, String reason);
    }

    private final Checks checks;
    private final FailurePolicy policy;
    private final Listener listener;

    /** The event loops in which a shared connection has failed to connect, and so fails commands immediately. */
    private final Set<LoopContext> failingLoops = new LinkedHashSet<>();

    private @Nullable DisconnectReason connectFailure;

    private Node node;
    private NodeState state;
    private int consecutiveFailures;
    private int consecutiveSuccesses;
    private String reason = "not checked yet";

    public NodeHealth(Node node, Checks checks, FailurePolicy policy, Listener listener) {
        this.node = node;
        this.checks = checks;
        this.policy = policy;
        this.listener = listener;
        this.state = node.isActive() ? NodeState.UP : NodeState.DRAINED;
    }

    /** Makes an active node's new address start as down. The node was already reported as not serving. */
    public void requireReadmission() {
        if (state == NodeState.UP) {
            state = NodeState.DOWN;
            reason = "its new address has not passed the health checks yet";
        }
    }

    public NodeState state() {
        return state;
    }

    /** Returns the latest reason for the current state. */
    public String reason() {
        return reason;
    }

    /** Returns the latest reason why some event loop cannot connect; null if all can. */
    public @Nullable DisconnectReason connectFailure() {
        return failingLoops.isEmpty() ? null : connectFailure;
    }

    public void addFailingLoop(LoopContext loop, DisconnectReason cause) {
        connectFailure = cause;
        failingLoops.add(loop);
    }

    /** Returns true if this was the last failing loop. */
    public boolean removeFailingLoop(LoopContext loop) {
        return failingLoops.remove(loop) && failingLoops.isEmpty();
    }

    public void retryFailingLoops() {
        failingLoops.forEach(loop -> {
            CompletableFuture<?> unused = loop.connections().connectNow(node);
        });
    }

    /** Applies a changed node definition. A weight of 0 drains the node. */
    public void updateNode(Node updated) {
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
    public void onConnectionLost(String cause) {
        onFailure(cause, Math.max(consecutiveFailures, 1));
    }

    /** Records a failed connection attempt or health check. */
    public void onFailure(String cause) {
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
    public void onConnected() {
        if (checks.period() == null) {
            onSuccess(checks.good());
        }
    }

    /** Records a BUSY reply. The node is alive, but this does not count toward recovery from being down. */
    public void onBusy() {
        onSuccess(0);
    }

    public void onCheckPassed() {
        onSuccess(1);
    }

    /** The node recovers only once every event loop is connected, because the others would fail its commands. */
    private void onSuccess(int successes) {
        consecutiveFailures = 0;
        if (!failingLoops.isEmpty()) {
            return;
        }
        consecutiveSuccesses += state == NodeState.DOWN ? successes : 0;
        if (state == NodeState.SUSPECT) {
            transitionTo(NodeState.UP, "the node is responding");
        } else if (consecutiveSuccesses >= checks.good()) {
            boolean needsReadmission = policy == FailurePolicy.REROUTE;
            transitionTo(needsReadmission ? NodeState.RETURNING : NodeState.UP, "the node is responding again");
        }
    }

    /** Marks a returning node as up, or as down if readmission failed. */
    public void onReadmissionDone(boolean up, String cause) {
        if (state == NodeState.RETURNING) {
            transitionTo(up ? NodeState.UP : NodeState.DOWN, cause);
        }
    }

    private void transitionTo(NodeState newState, String cause) {
        NodeState oldState = state;
        state = newState;
        reason = cause;
        consecutiveSuccesses = 0;
        listener.onStateChanged(node, oldState, newState, cause);
    }
}
