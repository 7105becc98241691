package dev.clockwise.router.node;

import dev.clockwise.wire.command.CommandKind;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/**
 * A command at one node: bytes that leave, and what becomes of the answer. It ends once, by {@link #answered} or {@link
 * #failed}. Used in one event loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public abstract class Call {

    private final ByteBuf frame;
    private final boolean repeatable;
    private boolean marked;
    /** How often it was written. */
    private int sent;

    private boolean over;
    /** When it fails, in nanoseconds. */
    long deadline;
    /** The newest version that is known to send it to its node. */
    long routedUnder;
    /** The version that the connection's name should get before this call leaves. */
    long nameBefore;

    private @Nullable CommandKind kind;
    private @Nullable NodeMeter meter;
    private long begun;
    private @Nullable Runnable onEnd;

    /**
     * A call.
     *
     * @param frame its bytes, which it owns
     * @param repeatable whether it may be sent a second time when nobody knows what became of the first: a read
     */
    protected Call(ByteBuf frame, boolean repeatable) {
        this.frame = frame;
        this.repeatable = repeatable;
    }

    /** This, counted as a call of a kind; one without a kind is not counted. */
    public final Call countedAs(CommandKind kindOfCommand) {
        kind = kindOfCommand;
        return this;
    }

    /** This, with an end mark if its reply can look like several replies. */
    public final Call markedIf(boolean needed) {
        marked = needed;
        return this;
    }

    final boolean isMarked() {
        return marked;
    }

    /** It was routed under this version, is to be sent from this moment on, and counts by a meter. */
    final void begin(NodeMeter by, long nanoTime, long version) {
        meter = by;
        begun = nanoTime;
        routedUnder = version;
    }

    /** The node's reply, which this owns from now on. */
    protected abstract void answered(ByteBuf reply);

    /** There will be no reply. The frame is released after this. */
    protected abstract void failed(Failure failure);

    /** Whether a reply counts as an error of its node. */
    protected boolean isError(ByteBuf reply) {
        return RedisProtocol.isError(reply);
    }

    /** Whether nobody wants the answer any more, so that it need not be sent. */
    protected boolean isAbandoned() {
        return false;
    }

    /** Who sent it; null for the router itself. */
    protected @Nullable Object sender() {
        return null;
    }

    /** Whether it only reads. */
    final boolean isRead() {
        return repeatable;
    }

    /** How long it may block at the node, on top of the usual timeout: {@link Long#MAX_VALUE} for ever. */
    protected long blocksNanos() {
        return 0;
    }

    /** Notes that its bytes are written. */
    final void sending() {
        sent++;
        if (meter != null && kind != null) {
            meter.sent(size());
        }
    }

    /** How many bytes there are to write, as long as it has not ended. */
    final int size() {
        return frame.readableBytes();
    }

    /** Runs something when it ends. */
    final void whenOver(Runnable then) {
        onEnd = then;
    }

    /** Whether it has ended. */
    final boolean isOver() {
        return over;
    }

    /** Whether its bytes may have left. */
    final boolean isSent() {
        return sent > 0;
    }

    /** Whether it may be sent once more. */
    final boolean mayRepeat() {
        return sent == 0 || (sent == 1 && repeatable);
    }

    /** Its bytes, until it ends. They stay its own. */
    final ByteBuf frame() {
        return frame;
    }

    /** The reply, which was read at this moment, in nanoseconds. */
    final void answer(ByteBuf reply, long nanoTime) {
        end();
        frame.release();
        if (meter != null && kind != null) {

            meter.answered(kind, isError(reply), reply.readableBytes());
            if (blocksNanos() == 0) {
                meter.took(nanoTime - begun);
            }
        }
        answered(reply);
    }

    final void fail(Failure failure) {
        end();
        if (meter != null && kind != null) {
            meter.failed(kind, failure.kind());
        }
        try {
            failed(failure);
        } finally {
            frame.release();
        }
    }

    private void end() {
        if (over) {
            throw new IllegalStateException("a call ends once");
        }
        over = true;
        if (onEnd != null) {
            onEnd.run();
        }
    }
}
