package dev.clockwise.mover.traffic;

import java.time.Duration;
import org.jspecify.annotations.Nullable;

/**
 * How much of a server's traffic a live sample has seen.
 *
 * @param duration the length of the sample, including its gaps
 * @param monitored the time during which MONITOR ran
 * @param bursts how often MONITOR was started
 * @param cutShortReason why MONITOR was first stopped or not started, or null if the sample has no gap
 */
public record Coverage(
        Duration duration,
        Duration monitored,
        int bursts,
        @Nullable String cutShortReason) {

    public boolean isCutShort() {
        return cutShortReason != null;
    }
}
