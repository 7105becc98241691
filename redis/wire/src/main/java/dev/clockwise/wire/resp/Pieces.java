package dev.clockwise.wire.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;

/**
 * Joins bytes that arrive a piece at a time. Stateless.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Pieces {

    /** One read from a socket has so many bytes at most. */
    public static final int READ = 64 << 10;

    private static final int FEW = 2 << 10;

    private Pieces() {}

    /** How far a buffer should grow for a frame that has at least {@code expected} bytes and at most {@code limit}. */
    public static int aim(ByteBuf unread, long expected, int limit) {
        int size = (int) Math.min(limit, Math.max(expected, unread.readableBytes() * 3L / 2));
        // The last read of a large frame may bring the beginning of the next.
        return size > READ ? size + READ : size;
    }

    /** How many bytes {@link #join} will allocate. */
    public static int growth(ByteBuf unread, ByteBuf arrived, int aim) {
        int left = unread.readableBytes();
        int more = arrived.readableBytes();
        boolean fits = left == 0 || (!unread.isReadOnly() && unread.writableBytes() >= more);
        return fits ? 0 : Math.max(aim, left + more);
    }

    /** How many bytes a buffer keeps in memory. A slice keeps all of the buffer that it was cut from. */
    public static int weight(ByteBuf bytes) {
        ByteBuf whole = bytes.unwrap();
        return whole == null ? bytes.capacity() : weight(whole);
    }

    /** The same for bytes that were just read. While the event loop shares the buffer, only they count. */
    public static int ownWeight(ByteBuf unread) {
        return unread.capacity() == READ && unread.refCnt() > 1 ? unread.readableBytes() : unread.capacity();
    }

    /** A few bytes in a small buffer with room for more, so that they do not keep a read buffer. Owns what it is given. */
    public static ByteBuf roomy(ByteBuf bytes) {
        if (bytes.readableBytes() > FEW || bytes.capacity() <= FEW) {
            return bytes;
        }
        ByteBuf copy = ByteBufAllocator.DEFAULT.ioBuffer(FEW).writeBytes(bytes);
        bytes.release();
        return copy;
    }

    /** The same bytes, fit for waiting: a copy if they fill less than half of their buffer. Owns what it is given. */
    public static ByteBuf tight(ByteBuf bytes) {
        return tight(bytes, Long.MAX_VALUE);
    }

    /** The same, but also a copy if more than {@code spare} bytes of their buffer are unused. */
    public static ByteBuf tight(ByteBuf bytes, long spare) {
        int length = bytes.readableBytes();
        int weight = weight(bytes);
        if (weight / 2 <= length && weight - length <= spare) {
            return bytes;
        }
        ByteBuf copy = ByteBufAllocator.DEFAULT.ioBuffer(length).writeBytes(bytes);
        bytes.release();
        return copy;
    }

    /**
     * What was not read, and what has arrived, as one buffer that the caller owns, as it owned both. Slices
     * that were taken of the first stay as they are.
     *
     * @param aim the size of a new buffer, if one is needed
     */
    public static ByteBuf join(ByteBufAllocator allocator, ByteBuf unread, ByteBuf arrived, int aim) {
        int left = unread.readableBytes();
        if (left == 0) {
            unread.release();
            return arrived;
        }
        int growth = growth(unread, arrived, aim);
        ByteBuf joined = unread;
        if (growth > 0) {
            joined = allocator.ioBuffer(growth);
            joined.writeBytes(unread);
            unread.release();
        }
        joined.writeBytes(arrived);
        arrived.release();
        return joined;
    }

    /** What was not read, which the caller owns; lets go of a buffer that was read whole, as idle connections have many. */
    public static ByteBuf rest(ByteBuf unread) {
        if (unread.isReadable()) {
            // A few bytes must not keep a whole read buffer.
            return unread.readerIndex() > READ || unread.capacity() == READ ? tight(unread) : unread;
        }
        unread.release();
        return Unpooled.EMPTY_BUFFER;
    }
}
