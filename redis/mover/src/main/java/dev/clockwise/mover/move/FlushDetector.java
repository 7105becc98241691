package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.mover.history.CutoverRecord;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Detects that a new owner is flushed after a cutover. Unlike a restart, a flush leaves the mover's connection open.
 * Thread-safe.
 *
 * <p>A server counts as flushed if it has run a command that can discard its keys. If the fleet has one database, the
 * server must also have lost the cutover's fence, because the command may apply to another database. A lost fence alone
 * is not enough, since a cache may evict it.
 */
final class FlushDetector {

    /** Multiplied by the number of owners, so that the total rate of polls does not grow with the fleet. */
    private static final long POLL_INTERVAL_PER_OWNER_NANOS = 2_000_000;

    private final MoveWaiter waiter;
    private final List<AsyncNodeClient> owners;
    private final CutoverRecord cutover;
    private final List<Long> initialCounts;
    private volatile long lastPollNanos;
    private volatile @Nullable AsyncNodeClient flushedOwner;

    /** Records how often each owner has run such commands. Earlier flushes are not detected. */
    FlushDetector(MoveWaiter waiter, List<AsyncNodeClient> owners, CutoverRecord cutover) {
        this.waiter = waiter;
        this.lastPollNanos = waiter.nanoTime();
        this.owners = owners;
        this.cutover = cutover;
        this.initialCounts = waiter.awaitAll(owners, FlushDetector::readFlushCount);
    }

    /** Checks each owner once. The future fails if an owner has been flushed or cannot be read. */
    CompletableFuture<Void> poll() {
        return CompletableFuture.allOf(IntStream.range(0, owners.size())
                        .mapToObj(i -> poll(owners.get(i), initialCounts.get(i)))
                        .toArray(CompletableFuture<?>[]::new))
                .thenRun(this::failIfDetected);
    }

    private CompletableFuture<Void> poll(AsyncNodeClient owner, long initialCount) {
        return readFlushCount(owner)
                .thenCompose(count ->
                        count == initialCount ? CompletableFuture.completedFuture(true) : cutover.isIntact(owner))
                .thenAccept(intact -> {
                    if (!intact) {
                        flushedOwner = owner;
                    }
                });
    }

    boolean hasDetectedFlush() {
        return flushedOwner != null;
    }

    /** Throws if an earlier poll has detected a flush, and starts another poll if one is due. Does not block. */
    void checkBeforeBatch() {
        failIfDetected();
        if (waiter.nanoTime() - lastPollNanos >= owners.size() * POLL_INTERVAL_PER_OWNER_NANOS) {
            lastPollNanos = waiter.nanoTime();
            CompletableFuture<?> unused = poll();
        }
    }

    private void failIfDetected() {
        AsyncNodeClient owner = flushedOwner;
        if (owner != null) {
            throw new MoveException("node " + owner.node().quotedId() + " was flushed after the cutover");
        }
    }

    private static CompletableFuture<Long> readFlushCount(AsyncNodeClient owner) {
        return owner.info("commandstats").thenApply(CutoverRecord::flushCount);
    }
}
