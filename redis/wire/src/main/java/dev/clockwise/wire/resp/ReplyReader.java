package dev.clockwise.wire.resp;

import dev.clockwise.wire.Limits;
import dev.clockwise.wire.ProtocolException;
import io.netty.buffer.ByteBuf;
import io.netty.util.ByteProcessor;
import org.jspecify.annotations.Nullable;

/**
 * Finds where replies end, in RESP 2 or 3, without reading the values that they hold.
 *
 * <p>A frame is one reply, or one push message, with the attributes before it. Many clients share a connection, so the
 * reader takes any depth, any length of a line and any text of a number. Only the bytes of a frame are limited. Streamed
 * types are refused: Redis sends none.
 *
 * <p>Bytes may arrive in any pieces: frames and errors are the same. The bytes of blobs are not looked at, and memory is
 * constant. After a breach of the protocol the reader only repeats it. Not thread-safe.
 *
 * @see <a href="https://redis.io/docs/latest/develop/reference/protocol-spec/">RESP 2 and 3</a>
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class ReplyReader {

    /*
     * One counter finds the end: how many values the frame still lacks. Each value takes one away. An aggregate adds
     * its elements. An attribute adds its keys and values, but is no value itself.
     *
     *               |1   +ttl   :3600   *2   $1 a   :1
     *    lacking  1    3      2       1    2      1    0
     */

    private static final int NONE = -1;
    private static final int FEW = 4;
    private static final int OK_CR = '+' | 'O' << 8 | 'K' << 16 | '\r' << 24;
    private static final int LONGER_THAN_A_LENGTH = 32;

    private final int frameBytes;
    private long lacking = 1;

    /** How many bytes of the frame have been understood. */
    private int at;

    /** How many bytes behind {@link #at} were searched for the end of the line. */
    private int searched;

    /** The length of the blob that begins at {@link #at}; {@link #NONE} where a line comes first. */
    private int blob = NONE;

    /** Whether the outermost value has begun. Only attributes come before it. */
    private boolean begun;

    private byte type;
    private @Nullable ProtocolException failure;

    /** A reader at the beginning of a reply. */
    public ReplyReader(Limits limits) {
        this.frameBytes = limits.frameBytes();
    }

    /**
     * The next frame, taken from what has arrived. The caller owns it; null where it has not arrived
     * whole.
     *
     * @throws ProtocolException if what arrived is no reply, or over a limit
     */
    public @Nullable ByteBuf read(ByteBuf in) {
        int length = at == 0 && searched == 0 && blob == NONE && lacking == 1 && !begun && failure == null
                ? usualLength(in)
                : NONE;
        length = length < 0 ? length(in) : length;
        return length < 0 ? null : Frames.take(in, length);
    }

    /** A short cut for OK and for a whole, short blob. Negative for anything else. */
    private int usualLength(ByteBuf in) {
        int start = in.readerIndex();
        int available = Math.min(in.writerIndex() - start, frameBytes);
        if (available >= 5 && in.getIntLE(start) == OK_CR && in.getByte(start + 4) == '\n') {
            type = '+';
            return 5;
        }
        int line = available < Long.BYTES ? -1 : Frames.shortLine(in.getLongLE(start), '$');
        int end = (line & 7) + (line >> 3) + 2;
        if (line < 0 || end > available || in.getShortLE(start + end - 2) != LineScan.CR_LF) {
            return NONE;
        }
        type = '$';
        return end;
    }

    /** How many bytes the next frame has, which the caller takes; negative where it has not arrived whole. */
    int length(ByteBuf in) {
        if (failure != null) {
            throw failure;
        }
        try {
            while (blob == NONE ? readLine(in) : readBlob(in)) {
                if (lacking == 0) {
                    int length = at;
                    at = 0;
                    lacking = 1;
                    begun = false;
                    return length;
                }
            }
            return NONE;
        } catch (ProtocolException breach) {
            failure = breach;
            throw breach;
        }
    }

    /** The type of the frame that was read last, behind its attributes: the byte that begins it, such as {@code +}. */
    public byte type() {
        return type;
    }

    /** Whether the frame that was read last is out of band, and no reply. */
    public boolean isPush() {
        return type == '>';
    }

    /** Whether bytes of a frame have arrived that is not whole. */
    public boolean isAmidFrame(ByteBuf in) {
        return at > 0 || in.isReadable();
    }

    /** The frame that has begun has at least so many bytes. */
    public long expected() {
        return (long) at + (blob == NONE ? searched : blob + 2);
    }

    /**
     * Drops most of what has arrived of a frame that is not whole. {@link #read} still finds the end of that frame, but
     * returns only its tail.
     */
    public void skip(ByteBuf in) {
        in.skipBytes(at);
        at = 0;
        if (blob != NONE) {
            int dropped = Math.min(blob, in.readableBytes());
            in.skipBytes(dropped);
            blob -= dropped;
        } else if (searched > LONGER_THAN_A_LENGTH) {
            // A long line keeps its type and its end.
            byte first = in.getByte(in.readerIndex());
            in.skipBytes(searched - LONGER_THAN_A_LENGTH);
            in.setByte(in.readerIndex(), first);
            searched = LONGER_THAN_A_LENGTH;
        }
    }

    /** Reads a line; false where it has not arrived whole. */
    private boolean readLine(ByteBuf in) {
        int start = in.readerIndex();
        if (lacking > FEW && searched == 0) {
            passShortBlobs(in, start);
        }
        int from = start + at;
        if (from == in.writerIndex()) {
            return false;
        }
        byte first = in.getByte(from);
        if ("+-:,(#_$!=*~%|>".indexOf(first) < 0) {
            throw new ProtocolException("a reply must not begin with " + LineScan.shown(first));
        }
        boolean outermost = !begun && lacking == 1 && first != '|';
        require(first != '>' || outermost, "a push message must not lie in another value");
        int end = lineEnd(in, from);
        if (end < 0) {
            return false;
        }
        at = end + 2 - start;
        if (outermost) {
            begun = true;
            type = first;
        }
        switch (first) {
            case '$', '!', '=' -> beginBlob(first, LineScan.length(in, from + 1, end, "bulk length"));
            case '*', '~', '>', '%', '|' ->
                beginAggregate(first, LineScan.length(in, from + 1, end, "multibulk length"));
            default -> lacking--;
        }
        return true;
    }

    /**
     * A short cut through long lists, with one read for each blob of 1 to 999 bytes. A read has the CR LF behind one value
     * and the length of the next. All else is left to the usual way, also the last value.
     */
    private void passShortBlobs(ByteBuf in, int start) {
        int limit = Math.min(in.writerIndex() - start, frameBytes) - Long.BYTES;
        long head = at <= limit ? in.getLongLE(start + at) : 0;
        while (lacking > 1 && (byte) head == '$' && (byte) (head >> 8) != '0') {
            int length = 0;
            int digits = 0;
            for (head >>>= 8; digits < 3 && (byte) head >= '0' && (byte) head <= '9'; head >>>= 8) {
                length = 10 * length + (byte) head - '0';
                digits++;
            }
            int bytes = 1 + digits + 2 + length;
            if (digits == 0 || (short) head != LineScan.CR_LF || bytes > limit - at) {
                return;
            }
            head = in.getLongLE(start + at + bytes);
            if ((short) head != LineScan.CR_LF) {
                return;
            }
            head >>>= 16;
            at += bytes + 2;
            lacking--;
        }
    }

    /** The index of the next CR LF; negative until it arrives. An error of Redis may hold a CR or an LF alone. */
    private int lineEnd(ByteBuf in, int from) {
        int room = frameBytes - at;
        int available = Math.min(in.writerIndex() - from, room);
        while (searched < available) {
            int feed = in.forEachByte(from + searched, available - searched, ByteProcessor.FIND_LF);
            if (feed >= 0 && in.getByte(feed - 1) == '\r') {
                searched = 0;
                return feed - 1;
            }
            searched = feed < 0 ? available : feed + 1 - from;
        }
        if (available == room) {
            throw LineScan.frameTooLong(frameBytes);
        }
        return NONE;
    }

    private void beginBlob(byte first, long length) {
        if (length == -1 && first == '$') {
            lacking--;
            return;
        }
        require(length >= 0, "invalid bulk length");
        if (length > frameBytes - at - 2L) {
            throw LineScan.frameTooLong(frameBytes);
        }
        blob = (int) length;
    }

    /** Goes behind a blob; false where it has not arrived whole. */
    private boolean readBlob(ByteBuf in) {
        int start = in.readerIndex() + at;
        if (in.writerIndex() - start < blob + 2) {
            return false;
        }
        int end = start + blob;
        if (in.getByte(end) != '\r' || in.getByte(end + 1) != '\n') {
            throw new ProtocolException("expected CR LF behind a blob of " + blob + " bytes");
        }
        at += blob + 2;
        blob = NONE;
        lacking--;
        return true;
    }

    private void beginAggregate(byte first, long count) {
        require(count >= 0 || (count == -1 && first == '*'), "invalid multibulk length");
        require(count > 0 || first != '>', "a push message must have at least one value");
        if (count > frameBytes - at) {
            throw LineScan.frameTooLong(frameBytes);
        }
        lacking += switch (first) {
            case '|' -> 2 * count;
            case '%' -> 2 * count - 1;
            default -> Math.max(0, count) - 1;
        };
    }

    private static void require(boolean holds, String message) {
        if (!holds) {
            throw new ProtocolException(message);
        }
    }
}
