package dev.clockwise.mover.copy;

import java.time.Duration;

/**
 * How far a copy has come.
 *
 * @param keys keys that were copied, each counted once
 * @param bytes bytes that were sent, also for second copies
 * @param expectedKeys about so many keys move
 * @param waiting keys that have changed or are big, and wait for a copy
 * @param soonest the time left if all goes well
 * @param latest the time left if many keys must be copied again
 * @param evicted keys that the receiving servers have evicted meanwhile; only caches may do so
 */
public record Copied(
        long keys, long bytes, long expectedKeys, long waiting, Duration soonest, Duration latest, long evicted) {
    private static final long NANOS_PER_KEY = 15_000;
    private static final long NANOS_PER_BYTE = 8;

    /** A rough time for a move of small keys on a fast network, without a throttle. */
    public static Duration estimate(long keys, long bytes) {
        return Duration.ofNanos(keys * NANOS_PER_KEY + bytes * NANOS_PER_BYTE);
    }
}
