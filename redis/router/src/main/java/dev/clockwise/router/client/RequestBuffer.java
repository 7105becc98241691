package dev.clockwise.router.client;

import dev.clockwise.wire.Limits;
import dev.clockwise.wire.resp.Pieces;
import dev.clockwise.wire.resp.Request;
import dev.clockwise.wire.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.util.ArrayDeque;
import java.util.function.LongPredicate;
import org.jspecify.annotations.Nullable;

/** The requests of a client, read from its bytes: only small ones before it has logged in. Used in its event loop. */
public final class RequestBuffer {

    /** What a client may send that has not logged in, as in Redis: 16 KiB, and 10 arguments. */
    private static final Limits STRANGER = new Limits(16 << 10, 10, 16 << 10);

    private final boolean loginRequired;
    private final Limits limits;

    private boolean loggedIn;
    private RequestReader reader;
    private ByteBuf unread = Unpooled.EMPTY_BUFFER;
    private long requests;

    /** What came behind {@link #unread}. It is joined only when needed, so a long pipeline is never one buffer. */
    private final ArrayDeque<ByteBuf> later = new ArrayDeque<>(1);

    private long laterBytes;
    private final LongPredicate room;

    /** {@code room} is asked before so many more bytes are taken. If it refuses, it closes this. */
    RequestBuffer(boolean loginRequired, Limits limits, LongPredicate room) {
        this.room = room;
        this.loginRequired = loginRequired;
        this.limits = limits;

        this.loggedIn = !loginRequired;
        this.reader = reader();
    }

    private RequestReader reader() {
        return new RequestReader(
                loggedIn ? limits : STRANGER.withFrameBytes(Math.min(STRANGER.frameBytes(), limits.frameBytes())));
    }

    /** Bytes have arrived, which this owns. */
    void add(ByteBuf bytes) {
        ByteBuf last = later.peekLast();
        if (last == null && !unread.isReadable()) {
            unread.release();
            unread = bytes;
        } else if (last != null && last.isWritable(bytes.readableBytes())) {
            last.writeBytes(bytes);
            bytes.release();
        } else if (last == null || room.test(bytes.capacity())) {
            later.add(Pieces.roomy(bytes));
            laterBytes += later.getLast().capacity();
        } else {
            bytes.release();
        }
    }

    /** Puts whole requests back before all others, and owns them. */
    void putBack(ByteBuf frames) {
        later.addFirst(unread);
        laterBytes += unread.capacity();
        unread = frames;
        reader = reader();
    }

    /** The next request; null where it has not arrived whole. */
    @Nullable
    Request next() {
        Request request = reader.read(unread);
        while (request == null && !later.isEmpty()) {
            // A client gets memory for what it has sent, not for what it announces.
            int aim = Pieces.aim(unread, Math.min(reader.expected(), 2L * unread.readableBytes()), limits.frameBytes());
            int growth = Pieces.growth(unread, later.getFirst(), aim);
            if (growth > 0 && !room.test(growth)) {
                return null;
            }
            laterBytes -= later.getFirst().capacity();
            unread = Pieces.join(ByteBufAllocator.DEFAULT, unread, later.removeFirst(), aim);
            request = reader.read(unread);
        }
        if (request != null) {
            requests++;
        }
        if (request != null && request.frame().readableBytes() > Pieces.READ) {
            compact();
        }
        return request;
    }

    /** Frees what was read. Call it when no more requests are taken for now. */
    void compact() {
        unread = Pieces.rest(unread);
    }

    /** How much memory it holds, in bytes. */
    long bytes() {
        return Pieces.ownWeight(unread) + laterBytes + reader.heldBytes();
    }

    /** Whether bytes of a request are there that is not whole, once all that are have been read. */
    boolean isAmidRequest() {
        return reader.isAmidFrame(unread);
    }

    /** How many requests have been read. */
    public long count() {
        return requests;
    }

    /** Whether the client has logged in, or need not. */
    public boolean isLoggedIn() {
        return loggedIn;
    }

    /** The client has logged in, or forgets that it had. To be called between requests. */
    public void loggedIn(boolean now) {
        boolean before = loggedIn;
        loggedIn = now || !loginRequired;
        if (loggedIn != before) {
            reader = reader();
        }
    }

    /** Lets go of what was not read. */
    void close() {
        later.forEach(ByteBuf::release);
        later.clear();
        laterBytes = 0;
        reader = reader();
        unread.release();
        unread = Unpooled.EMPTY_BUFFER;
    }
}
