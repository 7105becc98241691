package dev.clockwise.mover.copy;

import java.time.Duration;

/**
 * The progress of a copy.
 *
 * @param keys the number of distinct keys copied
 * @param bytes the bytes sent, including repeated copies
 * @param expectedKeys the estimated number of moving keys
 * @param waiting the number of dirty or big keys that still need to be copied
 * @param minRemaining an optimistic estimate of the remaining time
 * @param maxRemaining the estimate if many keys must be copied again
 * @param evicted the number of keys that the targets have evicted, which is allowed only for caches
 */
public record CopyProgress(
        long keys,
        long bytes,
        long expectedKeys,
        long waiting,
        Duration minRemaining,
        Duration maxRemaining,
        long evicted) {
    private static final long NANOS_PER_KEY = 15_000;
    private static final long NANOS_PER_BYTE = 8;

    /** Estimates the time for an unthrottled copy of small keys on a fast network. */
    public static Duration estimate(long keys, long bytes) {
        return Duration.ofNanos(keys * NANOS_PER_KEY + bytes * NANOS_PER_BYTE);
    }
}
