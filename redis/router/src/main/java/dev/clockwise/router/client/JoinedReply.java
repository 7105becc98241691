package dev.clockwise.router.client;

import dev.clockwise.router.node.Call;
import dev.clockwise.router.node.Failure;
import dev.clockwise.router.node.Pieces;
import io.netty.buffer.ByteBuf;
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
    /** Bytes of the replies that are there. */
    private long held;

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
        return new Call(frame, repeatable) {

            @Override
            protected void answered(ByteBuf reply) {
                put(number, reply);
            }

            @Override
            protected void failed(Failure failure) {
                put(
                        number,
                        pending.session().isClosed() ? null : pending.session().error(failure.error()));
            }

            @Override
            protected Object sender() {
                return pending.session();
            }

            @Override
            protected boolean isAbandoned() {
                return pending.isDropped();
            }
        };
    }

    private void put(int number, @Nullable ByteBuf reply) {
        ClientSession session = pending.session();
        if (reply != null && (pending.isDropped() || session.postpone(pending, reply.readableBytes()))) {
            reply.release();
        } else if (reply != null) {
            // The parts of the largest reply must leave room for their copy.
            ByteBuf kept =
                    Pieces.tight(session.admit(reply), session.loop().memory().backlog() / replies.length);
            replies[number] = kept;
            held += Pieces.weight(kept);
            session.holdPart(Pieces.weight(kept));
        }
        if (--missing > 0 || pending.isDropped()) {
            return;
        }
        // Joining copies the parts.
        long copy = 0;
        for (ByteBuf part : replies) {
            copy += part.readableBytes();
        }
        boolean fits = session.reserveReply(copy);
        uncount();
        try {
            pending.complete(() -> fits ? join.apply(replies) : session.replyRefusal());
        } finally {
            release();
        }
    }

    private void uncount() {
        pending.session().holdPart(-held);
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
