package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;

/**
 * Limits the replies that one event loop's clients request beyond their {@link InFlightWindow}s. These replies delay
 * the other users of the shared connections, so the limit does not grow with the number of clients. Confined to that
 * event loop.
 */
public final class ReadAheadBudget {
    private static final int MAX_BYTES_PER_CLIENT = 4 << 20;

    /** The number of replies that a loop must have seen before it assumes that values are small. */
    private static final int MIN_FRAME_COUNT = 64;

    /** The factor by which replies exceed their reservations if a client suddenly reads only the largest values. */
    private static final int MAX_OVERRUN_FACTOR = 64;

    private final FleetLoop loop;
    private final ValueSizeEstimate valueSize;
    private final long clientLimit;

    private long reservedBytes;
    private long frameCount;

    public ReadAheadBudget(FleetLoop loop, ValueSizeEstimate valueSize) {
        this.loop = loop;
        this.valueSize = valueSize;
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

    /** Records the size of a reply or of a large request. */
    void onFrame(int bytes) {
        frameCount++;
        if (bytes >= ValueSizeEstimate.MIN_BYTES) {
            valueSize.record(bytes, loop.nanoTime());
        }
    }

    /** Returns the size of the largest recent value of any client, or 0 if all were small. */
    int recentPeakBytes() {
        return valueSize.recentPeakBytes(loop.nanoTime());
    }

    /**
     * Returns the smallest reservation for a read, whatever the client's own replies suggest. A server buffers all replies
     * to a pipeline, and may evict keys to do so.
     */
    int minReservationBytes(boolean newClient) {
        if (newClient) {
            return frameCount < MIN_FRAME_COUNT ? Integer.MAX_VALUE : valueSize.dailyPeakBytes(loop.nanoTime());
        }
        return recentPeakBytes() / MAX_OVERRUN_FACTOR;
    }
}
