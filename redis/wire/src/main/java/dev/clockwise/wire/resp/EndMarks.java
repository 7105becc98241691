package dev.clockwise.wire.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayDeque;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the true end of a script's reply. Redis 7.0 copies line ends from a script into its error, and the rest of that
 * error looks like more replies. So a mark with a secret follows each script. Behind an error, all bytes up to that secret
 * are dropped. Used for one channel.
 *
 * <p>The mark is an unknown command, whose name Redis repeats in its error. PING would not do: a node can refuse it with
 * BUSY, LOADING or NOPERM, and a script can forge those.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class EndMarks {
    private static final String SECRET = UUID.randomUUID().toString().replace("-", "");

    private final ReplyReader reader;

    /** The numbers of the calls that a mark follows. */
    private final ArrayDeque<Long> marked = new ArrayDeque<>();

    private long replies;
    private boolean markIsNext;
    private boolean behindError;

    /** Marks for the replies of this reader. */
    public EndMarks(ReplyReader reader) {
        this.reader = reader;
    }

    /** The command to send behind the call of this number. */
    public ByteBuf mark(long call) {
        marked.add(call);
        return RequestReader.request(ByteBufAllocator.DEFAULT, name(call)).frame();
    }

    private static byte[] name(long call) {
        return ("clockwise-end-" + call + "-" + SECRET).getBytes(StandardCharsets.US_ASCII);
    }

    /** The next reply that is no mark; null if it has not arrived yet. */
    public @Nullable ByteBuf next(ByteBuf bytes) {
        if (markIsNext && !(behindError ? dropUpToMark(bytes) : dropReply(bytes))) {
            return null;
        }
        markIsNext = false;
        ByteBuf reply = reader.read(bytes);
        if (reply != null && !reader.isPush()) {
            replies++;
            if (!marked.isEmpty() && marked.getFirst() == replies) {
                marked.removeFirst();
                markIsNext = true;
                behindError = reader.type() == '-';
            }
        }
        return reply;
    }

    private boolean dropReply(ByteBuf bytes) {
        ByteBuf reply = reader.read(bytes);
        if (reply != null) {
            reply.release();
        }
        return reply != null;
    }

    private boolean dropUpToMark(ByteBuf bytes) {
        byte[] mark = name(replies);
        int found = ByteBufUtil.indexOf(Unpooled.wrappedBuffer(mark), bytes.slice());
        if (found < 0) {
            bytes.skipBytes(Math.max(0, bytes.readableBytes() - mark.length));
            return false;
        }
        int lineEnd = bytes.skipBytes(found).bytesBefore((byte) '\n');
        bytes.skipBytes(lineEnd + 1);
        return lineEnd >= 0;
    }
}
