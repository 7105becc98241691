package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.connection.NodeObserver;
import dev.clockwise.router.node.Handshake;
import io.netty.channel.EventLoop;

/**
 * Keeps connections away from servers that must no longer receive commands. Thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface ConnectionPolicy {

    /** Returns the last step of each handshake in an event loop. */
    Handshake.Step handshakeStep(EventLoop loop);

    /** Returns the observer of a loop's shared connections, which passes events on to {@code next}. */
    default NodeObserver observer(FleetLoop loop, NodeObserver next) {
        return next;
    }

    /** Called at each health check for an active or joining node. */
    default void onHealthCheck(FleetLoop loop, Node node) {}

    /** Called after an event loop has adopted a new topology. */
    default void onTopologyChange(FleetLoop loop) {}
}
