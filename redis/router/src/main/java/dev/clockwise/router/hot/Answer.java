package dev.clockwise.router.hot;

import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.wire.reply.Words;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.ByteBuffer;

/** A node's reply to a {@link Query}, in both protocols. Immutable. */
public final class Answer {

    private static final byte[] NIL = Words.word("$-1\r\n");

    /** When the query was sent, in nanoseconds. */
    final long askedAt;

    private final long lifeNanos;
    private final byte[] resp3;
    private final byte[] resp2;

    Answer(byte[] resp3, long askedAt, long lifeNanos) {
        this.resp3 = resp3;
        this.resp2 = inResp2(resp3);
        this.askedAt = askedAt;
        this.lifeNanos = lifeNanos;
    }

    /** These replies differ only in nil, and in the head of a map. */
    private static byte[] inResp2(byte[] reply) {
        if (reply[0] != '%') {
            return reply[0] == '_' ? NIL : reply;
        }
        int end = 1;
        long pairs = 0;
        while (reply[end] != '\r') {
            pairs = 10 * pairs + reply[end++] - '0';
        }
        byte[] head = Words.word("*" + 2 * pairs);
        return ByteBuffer.allocate(head.length + reply.length - end)
                .put(head)
                .put(reply, end, reply.length - end)
                .array();
    }

    /** Returns whether neither its lease nor its key has expired at this time. */
    boolean livesAt(long now) {
        return now - askedAt < lifeNanos;
    }

    int bytes() {
        return resp3.length + (resp3[0] == '%' ? resp2.length : 0);
    }

    /** The reply, which the caller owns and must not change. */
    public ByteBuf reply(RedisProtocol protocol) {
        return Unpooled.wrappedBuffer(protocol == RedisProtocol.RESP3 ? resp3 : resp2);
    }
}
