package dev.clockwise.router.node;

import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * One attempt at a call that may need several. It sends the call's bytes, and decides whether its result is the call's. Used in
 * one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public abstract class Attempt extends Call {

    private final Call call;

    /** An attempt at a call that is never sent itself. */
    protected Attempt(Call call) {
        super(call.frame().retain(), call.isRead());
        this.call = call;
    }

    /** The call. */
    public final Call call() {
        return call;
    }

    /** The call's bytes, until it ends. */
    public final ByteBuf bytes() {
        return call.frame();
    }

    /** Whether the call only reads. */
    public final boolean onlyReads() {
        return call.isRead();
    }

    /** Whether this attempt has its result. */
    public final boolean hasEnded() {
        return isOver();
    }

    /** Ends the call with a reply. */
    public final void finish(ByteBuf reply) {
        call.answer(reply, 0);
    }

    /** Ends the call without a reply. */
    public final void finish(Failure failure) {
        call.fail(failure);
    }

    @Override
    protected boolean isAbandoned() {
        return call.isAbandoned();
    }

    @Override
    protected final @Nullable Object sender() {
        return call.sender();
    }

    @Override
    protected final long blocksNanos() {
        return call.blocksNanos();
    }
}
