package dev.clockwise.mover.throttle;

import java.time.Duration;

/**
 * Limits the load that a move puts on the servers. The rates apply to the initial copy and to deletes, but not to
 * recopying modified keys, because the move must keep up with client writes.
 *
 * @param delay the approximate time for which one batch may block a server
 * @param keysPerSecond the key rate, or 0 for no limit
 * @param bytesPerSecond the byte rate, or 0 for no limit
 */
public record Throttle(Duration delay, long keysPerSecond, long bytesPerSecond) {
    /** A delay of 0.25 ms, and no other limit. */
    public static final Throttle DEFAULT = new Throttle(Duration.ofNanos(250_000), 0, 0);

    public Throttle {
        if (delay.isNegative() || delay.isZero() || keysPerSecond < 0 || bytesPerSecond < 0) {
            throw new IllegalArgumentException("a throttle needs a delay above 0 and rates of at least 0, not " + delay
                    + ", " + keysPerSecond + " and " + bytesPerSecond);
        }
    }
}
