package dev.clockwise.router.internal.liveness;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * Health check settings.
 *
 * @param period the PING interval, with up to 10% jitter. Null disables health checks, so that health is judged only by
 *     client commands and connection attempts.
 * @param bad the number of consecutive failures (broken connections, failed connection attempts or failed checks) after
 *     which a node is down
 * @param good the number of consecutive successful checks after which a node is up again. Without health checks, a node
 *     is up as soon as it is connected.
 */
public record Checks(@Nullable Duration period, int bad, int good) {

    /** The minimum interval between health checks. More frequent checks would add noticeable load. */
    public static final Duration SHORTEST = Duration.ofMillis(100);

    /** One check per second; a node is down after three failures and up after three successes. */
    public static final Checks DEFAULT = new Checks(Duration.ofSeconds(1), 3, 3);

    /**
     * Validates the settings.
     *
     * @throws IllegalArgumentException if the period is below {@link #SHORTEST}, or a count is not from 1 to 1000
     */
    public Checks {
        if (period != null && period.compareTo(SHORTEST) < 0) {
            throw new IllegalArgumentException("the health check period must be at least " + SHORTEST.toMillis()
                    + " ms (was " + period.toMillis() + " ms): increase it, or disable health checks");
        }
        requireInRange("bad", bad);
        requireInRange("good", good);
    }

    private static void requireInRange(String name, int number) {
        if (number < 1 || number > 1000) {
            throw new IllegalArgumentException("the health check threshold \"" + name
                    + "\" must be from 1 to 1000 (was " + number + "): the default is 3");
        }
    }
}
