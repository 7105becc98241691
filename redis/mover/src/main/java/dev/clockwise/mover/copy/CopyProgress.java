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
        long evicted) {}
