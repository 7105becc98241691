package dev.clockwise.mover.cluster;

import java.util.concurrent.TimeUnit;

/** Detects that a slot move has stopped making progress. Not thread-safe. */
final class StallDetector {
    /**
     * Time without progress after which the move fails. It allows for a failover, which takes the node timeout (15 s by
     * default), or four times as long if the first election fails.
     */
    private static final long TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(90);

    private static final long STOPPING_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(15);
    private static final long WARN_AFTER_NANOS = TimeUnit.SECONDS.toNanos(4);

    /**
     * Maximum stall time that is counted per round. A longer round was waiting for the throttle or an atomic migration.
     */
    private static final long MAX_COUNTED_ROUND_NANOS = TimeUnit.SECONDS.toNanos(4);

    private long lastRoundNanos;
    private long lastProgress = -1;
    private boolean stopped;
    private long stalledNanos;

    StallDetector(long nowNanos) {
        lastRoundNanos = nowNanos;
    }

    /** Records a finished round. {@code totalProgress} is the number of slots and keys moved since the start. */
    void afterRound(long nowNanos, long totalProgress, boolean isStopped) {
        stalledNanos = totalProgress != lastProgress || isStopped != stopped
                ? 0
                : stalledNanos + Math.min(nowNanos - lastRoundNanos, MAX_COUNTED_ROUND_NANOS);
        lastRoundNanos = nowNanos;
        lastProgress = totalProgress;
        stopped = isStopped;
    }

    /** Returns whether the stall has lasted long enough to report to the operator. */
    boolean shouldWarn() {
        return stalledNanos > WARN_AFTER_NANOS;
    }

    boolean hasTimedOut() {
        return stalledNanos > (stopped ? STOPPING_TIMEOUT_NANOS : TIMEOUT_NANOS);
    }
}
