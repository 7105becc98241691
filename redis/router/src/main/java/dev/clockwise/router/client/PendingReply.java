package dev.clockwise.router.client;

import dev.clockwise.router.node.Pieces;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The place of a reply among those of its client, who gets them in the order of its requests. */
public final class PendingReply {

    /** What a client gets where a node's reply makes no sense. */
    public static final String NO_SUCH_REPLY =
            "ERR a node's reply is not one that Redis gives to this command: nobody knows whether it was done";

    private final ClientSession session;
    private @Nullable ByteBuf reply;

    /** Its request, if that may be served again. */
    private @Nullable ByteBuf request;

    private boolean dropped;

    /** Lets go of what is to become the reply. */
    private @Nullable Runnable drop;
    /** The next reply of the client. */
    @Nullable
    PendingReply next;

    PendingReply(ClientSession session) {
        this.session = session;
    }

    /** Its request is small and only reads, so it may be postponed. The frame begins at index 0, and stays the caller's. */
    public void onlyReads(ByteBuf frame) {
        if (!session.isNext(this)) {
            request = frame.retain();
        }
    }

    /** Whether it is a read in a pipeline, which may be served again. */
    boolean mayBePostponed() {
        return request != null;
    }

    /** Whether this request and all behind it may be served again. */
    boolean onlyReadsFromHere() {
        PendingReply each = this;
        while (each != null && each.request != null) {
            each = each.next;
        }
        return each == null;
    }

    void copyRequestTo(ByteBuf out) {
        ByteBuf frame = Objects.requireNonNull(request);
        out.writeBytes(frame, 0, frame.writerIndex());
    }

    /** Whether nobody takes the reply. */
    boolean isDropped() {
        return dropped || session.isClosed();
    }

    /** The reply, which this owns from now on. */
    public void complete(ByteBuf bytes) {
        if (isDropped() || session.postpone(this, bytes.readableBytes())) {
            bytes.release();
            return;
        }
        int length = bytes.readableBytes();
        ByteBuf kept = session.admit(bytes);
        reply = session.isNext(this) ? kept : Pieces.tight(kept);
        session.completed(this, length, Pieces.weight(reply));
    }

    /**
     * The reply that is made of what nodes replied; an error where that is not what Redis replies to the command, so that
     * it cannot be made.
     */
    public void complete(Supplier<ByteBuf> made) {
        ByteBuf bytes;
        try {
            bytes = made.get();
        } catch (RuntimeException e) {
            error(NO_SUCH_REPLY);
            return;
        }
        complete(bytes);
    }

    /** An error as the reply. */
    public void error(String text) {
        if (!session.isClosed()) {
            complete(session.error(text));
        }
    }

    /** Something lets go of what is to become the reply, if the client leaves before or the request is postponed. */
    public void whenDropped(Runnable action) {
        drop = action;
    }

    /** The client is gone, or the request is postponed: nobody takes the reply. */
    void drop() {
        dropped = true;
        ByteBuf taken = take();
        if (taken != null) {
            session.holdPart(-Pieces.weight(taken));
            taken.release();
        }
        if (drop != null) {
            drop.run();
            drop = null;
        }
    }

    /** Whether it has its reply. */
    boolean isComplete() {
        return reply != null;
    }

    /** The reply, for whoever writes it. */
    @Nullable
    ByteBuf take() {
        if (request != null) {
            request.release();
            request = null;
        }
        ByteBuf taken = reply;
        reply = null;
        return taken;
    }

    ClientSession session() {
        return session;
    }
}
