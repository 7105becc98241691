package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.internal.node.Handshake;
import io.netty.channel.EventLoop;

/** Keeps connections away from servers that must no longer receive commands. Thread-safe. */
interface ConnectionPolicy {

    /** Returns the last step of each handshake in an event loop. */
    Handshake.Step handshakeStep(EventLoop loop);

    /** Called when a node rejects a write on a shared connection with READONLY. */
    default void onReadOnly(FleetLoop loop, Node node) {}

    /** Called when a shared connection is closed because the node stopped responding. */
    default void onTimeout(Node node) {}

    /** Called at each health check for an active or joining node. */
    default void onHealthCheck(FleetLoop loop, Node node) {}

    /** Called after an event loop has adopted a new topology. */
    default void onTopologyChange(FleetLoop loop) {}
}
