package dev.clockwise.router.client;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** The place of a reply among those of its client, who gets them in the order of its requests. */
public final class PendingReply {

    /** What a client gets where a node's reply makes no sense. */
    public static final String NO_SUCH_REPLY =
            "ERR a node's reply is not one that Redis gives to this command: nobody knows whether it was done";

    private final ClientSession session;
    /** The reply, while it waits for earlier ones. */
    @Nullable
    ByteBuf reply;

    /** Its request, if that may be served again. */
    private @Nullable ByteBuf request;

    private @Nullable ReplyGate gate;
    private @Nullable Runnable beforeLeaving;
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

    /** A copy of these requests. */
    ByteBuf requestsFromHere() {
        ByteBuf requests = ByteBufAllocator.DEFAULT.ioBuffer();
        for (PendingReply each = this; each != null && each.request != null; each = each.next) {
            requests.writeBytes(each.request, 0, each.request.writerIndex());
        }
        return requests;
    }

    /** Whether nobody takes the reply. */
    public boolean isDropped() {
        return dropped || session.isClosed();
    }

    /** Runs something when the reply is there, before the client can see it. */
    public void beforeLeaving(Runnable action) {
        beforeLeaving = action;
    }

    /** From now on a node's reply waits for this gate. The router's own errors do not. */
    public ReplyGate gate() {
        ReplyGate closed = new ReplyGate(this);
        gate = closed;
        return closed;
    }

    /** The command was not carried out, so its gate no longer counts. */
    public void removeGate() {
        if (gate != null) {
            gate.discard();
            gate = null;
        }
    }

    /** The reply, which this owns from now on. */
    public void complete(ByteBuf arrived) {
        ByteBuf bytes = gate == null || isDropped() ? arrived : gate.pass(arrived);
        if (bytes == null) {
            return;
        }
        if (beforeLeaving != null) {
            beforeLeaving.run();
        }
        int length = bytes.readableBytes();
        ByteBuf admitted = session.admit(this, bytes);
        if (admitted != null) {
            session.complete(this, admitted, length);
        }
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
        removeGate();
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
        removeGate();
        releaseRequest();
        if (drop != null) {
            drop.run();
            drop = null;
        }
    }

    void releaseRequest() {
        if (request != null) {
            request.release();
            request = null;
        }
    }

    ClientSession session() {
        return session;
    }
}
