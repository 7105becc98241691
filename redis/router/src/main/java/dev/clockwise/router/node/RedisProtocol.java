package dev.clockwise.router.node;

import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/**
 * What a connection speaks.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public enum RedisProtocol {
    /** Version 2 of RESP. The router uses it for its own calls too. */
    RESP2,
    /** Version 3 of RESP. */
    RESP3,
    /** Version 2 with a login only. It reaches a node that is busy or fenced, so it must never read or change a key. */
    CONTROL;

    /** The first word of the message that stands for a dropped one. The second is the beginning of that one. */
    public static final String DROPPED = "dropped";

    private static final String READ_ONLY = "-READONLY You can't write against a read only replica";

    /** The version of RESP. */
    public int version() {
        return this == RESP3 ? RespWriter.RESP3 : RespWriter.RESP2;
    }

    /** Values as bytes of this version, which the caller owns. */
    public ByteBuf write(Consumer<RespWriter> values) {
        ByteBuf out = ByteBufAllocator.DEFAULT.ioBuffer(128);
        values.accept(new RespWriter(out, version()));
        return out;
    }

    /** Whether a reply is an error. */
    public static boolean isError(ByteBuf reply) {
        byte type = reply.getByte(reply.readerIndex());
        return type == '-' || type == '!';
    }

    /** Whether a reply is the error with which a replica refuses a write. */
    static boolean isReadOnly(ByteBuf reply) {
        int start = reply.readerIndex();
        return reply.getByte(start) == '-'
                && reply.toString(start, Math.min(reply.readableBytes(), READ_ONLY.length()), StandardCharsets.US_ASCII)
                        .equals(READ_ONLY);
    }

    /** Whether a reply is nil, in either protocol. */
    public static boolean isNothing(ByteBuf reply) {
        byte type = reply.getByte(reply.readerIndex());
        return type == '_' || ((type == '*' || type == '$') && reply.getByte(reply.readerIndex() + 1) == '-');
    }
}
