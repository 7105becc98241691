package dev.clockwise.router.internal.io;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import java.util.ArrayDeque;
import java.util.Iterator;
import org.jspecify.annotations.Nullable;

/**
 * Reuses the buffers in which large frames are assembled. Netty pools none above 1 MiB, and allocating and zeroing a new one
 * takes longer than relaying its content.
 *
 * <p>The pool keeps one reference to each of its most recently used buffers, so a buffer is free if that is its only one.
 * Thread-safe.
 */
public final class LargeBufferPool {

    private static final int MAX_BYTES_POOLED_BY_NETTY = 1 << 20;

    private final long maxBytes;

    /** Least recently used first. */
    private final ArrayDeque<ByteBuf> buffers = new ArrayDeque<>();

    private long bytes;

    LargeBufferPool(long maxBytes) {
        this.maxBytes = maxBytes;
    }

    /** Returns an empty buffer that the caller owns. Its capacity is at most a quarter above the requested one. */
    public ByteBuf allocate(int capacity) {
        if (capacity <= MAX_BYTES_POOLED_BY_NETTY || capacity > maxBytes / 2) {
            return ByteBufAllocator.DEFAULT.ioBuffer(capacity);
        }
        ByteBuf free = tryReuse(capacity);
        return free != null ? free : add(ByteBufAllocator.DEFAULT.ioBuffer(capacity, capacity));
    }

    private synchronized @Nullable ByteBuf tryReuse(int capacity) {
        // The most recently used buffer is the most likely to be in the CPU's cache.
        for (Iterator<ByteBuf> rest = buffers.descendingIterator(); rest.hasNext(); ) {
            ByteBuf buffer = rest.next();
            if (buffer.refCnt() == 1 && buffer.capacity() >= capacity && buffer.capacity() <= capacity + capacity / 4) {
                rest.remove();
                buffers.addLast(buffer);
                return buffer.clear().retain();
            }
        }
        return null;
    }

    private synchronized ByteBuf add(ByteBuf buffer) {
        buffers.addLast(buffer.retain());
        bytes += buffer.capacity();
        shrinkTo(maxBytes);
        return buffer;
    }

    /** Releases the pooled references. Buffers that are in use stay valid, and the pool remains usable. */
    public void clear() {
        shrinkTo(0);
    }

    private synchronized void shrinkTo(long limit) {
        while (bytes > limit) {
            ByteBuf oldest = buffers.removeFirst();
            bytes -= oldest.capacity();
            oldest.release();
        }
    }
}
