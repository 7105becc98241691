package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.copy.Copier;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/**
 * Pauses writes to big keys that keep changing, so that they can be copied. A pause normally lasts until the cutover.
 * To keep it short, the pause is released early if copying the changes to the other keys takes too long.
 */
final class BigKeyPauses {

    private static final int MAX_PAUSES = 20;
    private static final int MAX_LISTED = 5;
    private static final Duration PROGRESS_INTERVAL = Duration.ofMillis(500);

    /** Routers end any hold after this time. */
    private static final Duration MAX_HOLD = Duration.ofSeconds(30);

    /**
     * Minimum time allowed for the other keys to catch up. If copying the big keys took longer, that time is allowed
     * instead.
     */
    private static final Duration MIN_CATCH_UP_TIME = Duration.ofMillis(250);

    /** Maximum number of times that the catch-up time doubles. It doubles after each released pause. */
    private static final int MAX_DOUBLINGS = 3;

    private final MoveJob job;
    private final MovePublisher publisher;
    private final MoveWaiter waiter;
    private final Copier copier;
    private final FenceBarrier barrier;
    private final long startVersion;
    private final Runnable beforePause;
    private final List<byte[]> paused = new ArrayList<>();

    /** The digests of the big keys that have made a hold fail. */
    private final Set<Long> keysOfFailedHolds = new HashSet<>();

    /** The keys that have made two holds fail, by digest. They are paused once before each further hold. */
    private final Map<Long, BigKey> keysToPauseBeforeHold = new LinkedHashMap<>();

    private int releases;

    BigKeyPauses(MoveJob job, Copier copier, FenceBarrier barrier, long startVersion, Runnable beforePause) {
        this.job = job;
        this.publisher = job.publisher();
        this.waiter = job.waiter();
        this.copier = copier;
        this.barrier = barrier;
        this.startVersion = startVersion;
        this.beforePause = beforePause;
        publisher.pauseLimit().setDiagnosis(this::requireEffectivePauses);
    }

    /**
     * Pauses and copies modified big keys until the remaining changes fit in a short hold. Call this after a catch-up.
     */
    void copyDirtyBigKeys(Duration roundTrip) {
        Map<Long, BigKey> toPauseOnce = new LinkedHashMap<>(keysToPauseBeforeHold);
        for (int pauses = 0; !copier.dirtyBigKeys().isEmpty() || !toPauseOnce.isEmpty(); pauses++) {
            List<BigKey> candidates =
                    copier.dirtyBigKeys().isEmpty() ? List.copyOf(toPauseOnce.values()) : copier.dirtyBigKeys();
            List<BigKey> keys = slowest(withRoundTrip(candidates, roundTrip));
            keys.forEach(big -> toPauseOnce.remove(Revision.digest(big.key())));
            if (pauses == MAX_PAUSES) {
                requireEffectivePauses();
                throw releases == 0
                        ? ineffectivePause(keys)
                        : new MoveException("the big key " + keys.get(0).label() + " still changes after " + MAX_PAUSES
                                + " pauses: the other keys took too long to catch up; move when clients write less");
            }
            boolean firstPause = publisher.pauseLimit().announce(keys);
            pause(keys);
            long start = waiter.nanoTime();
            copyPaused(keys, firstPause && job.options().maxPause().isEmpty());
            reportFullCopies(keys); // a reason can also arise during the pause
            catchUpOrRelease(Collections.max(List.of(MIN_CATCH_UP_TIME, waiter.elapsedSince(start))));
        }
    }

    /**
     * Records the big keys for which the final copy was incomplete. The next catch-up may find them clean, for example
     * if clients keep deleting and recreating them.
     */
    void recordFailedHold() {
        for (BigKey big : copier.dirtyBigKeys()) {
            long digest = Revision.digest(big.key());
            if (!keysOfFailedHolds.add(digest)) {
                keysToPauseBeforeHold.put(digest, big);
            }
        }
    }

    /** Called when the move is about to fail. If pauses did not stop the writes, more time would not help. */
    void requireEffectivePauses() {
        List<BigKey> changed = copier.changedWhilePaused();
        if (!changed.isEmpty()) {
            throw ineffectivePause(changed);
        }
    }

    private static MoveException ineffectivePause(List<BigKey> keys) {
        return new MoveException("the big key " + BigKey.names(keys) + " changed while its writes were paused, so a"
                + " script writes it without declaring it, or else a client bypasses the routers: declare it in KEYS"
                + " (sharded keys of one script need a common hash tag), or stop those clients during the move");
    }

    /** Copies paused keys. Progress may extend the limit, because the estimate does not know the network's bandwidth. */
    private void copyPaused(List<BigKey> keys, boolean mayExtendLimit) {
        long start = waiter.nanoTime();
        long lastProgress = start;
        long bytes = copier.progress().bytes();
        CompletableFuture<Void> copy = copier.copyBig(keys);
        while (mayExtendLimit && !waiter.awaitWithin(copy, PROGRESS_INTERVAL)) {
            if (copier.progress().bytes() > bytes) {
                publisher.pauseLimit().extendDefault(waiter.elapsedSince(lastProgress));
                bytes = copier.progress().bytes();
                lastProgress = waiter.nanoTime();
                if (isFarSlowerThanEstimated(keys, waiter.elapsedSince(start))) {
                    job.stats()
                            .reportNotice(
                                    "copying the big key " + BigKey.names(keys)
                                            + " is slower than estimated, and its writes keep waiting: --max-pause would limit that");
                }
            }
        }
        waiter.await(copy);
    }

    /** Allows twice the estimate, after adding the delay with which progress is noticed. */
    private static boolean isFarSlowerThanEstimated(List<BigKey> keys, Duration elapsed) {
        Duration expected = BigKey.totalCopyTime(keys).plus(PROGRESS_INTERVAL);
        return elapsed.compareTo(expected.multipliedBy(2)) > 0;
    }

    /** Announces the hashes that the hold must copy, and returns the time to allow for them. */
    Duration announceDeferredKeys(Duration roundTrip) {
        List<BigKey> keys = withRoundTrip(copier.deferredBigKeys(), roundTrip);
        long hashes = copier.deferredHashes();
        Duration time = BigKey.totalCopyTime(keys).plus(hashes > 0 ? copier.finalCopyEstimate() : Duration.ZERO);
        String remedy = hashes > 0 ? "move fewer keys at a time" : "let the mover use MONITOR";
        String notice = (hashes > 0
                        ? "about " + Formatting.count(hashes)
                                + " hashes with expiring fields change faster than they can be copied"
                        : "fields of the big key " + BigKey.names(keys) + " keep expiring")
                + ", so all moving keys must wait for about " + Formatting.count(time.toMillis()) + " ms";
        if (time.compareTo(MAX_HOLD) > 0) {
            throw new MoveException(notice + ", but routers allow " + MAX_HOLD.toSeconds()
                    + (hashes > 0 ? " s: " : " s: split the key, or ") + remedy);
        } else if (time.compareTo(job.options().maxPause().orElse(job.options().maxHold())) > 0) {
            throw new MoveException(notice + ": " + remedy + ", or accept the wait with --max-pause "
                    + (4 * time.toSeconds() + 4) + "s");
        } else if (!keys.isEmpty() || hashes > 0) {
            job.stats().reportNotice(notice);
        }
        publisher.pauseLimit().announce(keys);
        return time.multipliedBy(4); // a released hold wastes the whole copy
    }

    private static List<BigKey> withRoundTrip(List<BigKey> keys, Duration roundTrip) {
        return keys.stream().map(big -> big.withRoundTrip(roundTrip)).toList();
    }

    /**
     * Selects the keys that take longest to copy. Much faster keys are paused later, so that their writes do not wait
     * for the slowest copy.
     */
    private static List<BigKey> slowest(List<BigKey> keys) {
        Duration threshold = Collections.max(keys, Comparator.comparing(BigKey::copyTime))
                .copyTime()
                .dividedBy(4);
        return keys.stream()
                .filter(key -> key.copyTime().compareTo(threshold) >= 0)
                .toList();
    }

    private void pause(List<BigKey> keys) {
        Duration time = BigKey.totalCopyTime(keys);
        beforePause.run();
        reportFullCopies(keys);
        job.stats()
                .reportNotice("the writes of big keys that keep changing will wait for about "
                        + Formatting.count(time.toMillis()) + " ms: "
                        + BigKey.names(keys));
        job.stats().beginStep(Step.PAUSE);
        keys.forEach(big -> paused.add(big.key()));
        publishPause(time);
        barrier.awaitVersion(publisher.lastPublished().version(), startVersion);
    }

    private void reportFullCopies(List<BigKey> keys) {
        keys.stream()
                .flatMap(big -> copier.fullCopyReason(big).stream()
                        .map(reason -> "the big key " + big.label() + " must be copied in full: " + reason))
                .limit(MAX_LISTED)
                .forEach(job.stats()::reportNotice);
    }

    private void catchUpOrRelease(Duration time) {
        CompletableFuture<Void> others = copier.catchUpAgain();
        if (!waiter.awaitWithin(others, time.multipliedBy(1L << Math.min(releases, MAX_DOUBLINGS)))) {
            releases++;
            release();
            job.stats().reportNotice("a pause of big keys was released, because other keys must catch up first");
        }
        waiter.await(others);
    }

    /** Resumes all writes, and waits for the routers, which could otherwise skip to the next pause. */
    void release() {
        paused.clear();
        barrier.awaitVersion(publisher.publishRelease().version(), startVersion);
    }

    /** Extends a pause whose deadline is near. */
    void renewIfDue() {
        Revision published = publisher.lastPublished();
        Duration reserve = job.options().maxHold();
        if (!published.held().isEmpty()
                && job.deadlineFor(reserve).isAfter(published.deadline().orElseThrow())
                && waiter.now()
                        .plus(reserve.dividedBy(2))
                        .isAfter(published.deadline().orElseThrow())) {
            publishPause(reserve);
        }
    }

    private void publishPause(Duration work) {
        publisher.publish(publisher.lastPublished().thenPausing(paused, job.deadlineFor(work)));
    }
}
