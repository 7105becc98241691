package dev.clockwise.router.client;

import dev.clockwise.router.connection.Call;
import dev.clockwise.router.connection.Failure;
import dev.clockwise.router.connection.RedisProtocol;
import dev.clockwise.router.error.ErrorReply;
import dev.clockwise.router.error.RouterError;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.resp.ReadBuffers;
import io.netty.buffer.ByteBuf;
import java.util.Objects;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Collects the replies of several nodes and merges them into one client reply. The parts count toward the client's
 * memory limit until then. Confined to one event loop.
 */
public final class JoinedReply {

    private final PendingReply pending;
    private final Function<ByteBuf[], ByteBuf> merger;
    private final ByteBuf[] replies;
    private int pendingParts;
    private boolean cancelled;
    private long bufferedBytes;
    /** The error that replaces the reply if a task passed to {@link #waitFor} has failed. */
    private @Nullable ErrorReply error;

    /** The router's error for a part, if any. */
    private @Nullable RouterError partError;

    /**
     * Creates a reply of {@code count} parts.
     *
     * @param merger merges the parts into a new buffer without modifying them
     */
    public JoinedReply(PendingReply pending, Function<ByteBuf[], ByteBuf> merger, int count) {
        this.pending = pending;
        this.merger = merger;
        this.replies = new ByteBuf[count];
        this.pendingParts = count;
        pending.whenDropped(this::release);
    }

    /** Returns the call whose reply becomes the part at {@code index}. The call takes ownership of the frame. */
    public Call newPartCall(int index, ByteBuf frame, boolean repeatable) {
        return new RelayedCall(pending, frame, repeatable) {

            @Override
            protected void onReply(ByteBuf reply) {
                put(index, reply);
            }

            @Override
            protected void onFailure(Failure failure) {
                put(index, failure.error().encode());
            }
        };
    }

    /**
     * Delays the reply until {@code work} completes; if that fails, its error becomes the reply. Must be called before
     * the last part is sent.
     */
    public void waitFor(CompletionStage<?> work) {
        pendingParts++;
        CompletionStage<?> unused = work.whenComplete((done, cause) -> {
            error = cause == null ? error : NodeClient.CommandFailure.of(cause).clientError();
            onPartDone();
        });
    }

    /** Sets the part at {@code index}, taking ownership of the buffer. */
    public void put(int index, ByteBuf reply) {
        if (cancelled) {
            reply.release();
            return;
        }
        ClientSession session = pending.session();
        ByteBuf admitted = session.admitReply(pending, reply);
        if (admitted != null) {
            RouterError rejection = RouterError.in(admitted);
            partError = rejection == null ? partError : rejection;
            // Compact the part, so that even the largest reply leaves enough memory for the merged copy.
            ByteBuf compacted =
                    ReadBuffers.compact(admitted, session.loop().memory().backlogLimit() / replies.length);
            replies[index] = compacted;
            bufferedBytes += ReadBuffers.retainedBytes(compacted);
            session.memory().addBufferedReplyBytes(ReadBuffers.retainedBytes(compacted));
            session.memory().update();
        }
        onPartDone();
    }

    /** Discards all parts, including those that arrive later. The caller must complete the client's reply. */
    public void cancel() {
        cancelled = true;
        release();
    }

    /** Returns whether {@link #cancel} was called. */
    public boolean isCancelled() {
        return cancelled;
    }

    private void onPartDone() {
        if (--pendingParts > 0 || pending.isDropped()) {
            return;
        }
        ClientSession session = pending.session();
        // Joining copies the parts.
        long copyBytes = 0;
        for (ByteBuf part : replies) {
            copyBytes += part.readableBytes();
        }
        ErrorReply replyError = error != null || session.memory().tryReserveReply(copyBytes)
                ? error
                : session.loop().memory().replyTooLargeError();
        releaseReservation();
        try {
            pending.complete(() -> replyError == null ? merge() : replyError.encode());
        } finally {
            release();
        }
    }

    private ByteBuf merge() {
        ByteBuf merged = merger.apply(replies);
        // An array has the error among its elements. Other replies, such as that of INFO, omit the failed part.
        if (partError != null && (RedisProtocol.isError(merged) || merged.getByte(merged.readerIndex()) == '*')) {
            pending.recordRejection(Objects.requireNonNullElse(RouterError.in(merged), partError));
        }
        return merged;
    }

    private void releaseReservation() {
        pending.session().memory().addBufferedReplyBytes(-bufferedBytes);
        bufferedBytes = 0;
    }

    private void release() {
        releaseReservation();
        for (int i = 0; i < replies.length; i++) {
            if (replies[i] != null) {
                replies[i].release();
                replies[i] = null;
            }
        }
    }
}
