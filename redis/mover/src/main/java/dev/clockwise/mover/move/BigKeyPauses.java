package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.copy.Copier;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.text.Wording;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/**
 * Pauses the writes of big keys that keep changing, and copies them. A pause lasts until the switch. So it is released if
 * the other keys are not ready for the hold soon after that copy.
 */
final class BigKeyPauses {

    private static final int MOST_PAUSES = 20;
    private static final int LISTED = 5;

    /** The other keys get this time to catch up, or that of the big keys' copy if it is longer. */
    private static final Duration LEAST_CATCH_UP = Duration.ofMillis(250);

    /** That time doubles with each release, but only so often. */
    private static final int MOST_DOUBLINGS = 3;

    private final Job job;
    private final Document document;
    private final Waits waits;
    private final Copier copier;
    private final FenceBarrier seal;
    private final long begun;
    private final Runnable beforePause;
    private final List<byte[]> paused = new ArrayList<>();
    private int releases;

    /** {@code begun} is the version with which the move began. */
    BigKeyPauses(Job job, Copier copier, FenceBarrier seal, long begun, Runnable beforePause) {
        this.job = job;
        this.document = job.document();
        this.waits = job.waits();
        this.copier = copier;
        this.seal = seal;
        this.begun = begun;
        this.beforePause = beforePause;
    }

    /** Call it after a catch-up. When it returns, the remaining changes fit into a short hold. */
    void copyRestlessKeys() {
        for (int pauses = 0; !copier.restless().isEmpty(); pauses++) {
            List<BigKey> keys = slowest(copier.restless());
            if (pauses == MOST_PAUSES) {
                throw new MoveException(
                        "the big key " + keys.get(0).name() + " still changes after " + MOST_PAUSES + " pauses: "
                                + (releases > 0
                                        ? "the other keys took too long to catch up; move when clients write less"
                                        : "look for a client that writes it without a router"));
            }
            pause(keys);
            long start = waits.nanoTime();
            waits.await(copier.copyBig(keys));
            catchUpOrRelease(Collections.max(List.of(LEAST_CATCH_UP, waits.since(start))));
        }
    }

    /** Much smaller keys get a later pause, so that they do not wait for the copy of the largest. */
    private static List<BigKey> slowest(List<BigKey> keys) {
        Duration least = Collections.max(keys, Comparator.comparing(BigKey::copyTime))
                .copyTime()
                .dividedBy(4);
        return keys.stream().filter(key -> key.copyTime().compareTo(least) >= 0).toList();
    }

    private void pause(List<BigKey> keys) {
        Duration time = keys.stream().map(BigKey::copyTime).reduce(Duration.ZERO, Duration::plus);
        beforePause.run();
        job.tally()
                .note("the writes of big keys that keep changing will wait for about " + Wording.count(time.toMillis())
                        + " ms: " + Wording.list(keys.stream().map(BigKey::name).toList(), LISTED));
        job.tally().step(Step.PAUSE);
        keys.forEach(big -> paused.add(big.key()));
        publishFor(time);
        seal.awaitHeard(document.own().version(), begun);
    }

    private void catchUpOrRelease(Duration time) {
        CompletableFuture<Void> others = copier.catchUpAgain();
        if (!waits.isDoneWithin(others, time.multipliedBy(1L << Math.min(releases, MOST_DOUBLINGS)))) {
            releases++;
            release();
            job.tally().note("a pause of big keys was released, because other keys must catch up first");
        }
        waits.await(others);
    }

    /** Lets all writes go on, also those of a hold. */
    void release() {
        document.publish(document.own().thenCopying(document.own().next().orElseThrow()));
        paused.clear();
    }

    /** Extends the deadline of a pause that is about to pass. */
    void renewIfDue() {
        Revision own = document.own();
        Duration reserve = job.options().longestHold();
        if (!own.held().isEmpty()
                && waits.now().plus(reserve.dividedBy(2)).isAfter(own.deadline().orElseThrow())) {
            publishFor(reserve);
        }
    }

    private void publishFor(Duration work) {
        document.publish(document.own().thenPausing(paused, job.deadlineFor(work)));
    }
}
