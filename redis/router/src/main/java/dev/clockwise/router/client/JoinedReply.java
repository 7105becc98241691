package dev.clockwise.router.client;

import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.wire.resp.Pieces;
import io.netty.buffer.ByteBuf;
import java.util.concurrent.CompletionStage;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Replies of several nodes, which become the client's one when all are there, and count as held for it until then. Used
 * in one event loop.
 */
public final class JoinedReply {

    private final PendingReply pending;
    private final Function<ByteBuf[], ByteBuf> join;
    private final ByteBuf[] replies;
    private int missing;
    private boolean cancelled;
    /** Bytes of the replies that are there. */
    private long held;
    /** Replaces the reply, if follow-up work has failed. */
    private @Nullable String error;

    /**
     * A reply of so many parts.
     *
     * @param join makes one new reply of the parts, and leaves them as they are
     */
    public JoinedReply(PendingReply pending, Function<ByteBuf[], ByteBuf> join, int count) {
        this.pending = pending;
        this.join = join;
        this.replies = new ByteBuf[count];
        this.missing = count;
        pending.whenDropped(this::release);
    }

    /**
     * A call for the reply of this number.
     *
     * @param frame its bytes, which it owns
     */
    public Call call(int number, ByteBuf frame, boolean repeatable) {
        return new RelayedCall(pending, frame, repeatable) {

            @Override
            protected void answered(ByteBuf reply) {
                put(number, reply);
            }

            @Override
            protected void failed(Failure failure) {
                put(number, pending.session().error(failure.error()));
            }
        };
    }

    /** The reply also waits for this work. If it fails, its error is the reply. Call it before the last part is sent. */
    public void waitFor(CompletionStage<?> work) {
        missing++;
        CompletionStage<?> unused = work.whenComplete((done, problem) -> {
            error = problem == null ? error : NodeClient.Failed.of(problem).error();
            arrived();
        });
    }

    /** The reply of this number, which this owns from now on. */
    public void put(int number, ByteBuf reply) {
        if (cancelled) {
            reply.release();
            return;
        }
        ClientSession session = pending.session();
        ByteBuf admitted = session.admit(pending, reply);
        if (admitted != null) {
            // The parts of the largest reply must leave room for their copy.
            ByteBuf kept = Pieces.tight(admitted, session.loop().memory().backlog() / replies.length);
            replies[number] = kept;
            held += Pieces.weight(kept);
            session.memory().addEarly(Pieces.weight(kept));
            session.memory().count();
        }
        arrived();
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

    private void arrived() {
        if (--missing > 0 || pending.isDropped()) {
            return;
        }
        ClientSession session = pending.session();
        // Joining copies the parts.
        long copy = 0;
        for (ByteBuf part : replies) {
            copy += part.readableBytes();
        }
        String refusal = error != null || session.memory().reserveReply(copy)
                ? error
                : session.loop().memory().replyRefusal();
        uncount();
        try {
            pending.complete(() -> refusal == null ? join.apply(replies) : session.error(refusal));
        } finally {
            release();
        }
    }

    private void uncount() {
        pending.session().memory().addEarly(-held);
        held = 0;
    }

    private void release() {
        uncount();
        for (int i = 0; i < replies.length; i++) {
            if (replies[i] != null) {
                replies[i].release();
                replies[i] = null;
            }
        }
    }
}
