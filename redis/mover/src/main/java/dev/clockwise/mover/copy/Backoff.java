package dev.clockwise.mover.copy;

import java.time.Duration;

/** Exponential backoff: the delay doubles with each consecutive failure, up to a maximum. */
public record Backoff(long initialMillis, long maxMillis) {

    /** Returns the delay after the given number of consecutive failures, which is at least 1. */
    public Duration delay(int failures) {
        return Duration.ofMillis(Math.min(maxMillis, initialMillis << Math.min(failures - 1, 20)));
    }
}
