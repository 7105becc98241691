package dev.clockwise.mover.cluster;

import java.util.concurrent.TimeUnit;

/** Decides when a mover gives up because its rounds move nothing. Not thread-safe. */
final class Patience {
    /** A failover takes the node timeout, 15 s by default, and four times that if the first election fails. */
    private static final long LIMIT = TimeUnit.SECONDS.toNanos(90);

    private static final long LIMIT_WHEN_STOPPED = TimeUnit.SECONDS.toNanos(15);
    private static final long QUIET = TimeUnit.SECONDS.toNanos(4);

    /** A longer round has waited for the throttle, or for a migration that the servers run. That is no lack of progress. */
    private static final long LONGEST_ROUND = TimeUnit.SECONDS.toNanos(4);

    private long last;
    private long work = -1;
    private boolean stopped;
    private long stuck;

    Patience(long nanos) {
        last = nanos;
    }

    /** A round has ended. {@code allWork} is what has moved since the start. */
    void afterRound(long nanos, long allWork, boolean isStopped) {
        stuck = allWork != work || isStopped != stopped ? 0 : stuck + Math.min(nanos - last, LONGEST_ROUND);
        last = nanos;
        work = allWork;
        stopped = isStopped;
    }

    /** Whether the operator should hear why nothing moves. */
    boolean isTried() {
        return stuck > QUIET;
    }

    boolean isOver() {
        return stuck > (stopped ? LIMIT_WHEN_STOPPED : LIMIT);
    }
}
