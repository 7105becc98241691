package dev.clockwise.wire.internal.resp;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import io.netty.buffer.UnpooledHeapByteBuf;
import java.util.function.IntFunction;

/** Accumulates incrementally received bytes while limiting the buffer memory that they retain. Stateless. */
public final class ReadBuffers {

    /** The maximum size of one socket read. */
    public static final int MAX_READ_BYTES = 64 << 10;

    private static final int SMALL_BUFFER_BYTES = 2 << 10;

    private ReadBuffers() {}

    /** Allocates a buffer for a frame. A small one is on the heap, which is cheaper than the pool and is written without a copy if it is full. */
    public static ByteBuf allocate(int capacity) {
        return capacity <= SMALL_BUFFER_BYTES
                ? new UnpooledHeapByteBuf(ByteBufAllocator.DEFAULT, capacity, Integer.MAX_VALUE)
                : ByteBufAllocator.DEFAULT.ioBuffer(capacity);
    }

    /**
     * Returns the capacity to grow a buffer to, for a frame of at least {@code expectedBytes} and at most {@code maxBytes}
     * bytes.
     */
    public static int targetCapacity(ByteBuf unread, long expectedBytes, int maxBytes) {
        int size = (int) Math.min(maxBytes, Math.max(expectedBytes, unread.readableBytes() * 3L / 2));
        // The last read of a large frame may include the start of the next frame.
        return size > MAX_READ_BYTES ? size + MAX_READ_BYTES : size;
    }

    /** Returns the number of bytes that {@link #join} will request from its allocator. */
    public static int allocationSize(ByteBuf unread, ByteBuf arrived, int targetCapacity) {
        int unreadBytes = unread.readableBytes();
        int arrivedBytes = arrived.readableBytes();
        boolean fits = unreadBytes == 0 || (!unread.isReadOnly() && unread.writableBytes() >= arrivedBytes);
        return fits ? 0 : Math.max(targetCapacity, unreadBytes + arrivedBytes);
    }

    /** Returns the memory that a buffer retains. A slice retains its entire parent. */
    public static int retainedBytes(ByteBuf bytes) {
        ByteBuf parent = bytes.unwrap();
        return parent == null ? bytes.capacity() : retainedBytes(parent);
    }

    /**
     * Returns the number of bytes to count against the memory budget for a freshly read buffer. While the buffer is
     * shared with the event loop, only its unread bytes count.
     */
    public static int exclusiveBytes(ByteBuf unread) {
        return unread.capacity() == MAX_READ_BYTES && unread.refCnt() > 1 ? unread.readableBytes() : unread.capacity();
    }

    /**
     * Copies up to 2 KiB of content into a small buffer, so that it does not keep a large read buffer allocated. Larger
     * content is returned unchanged. Takes ownership of the argument.
     */
    public static ByteBuf copyIfSmall(ByteBuf bytes) {
        if (bytes.readableBytes() > SMALL_BUFFER_BYTES || bytes.capacity() <= SMALL_BUFFER_BYTES) {
            return bytes;
        }
        ByteBuf copy = ByteBufAllocator.DEFAULT.ioBuffer(SMALL_BUFFER_BYTES).writeBytes(bytes);
        bytes.release();
        return copy;
    }

    /**
     * Prepares bytes for long retention by copying them if they fill less than half of their buffer. Takes ownership of
     * the argument.
     */
    public static ByteBuf compact(ByteBuf bytes) {
        return compact(bytes, Long.MAX_VALUE);
    }

    /** Like {@link #compact(ByteBuf)}, but also copies if more than {@code maxUnusedBytes} of the buffer are unused. */
    public static ByteBuf compact(ByteBuf bytes, long maxUnusedBytes) {
        int length = bytes.readableBytes();
        int retained = retainedBytes(bytes);
        if (retained / 2 <= length && retained - length <= maxUnusedBytes) {
            return bytes;
        }
        ByteBuf copy = ByteBufAllocator.DEFAULT.ioBuffer(length).writeBytes(bytes);
        bytes.release();
        return copy;
    }

    /**
     * Appends newly arrived bytes to the unread bytes. Takes ownership of both buffers and returns one that the caller
     * owns. Existing slices of {@code unread} are unaffected.
     *
     * @param allocator returns an empty buffer with at least the given capacity
     * @param targetCapacity the capacity of a new buffer, if one is needed
     */
    public static ByteBuf join(IntFunction<ByteBuf> allocator, ByteBuf unread, ByteBuf arrived, int targetCapacity) {
        int unreadBytes = unread.readableBytes();
        if (unreadBytes == 0) {
            unread.release();
            return arrived;
        }
        int newCapacity = allocationSize(unread, arrived, targetCapacity);
        ByteBuf joined = unread;
        if (newCapacity > 0) {
            joined = allocator.apply(newCapacity);
            joined.writeBytes(unread);
            unread.release();
        }
        joined.writeBytes(arrived);
        arrived.release();
        return joined;
    }

    /**
     * Returns the unread bytes in a buffer that the caller owns. A fully consumed buffer is released, so that idle
     * connections retain no memory.
     */
    public static ByteBuf keepUnread(ByteBuf unread) {
        if (unread.isReadable()) {
            // Do not let a few bytes retain a whole read buffer.
            return unread.readerIndex() > MAX_READ_BYTES || unread.capacity() == MAX_READ_BYTES
                    ? compact(unread)
                    : unread;
        }
        unread.release();
        return Unpooled.EMPTY_BUFFER;
    }
}
