package dev.clockwise.mover.server;

import java.util.concurrent.CompletableFuture;

/** The bounds of how far a target's clock is ahead of a source's. */
public record ClockSkew(long minMillis, long maxMillis) {
    /** Extra tolerance for clock drift, and for Redis 6.2, which needs two commands to read an absolute expiry. */
    private static final long SLACK_MILLIS = 1_000;

    /** Measures twice and keeps the tighter result, because one reply may be delayed. */
    public static CompletableFuture<ClockSkew> between(CopyConnection source, CopyConnection target) {
        return measureOnce(source, target)
                .thenCompose(first -> measureOnce(source, target)
                        .thenApply(second -> first.toleranceMillis() < second.toleranceMillis() ? first : second));
    }

    private static CompletableFuture<ClockSkew> measureOnce(CopyConnection source, CopyConnection target) {
        return source.timeMillis()
                .thenCompose(before -> target.timeMillis()
                        .thenCompose(targetTime -> source.timeMillis()
                                .thenApply(after -> new ClockSkew(targetTime - after, targetTime - before))));
    }

    /** Returns the offset to add to an expiry. It is 0 if the clocks may be equal, so that expiries stay exact. */
    public long offsetMillis() {
        return minMillis <= 0 && maxMillis >= 0 ? 0 : maxMillis;
    }

    /** Returns the maximum difference at which two times count as equal. */
    public long toleranceMillis() {
        return SLACK_MILLIS + maxMillis - minMillis;
    }
}
