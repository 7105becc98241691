package dev.clockwise.router.node;

import dev.clockwise.Node;

/**
 * Hears what happens to a connection. Called in the connection's event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface NodeObserver {

    /** It is connected, and takes calls. */
    default void connected(Node node) {}

    /** The node answers, but runs a script. */
    default void busy(Node node) {}

    /** The node has refused a write as a replica does. */
    default void readOnly(Node node) {}

    /** The connection had served, and is given up because the node has stopped answering. */
    default void silent(Node node) {}

    /** It had served, and broke for this reason. */
    default void broke(Node node, String why) {}

    /** It could not be opened, for this reason. */
    default void refused(Node node, String why) {}
}
