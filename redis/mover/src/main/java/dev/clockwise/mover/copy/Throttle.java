package dev.clockwise.mover.copy;

import java.time.Duration;

/**
 * How much a move may disturb the servers. The two rates limit the first copy and the deletes. They do not limit the
 * copies of changed keys: a move must keep up with the clients.
 *
 * @param delay about so long a client may wait behind a batch of the mover
 * @param keysPerSecond 0 for no limit
 * @param bytesPerSecond 0 for no limit
 */
public record Throttle(Duration delay, long keysPerSecond, long bytesPerSecond) {
    /** A delay of 0.25 ms, and no other limit. */
    public static final Throttle DEFAULT = new Throttle(Duration.ofNanos(250_000), 0, 0);

    /** Checks the limits. */
    public Throttle {
        if (delay.isNegative() || delay.isZero() || keysPerSecond < 0 || bytesPerSecond < 0) {
            throw new IllegalArgumentException("a throttle needs a delay above 0 and rates of at least 0, not " + delay
                    + ", " + keysPerSecond + " and " + bytesPerSecond);
        }
    }
}
