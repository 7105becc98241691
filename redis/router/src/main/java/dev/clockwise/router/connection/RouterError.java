package dev.clockwise.router.connection;

import dev.clockwise.wire.resp.RespWriter;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.util.regex.Pattern;

/**
 * An error reply that the router generated. Its type distinguishes it from a server's error, so that it is counted as a
 * rejection if it reaches a client. A copy of the buffer is not counted.
 */
public final class RouterError extends UnpooledHeapByteBuf {

    private static final Pattern CALL_FAILURE = Pattern.compile("(" + Pattern.quote(RedisProtocol.DISCARDED_ERROR)
            + " )?(NODEDOWN|OUTCOMEUNKNOWN|OVERLOADED|TOOLARGE|TRYAGAIN the|BUSY node|ERR node) ");

    private final String text;

    private RouterError(String text) {
        super(ByteBufAllocator.DEFAULT, text.length() + 3, Integer.MAX_VALUE);
        this.text = text;
    }

    /** Encodes an error, which starts with its prefix. The encoding is the same in RESP2 and RESP3. */
    public static RouterError of(String text) {
        RouterError reply = new RouterError(text);
        new RespWriter(reply, RespWriter.RESP2).error(text);
        reply.capacity(reply.writerIndex()); // a buffer with unused space would be compacted into a copy
        return reply;
    }

    /**
     * Encodes the error of a call to a node, which is either the server's reply or the router's report of a failure.
     */
    public static ByteBuf ofCall(String text) {
        return CALL_FAILURE.matcher(text).lookingAt() ? of(text) : RedisProtocol.RESP2.encode(out -> out.error(text));
    }

    public String text() {
        return text;
    }
}
