package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.history.CutoverRecord;
import dev.clockwise.mover.history.OwnerLoss;
import dev.clockwise.mover.server.AsyncLoops;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import org.jspecify.annotations.Nullable;

/**
 * Polls the new owners' {@link CutoverRecord} while the originals are being deleted. Unlike a restart, a flush leaves
 * the mover's connection open. A server may answer nothing while it is flushing, so the deletion also waits for a poll
 * that is overdue. Thread-safe.
 */
final class FlushDetector {

    /** Multiplied by the number of owners, so that the total rate of polls does not grow with the fleet. */
    private static final long POLL_INTERVAL_PER_OWNER_NANOS = 2_000_000;

    /** A poll is overdue after this time plus twice the duration of the fastest poll. */
    private static final long POLL_GRACE_NANOS = 5_000_000;

    private final MoveWaiter waiter;
    private final List<AsyncNodeClient> owners;
    private final CutoverRecord cutover;
    private CompletableFuture<Void> lastPoll = AsyncLoops.done();
    private long lastPollNanos;
    private long fastestPollNanos = Long.MAX_VALUE / 4;
    private volatile @Nullable OwnerLoss loss;

    FlushDetector(MoveWaiter waiter, List<AsyncNodeClient> owners, CutoverRecord cutover) {
        this.waiter = waiter;
        this.owners = owners;
        this.cutover = cutover;
    }

    /** Checks each owner once. The future fails if an owner may have lost keys, or cannot be read. */
    synchronized CompletableFuture<Void> poll() {
        long startNanos = waiter.nanoTime();
        lastPollNanos = startNanos;
        lastPoll = AsyncLoops.concurrently(
                        owners,
                        owner -> cutover.findLoss(owner)
                                .thenAccept(found -> found.ifPresent(detected -> loss = detected)))
                .thenRun(() -> onAnswered(startNanos));
        return lastPoll;
    }

    private synchronized void onAnswered(long startNanos) {
        fastestPollNanos = Math.min(fastestPollNanos, waiter.nanoTime() - startNanos);
        failIfDetected();
    }

    /**
     * Starts a poll if one is due, and returns a future that further batches of deletes must wait for. Throws if a poll
     * has failed. Does not block. At least one {@link #poll} must have completed.
     */
    synchronized CompletableFuture<?> permitNextBatch() {
        failIfDetected();
        if (lastPoll.isCompletedExceptionally()) {
            lastPoll.join(); // rethrows the failure
        }
        pollIfDue();
        return waiter.nanoTime() - lastPollNanos > POLL_GRACE_NANOS + 2 * fastestPollNanos
                ? lastPoll
                : AsyncLoops.done();
    }

    /** Starts a poll if the last one has succeeded and the interval has passed. Does not block. */
    synchronized void pollIfDue() {
        if (lastPoll.isDone()
                && !lastPoll.isCompletedExceptionally()
                && waiter.nanoTime() - lastPollNanos >= owners.size() * POLL_INTERVAL_PER_OWNER_NANOS) {
            CompletableFuture<?> unused = poll();
        }
    }

    Optional<OwnerLoss> detectedLoss() {
        return Optional.ofNullable(loss);
    }

    private void failIfDetected() {
        OwnerLoss detected = loss;
        if (detected != null) {
            throw new MoveException(detected.describe());
        }
    }
}
