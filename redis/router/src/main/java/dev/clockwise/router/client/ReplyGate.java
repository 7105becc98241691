package dev.clockwise.router.client;

import dev.clockwise.wire.resp.Pieces;
import io.netty.buffer.ByteBuf;
import org.jspecify.annotations.Nullable;

/** Keeps a reply from its client until other work has ended, such as the copies of a write. Used in one event loop. */
public final class ReplyGate {

    private final PendingReply pending;
    private @Nullable ByteBuf kept;
    private @Nullable String error;
    private boolean open;

    ReplyGate(PendingReply pending) {
        this.pending = pending;
    }

    /** Lets the reply leave, now or when it comes. An error takes its place. */
    public void open(@Nullable String failure) {
        open = true;
        error = failure;
        ByteBuf reply = take();
        if (reply != null) {
            pending.complete(reply);
        }
    }

    /** Takes a reply. Returns what may leave now; null if it must wait. */
    @Nullable
    ByteBuf pass(ByteBuf reply) {
        if (!open) {
            kept = Pieces.tight(reply);
            pending.session().memory().addEarly(Pieces.weight(kept));
            return null;
        }
        if (error == null) {
            return reply;
        }
        reply.release();
        return pending.session().error(error);
    }

    /** Nobody takes the reply. */
    void discard() {
        ByteBuf reply = take();
        if (reply != null) {
            reply.release();
        }
    }

    private @Nullable ByteBuf take() {
        ByteBuf reply = kept;
        if (reply != null) {
            kept = null;
            pending.session().memory().addEarly(-Pieces.weight(reply));
        }
        return reply;
    }
}
