package dev.clockwise.router.internal.client;

import dev.clockwise.router.internal.io.LargeBufferPool;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.ProtocolException;
import dev.clockwise.wire.internal.resp.ReadBuffers;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.CompositeByteBuf;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.function.Consumer;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** Buffers a client's input and parses it into requests. Confined to the client's event loop. */
public final class RequestBuffer {

    /** As in Redis, requests are limited to 16 KiB and 10 arguments before authentication. */
    private static final Limits UNAUTHENTICATED_LIMITS = new Limits(16 << 10, 10, 16 << 10);

    private final boolean loginRequired;
    private final Limits limits;

    private boolean loggedIn;
    private RequestReader reader;
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;
    private long requestCount;

    /**
     * Buffers received after {@link #unread}. They are merged on demand, so a long pipeline never becomes one large
     * buffer.
     */
    private final ArrayDeque<ByteBuf> queued = new ArrayDeque<>(1);

    private long queuedBytes;
    private final LargeBufferPool pool;
    private final LongPredicate reserveMemory;

    /**
     * Creates a buffer. {@code reserveMemory} is called before the buffer grows. If it cannot reserve the memory, it
     * must close this buffer and return false.
     */
    RequestBuffer(boolean loginRequired, Limits limits, LargeBufferPool pool, LongPredicate reserveMemory) {
        this.pool = pool;
        this.reserveMemory = reserveMemory;
        this.loginRequired = loginRequired;
        this.limits = limits;

        this.loggedIn = !loginRequired;
        this.reader = newReader();
    }

    private RequestReader newReader() {
        return new RequestReader(
                loggedIn
                        ? limits
                        : UNAUTHENTICATED_LIMITS.withFrameBytes(
                                Math.min(UNAUTHENTICATED_LIMITS.frameBytes(), limits.frameBytes())));
    }

    /** Appends received data, taking ownership of the buffer. */
    void add(ByteBuf bytes) {
        ByteBuf last = queued.peekLast();
        if (last == null && !unread.isReadable()) {
            unread.release();
            unread = bytes;
        } else if (last != null && last.isWritable(bytes.readableBytes())) {
            last.writeBytes(bytes);
            bytes.release();
        } else if (last == null || reserveMemory.test(bytes.capacity())) {
            queued.add(ReadBuffers.copyIfSmall(bytes));
            queuedBytes += queued.getLast().capacity();
        } else {
            bytes.release();
        }
    }

    /** Pushes complete requests back to the front, taking ownership of the buffer. */
    void putBack(ByteBuf frames) {
        queued.addFirst(unread);
        queuedBytes += unread.capacity();
        unread = frames;
        reader = newReader();
    }

    /** Returns the next request, or null if it has not fully arrived. */
    @Nullable
    Request next() {
        Request request = reader.read(unread);
        while (request == null && !queued.isEmpty()) {
            // Grow in proportion to the bytes received, not to the length that the client declares.
            int targetCapacity = ReadBuffers.targetCapacity(
                    unread, Math.min(reader.minFrameBytes(), 2L * unread.readableBytes()), limits.frameBytes());
            int growth = ReadBuffers.allocationSize(unread, queued.getFirst(), targetCapacity);
            if (growth > 0 && !reserveMemory.test(growth)) {
                return null;
            }
            queuedBytes -= queued.getFirst().capacity();
            unread = ReadBuffers.join(pool::allocate, unread, queued.removeFirst(), targetCapacity);
            request = reader.read(unread);
        }
        if (request != null) {
            requestCount++;
        }
        if (request != null && request.frame().readableBytes() > ReadBuffers.MAX_READ_BYTES) {
            compact();
        }
        return request;
    }

    /**
     * Passes the complete requests after the first {@code offset} unread bytes to a visitor, without consuming them.
     * Returns the offset after the last one, which is valid until {@link #next} is called.
     */
    public int peek(int offset, Consumer<Request> visitor) {
        CompositeByteBuf bytes = Unpooled.compositeBuffer(Integer.MAX_VALUE).addComponent(true, unread.retainedSlice());
        queued.forEach(part -> bytes.addComponent(true, part.retainedSlice()));
        RequestReader lookahead = newReader();
        int end = offset;
        try {
            bytes.skipBytes(offset);
            for (Request request = lookahead.read(bytes); request != null; request = lookahead.read(bytes)) {
                end = bytes.readerIndex();
                visitor.accept(request);
                request.release();
            }
        } catch (ProtocolException e) {
            // The client gets this error when next() reaches the request.
        } finally {
            bytes.release();
        }
        return end;
    }

    /** Frees consumed bytes. Call this after each batch of requests. */
    void compact() {
        unread = ReadBuffers.keepUnread(unread);
    }

    boolean isEmpty() {
        return !unread.isReadable() && queued.isEmpty();
    }

    /** Returns the memory in use. */
    long bytes() {
        return ReadBuffers.exclusiveBytes(unread) + queuedBytes + reader.offsetArrayBytes();
    }

    /** Returns whether an incomplete request remains. Valid after {@link #next} has returned null. */
    boolean hasPartialRequest() {
        return reader.hasPartialFrame(unread);
    }

    /** Returns the number of requests parsed. */
    public long count() {
        return requestCount;
    }

    /** Returns whether the client has authenticated or does not need to. */
    public boolean isLoggedIn() {
        return loggedIn;
    }

    /** Sets the authentication state. Must be called between requests. */
    public void setLoggedIn(boolean authenticated) {
        boolean before = loggedIn;
        loggedIn = authenticated || !loginRequired;
        if (loggedIn != before) {
            reader = newReader();
        }
    }

    /** Releases all buffered data. */
    void close() {
        queued.forEach(ByteBuf::release);
        queued.clear();
        queuedBytes = 0;
        reader = newReader();
        unread.release();
        unread = Unpooled.EMPTY_BUFFER;
    }
}
