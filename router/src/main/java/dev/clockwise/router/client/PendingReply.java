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

    private static final int SMALL = 2 << 10;

    private final ClientSession session;
    private @Nullable ByteBuf reply;

    /** Lets go of what is to become the reply. */
    private @Nullable Runnable drop;
    /** The next reply of the client. */
    @Nullable
    PendingReply next;

    PendingReply(ClientSession session) {
        this.session = session;
    }

    /** The reply, which this owns from now on. */
    public void complete(ByteBuf bytes) {
        
        if (session.isClosed()) {
            bytes.release();
            return;
        }
        int length = bytes.readableBytes();
        reply = session.isNext(this) ? bytes : own(bytes);
        session.completed(this, length);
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

    /** A reply that has to wait: a small one as a copy, for it may be a part of a buffer that is much larger. */
    static ByteBuf own(ByteBuf bytes) {
        if (bytes.readableBytes() > SMALL) {
            return bytes;
        }
        ByteBuf copy = ByteBufAllocator.DEFAULT.ioBuffer(bytes.readableBytes()).writeBytes(bytes);
        bytes.release();
        return copy;
    }

    /** An error as the reply. */
    public void error(String text) {
        if (!session.isClosed()) {
            complete(session.error(text));
        }
    }

    /** Something lets go of what is to become the reply, if the client leaves before. */
    void whenDropped(Runnable action) {
        drop = action;
    }

    /** The client is gone: nobody takes the reply. */
    void drop() {
        ByteBuf taken = take();
        if (taken != null) {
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
        ByteBuf taken = reply;
        reply = null;
        return taken;
    }

    ClientSession session() {
        return session;
    }
}
