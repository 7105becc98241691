package dev.clockwise.router.client;

import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import io.netty.buffer.ByteBuf;

/** A call whose reply is the client's, as it is. */
public class RelayedCall extends Call {

    private final PendingReply pending;

    /** A call that owns its frame. Only a read is repeatable. */
    public RelayedCall(PendingReply pending, ByteBuf frame, boolean repeatable) {
        super(frame, repeatable);
        this.pending = pending;
    }

    @Override
    protected void answered(ByteBuf reply) {
        pending.complete(reply);
    }

    @Override
    protected void failed(Failure failure) {
        pending.error(failure.error());
    }

    @Override
    protected Object sender() {
        return pending.session();
    }

    @Override
    protected boolean isAbandoned() {
        return pending.isDropped();
    }
}
