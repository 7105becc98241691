package dev.clockwise.router.protocol;

import dev.clockwise.wire.ProtocolException;
import dev.clockwise.wire.resp.ReplyReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.UUID;
import org.jspecify.annotations.Nullable;

/**
 * Finds the true end of a script's reply. Redis 7.0 copies line ends from a script into its error, and the rest of that
 * error looks like more replies. So a PING with a secret follows each script. Behind an error, all bytes up to that secret
 * are dropped. Used for one channel.
 */
final class EndMarks {
    private static final String SECRET = UUID.randomUUID().toString().replace("-", "");

    private final ReplyReader reader;

    /** The numbers of the calls that a mark follows. */
    private final ArrayDeque<Long> marked = new ArrayDeque<>();

    private long replies;
    private boolean markIsNext;
    private boolean behindError;

    EndMarks(ReplyReader reader) {
        this.reader = reader;
    }

    /** The command to send behind the call of this number. */
    ByteBuf mark(long call) {
        marked.add(call);
        return Ask.frame("PING", SECRET + call);
    }

    /** The next reply that is no mark; null if it has not arrived yet. */
    @Nullable
    ByteBuf next(ByteBuf bytes) {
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
        // Each mark has its number. So a later mark cannot stand for one that was refused.
        byte[] mark = Ask.bytes(SECRET + replies + "\r\n");
        int found = ByteBufUtil.indexOf(Unpooled.wrappedBuffer(mark), bytes.slice());
        if (found >= 0) {
            bytes.skipBytes(found + mark.length);
            return true;
        }
        if (bytes.bytesBefore((byte) '-') >= 0) {
            // This may be BUSY, LOADING or NOPERM. A script can forge those too, so nothing behind it can be trusted.
            throw new ProtocolException("a script failed, and the PING behind it was not answered");
        }
        bytes.skipBytes(Math.max(0, bytes.readableBytes() - mark.length));
        return false;
    }
}
