package dev.clockwise.mover.move;

import dev.clockwise.router.internal.io.Backoff;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;

/**
 * Switches the routers to the new owners, for {@link Move} and {@link ReplicatedMove}. It starts a hold (routers queue
 * commands on the moving keys), fences the servers (so that they reject outdated routers), completes the copy, and
 * publishes the new topology. A hold that takes too long is released and retried.
 */
final class Cutover {
    static final int MAX_HOLDS = 5;

    private static final Backoff ATTEMPT_BACKOFF = Backoff.ofMillis(250, 2_000);

    /** The steps that depend on how the keys are copied. */
    interface Copy {
        /** Runs before each hold, and returns the time that {@link #complete} is expected to take. */
        Duration catchUp();

        /**
         * Completes the copy during the hold. Returns false if it released the hold instead.
         *
         * @param timeout the expected time, plus a grace period that grows with each hold
         */
        boolean complete(Revision holding, Duration timeout);

        /** Ends the hold, so that the old owners serve again. */
        void release(Revision holding);
    }

    private final MoveJob job;
    private final MoveConnections servers;
    private final FenceBarrier barrier;
    private final long startVersion;

    Cutover(MoveJob job, MoveConnections servers, FenceBarrier barrier, long startVersion) {
        this.job = job;
        this.servers = servers;
        this.barrier = barrier;
        this.startVersion = startVersion;
    }

    /**
     * Publishes the start of an attempt (rule M1 in specs/design/resharding.md). On a retry, the backoff comes after the
     * publish, because publishing ends any hold left by the previous attempt.
     */
    static Revision begin(MoveJob job, Revision copying) {
        Revision started = job.publisher().publish(copying);
        job.waiter().sleep(ATTEMPT_BACKOFF.delay(job.stats().attempts() - 1));
        return started;
    }

    /** Returns true after the cutover, or false if all {@link #MAX_HOLDS} holds were released. */
    boolean run(Copy copy) {
        MovePublisher publisher = job.publisher();
        for (int holdNumber = 1; holdNumber <= MAX_HOLDS; holdNumber++) {
            Duration expected = copy.catchUp();
            job.stats().beginStep(Step.HOLD);
            Revision holding = publisher.publish(publisher
                    .lastPublished()
                    .thenHolding(job.deadlineFor(expected))); // routers hold the moving keys (rule M5)
            job.stats().beginStep(Step.SEAL);
            if (!barrier.fenceOldRouters(holding.version(), startVersion)) { // fence outdated routers (rule M6)
                copy.release(holding);
                barrier.requireRouters(publisher.lastPublished().version());
                job.stats().reportNotice("a hold was released because a router received it late: retrying");
            } else if (copy.complete(holding, expected.plus(gracePeriod(holdNumber)))) {
                servers.announceCutover(holding.version());
                job.stats().beginStep(Step.SWITCH);
                publisher.publishCutover(); // the mover must not write to the targets after this (rule M8)
                return true;
            }
        }
        return false;
    }

    /**
     * Returns the extra time allowed for a hold: by default, 250 ms for the first hold, 500 ms for the second, and so
     * on.
     */
    private Duration gracePeriod(int holdNumber) {
        return job.options().maxHold().multipliedBy(holdNumber).dividedBy(12);
    }
}
