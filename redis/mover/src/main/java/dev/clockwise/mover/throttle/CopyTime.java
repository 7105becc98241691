package dev.clockwise.mover.throttle;

import java.time.Duration;

/** Estimates how long a copy takes. */
public final class CopyTime {
    private static final long NANOS_PER_KEY = 15_000;
    private static final long NANOS_PER_BYTE = 8;

    private CopyTime() {}

    /** Estimates the time for an unthrottled copy of small keys on a fast network. */
    public static Duration estimate(long keys, long bytes) {
        return Duration.ofNanos(keys * NANOS_PER_KEY + bytes * NANOS_PER_BYTE);
    }
}
