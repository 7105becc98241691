package dev.clockwise.router.node;

import io.netty.buffer.ByteBuf;

/**
 * Hears what a node sends that is no reply. Used in the connection's event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface PushListener {

    /**
     * A message has arrived.
     *
     * @return whether it answers the oldest call, as that of SUBSCRIBE does, which then owns it; else this owned it
     */
    boolean pushed(ByteBuf message);

    /** The connection has ended for this reason, after its calls. Called once. */
    void over(String why);
}
