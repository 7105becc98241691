package dev.clockwise.router.client;

import java.util.concurrent.TimeUnit;

/**
 * Tracks the largest value that a router's clients have recently written or read. A server buffers all replies to a
 * pipeline, and may evict keys to do so. A new client therefore reads ahead only as far as this size allows.
 * Thread-safe.
 */
public final class ValueSizeEstimate {
    /** Smaller values are not recorded. */
    static final int MIN_BYTES = 256 << 10;

    private static final long RETENTION_NANOS = TimeUnit.DAYS.toNanos(1);

    private volatile int largestBytes;
    private volatile long recordedAtNanos;

    synchronized void record(int bytes, long nowNanos) {
        if (bytes >= largestBytes(nowNanos) / 2) {
            largestBytes = Math.max(bytes, largestBytes(nowNanos));
            recordedAtNanos = nowNanos;
        }
    }

    /** Returns the size of the largest recent value, or 0 if all were small. */
    int largestBytes(long nowNanos) {
        return nowNanos - recordedAtNanos < RETENTION_NANOS ? largestBytes : 0;
    }
}
