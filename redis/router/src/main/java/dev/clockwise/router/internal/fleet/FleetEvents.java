package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.topology.document.Revision;

/**
 * A listener for topology and node health changes. Methods are called one at a time, from any router thread, and must
 * not block.
 */
public interface FleetEvents {

    /** Called when a topology takes effect. */
    default void onTopology(Revision revision) {}

    /** Called when a topology is rejected and the current one stays in effect. */
    default void onRefusal(Revision rejected, Revision current, String reason) {}

    /** Called when a node that a move is adding is unreachable. Each reason is reported once per topology version. */
    default void onUnreachableJoiner(Node node, String reason) {}

    /** Called when a node's state changes. */
    default void onNode(Node node, NodeState oldState, NodeState newState, String reason) {}
}
