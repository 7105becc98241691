package dev.clockwise.router.node;

import dev.clockwise.Node;
import io.netty.buffer.ByteBuf;

/**
 * What a connection must know of the document that its user follows. Asked in the connection's event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
@FunctionalInterface
public interface Versions {

    /** The version under which calls for this node are routed now. */
    long present(Node node);

    /** Whether a command that was routed under an older version would go to this node now, and at once. */
    default boolean stillGoesTo(Node node, ByteBuf frame) {
        return false;
    }
}
