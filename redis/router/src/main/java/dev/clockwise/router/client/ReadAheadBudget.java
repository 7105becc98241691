package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import java.util.concurrent.TimeUnit;

/**
 * Limits the replies that one event loop's clients request beyond their {@link InFlightWindow}s. These replies delay
 * the other users of the shared connections, so the limit does not grow with the number of clients. Confined to that
 * event loop.
 */
public final class ReadAheadBudget {
    private static final int MAX_BYTES_PER_CLIENT = 4 << 20;
    private static final int LARGE_REPLY_BYTES = 256 << 10;
    private static final long LARGE_REPLY_RETENTION_NANOS = TimeUnit.MINUTES.toNanos(1);

    private final FleetLoop loop;
    private final long clientLimit;

    private long reservedBytes;
    private int largeReplyBytes;
    private long largeReplyAtNanos;

    public ReadAheadBudget(FleetLoop loop) {
        this.loop = loop;
        this.clientLimit = Math.min(MAX_BYTES_PER_CLIENT, loop.memory().backlogLimit());
    }

    /** Returns whether a client that is using {@code clientBytes} may reserve {@code bytes} more. */
    boolean hasRoom(long clientBytes, long bytes) {
        return clientBytes + bytes <= clientLimit
                && reservedBytes + bytes <= 2 * clientLimit
                && loop.memory().hasSpareCapacity();
    }

    void addReservedBytes(long delta) {
        reservedBytes += delta;
    }

    void onReply(int bytes) {
        if (bytes >= LARGE_REPLY_BYTES && bytes >= recentLargeReplyBytes()) {
            largeReplyBytes = bytes;
            largeReplyAtNanos = loop.nanoTime();
        }
    }

    /** Returns the size of the largest recent reply to any client, or 0 if no reply was large. */
    int recentLargeReplyBytes() {
        return loop.nanoTime() - largeReplyAtNanos < LARGE_REPLY_RETENTION_NANOS ? largeReplyBytes : 0;
    }
}
