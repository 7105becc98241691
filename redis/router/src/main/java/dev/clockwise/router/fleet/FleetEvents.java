package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.topology.document.Revision;

/** Hears of what happens in a router. Called from any of its threads, one call after the other; must not wait. */
public interface FleetEvents {

    /** A topology holds from now on. */
    default void onTopology(Revision revision) {}

    /** A topology was refused, and the other stays. */
    default void onRefusal(Revision refused, Revision kept, String why) {}

    /** A node that a move brings cannot be reached. Each reason is reported once for each version. */
    default void onUnreachableJoiner(Node node, String why) {}

    /** A node serves otherwise from now on, for this reason. */
    default void onNode(Node node, NodeState before, NodeState now, String why) {}
}
