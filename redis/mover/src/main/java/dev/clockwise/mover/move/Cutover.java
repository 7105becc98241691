package dev.clockwise.mover.move;

import dev.clockwise.router.node.Backoff;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;

/**
 * Switches the routers to the new owners, for {@link Move} and {@link ReplicatedMove}: holds the commands on the moving keys,
 * fences the servers, completes the copy and publishes the new topology. A hold that takes too long is released and retried.
 */
final class Cutover {
    static final int MAX_HOLDS = 5;

    private static final Backoff ATTEMPT_BACKOFF = Backoff.ofMillis(250, 2_000);

    /** The steps that depend on how the keys are copied. */
    interface Copy {
        /** Runs before each hold, and returns the time that {@link #complete} is expected to take. */
        Duration catchUp();

        /**
         * Completes the copy while all routers hold. Returns false if it has released the hold instead.
         *
         * @param timeout the expected time, plus a grace period that grows with each hold
         */
        boolean complete(Revision holding, Duration timeout);

        /** Ends the hold, so that the old owners serve again. */
        void release(Revision holding);
    }

    private final Job job;
    private final Servers servers;
    private final FenceBarrier barrier;
    private final long startVersion;

    Cutover(Job job, Servers servers, FenceBarrier barrier, long startVersion) {
        this.job = job;
        this.servers = servers;
        this.barrier = barrier;
        this.startVersion = startVersion;
    }

    /** M1: publishes the start of an attempt. A retry backs off afterwards, because the publish ends the previous hold. */
    static Revision begin(Job job, Revision copying) {
        Revision begun = job.document().publish(copying);
        job.waits().pause(ATTEMPT_BACKOFF.delay(job.tally().attempts() - 1));
        return begun;
    }

    /** Returns true after the switch, or false if all {@link #MAX_HOLDS} holds were released. */
    boolean run(Copy copy) {
        Document document = job.document();
        for (int hold = 1; hold <= MAX_HOLDS; hold++) {
            Duration expected = copy.catchUp();
            job.tally().step(Step.HOLD);
            Revision holding = document.publish(document.own().thenHolding(job.deadlineFor(expected))); // M5
            job.tally().step(Step.SEAL);
            if (!barrier.againstRouters(holding.version(), startVersion)) { // M6
                copy.release(holding);
                barrier.requireRouters(document.own().version());
                job.tally().note("a hold was given up, because a router heard of it late: it is tried again");
            } else if (copy.complete(holding, expected.plus(gracePeriod(hold)))) {
                servers.announceSwitch(holding.version());
                job.tally().step(Step.SWITCH);
                document.publishSwitch(); // M8. Nothing may be written to the targets from here on.
                return true;
            }
        }
        return false;
    }

    /** Returns a quarter of a second by default, and more with each hold. */
    private Duration gracePeriod(int hold) {
        return job.options().longestHold().multipliedBy(hold).dividedBy(12);
    }
}
