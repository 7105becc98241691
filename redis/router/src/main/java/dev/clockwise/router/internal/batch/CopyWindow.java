package dev.clockwise.router.internal.batch;

import java.util.concurrent.CompletableFuture;
import java.util.function.LongSupplier;

/**
 * Applies backpressure from the targets to one source, by limiting the batches that are being read or written. The limit
 * grows while batches complete in time, so that a slow link causes no timeouts. Memory is limited by the size of recent
 * batches, because a batch's size is unknown until it has been read. Not thread-safe.
 */
public final class CopyWindow {

    /** The memory that all sources share. */
    private static final long TOTAL_BYTES = 8 << 20;

    /** Longer than two round trips on most networks, and far shorter than the reply timeout. */
    private static final long LATE_NANOS = 500_000_000;

    private final LongSupplier clock;
    private final long maxBytes;
    private final int minBatches;
    private long expectedBytes;
    private int limit;
    private int inFlight;
    private boolean congested;

    /** Creates the window of one of {@code sources} servers. It allows {@code minBatches} batches of any size. */
    public CopyWindow(LongSupplier nanoClock, int sources, int minBatches) {
        this.clock = nanoClock;
        this.maxBytes = TOTAL_BYTES / sources;
        this.minBatches = minBatches;
    }

    public boolean hasRoom() {
        return inFlight < minBatches || (inFlight < limit && (inFlight + 1) * expectedBytes <= maxBytes);
    }

    /** Returns whether the last completed batch was late. */
    public boolean isCongested() {
        return congested;
    }

    /** Counts a batch until it completes with its size in bytes, and returns that result. */
    public CompletableFuture<Long> track(CompletableFuture<Long> batch) {
        long startNanos = clock.getAsLong();
        inFlight++;
        return batch.thenApply(bytes -> {
            congested = clock.getAsLong() - startNanos > LATE_NANOS;
            limit = congested ? limit / 2 : Math.min(limit + 1, limitJustifiedByUse());
            inFlight--;
            expectedBytes = Math.max(bytes, expectedBytes * 3 / 4);
            return bytes;
        });
    }

    /**
     * Returns twice the window that the source is using, counting its next batch. A higher limit is untested, and the
     * next batches may be much larger.
     */
    private int limitJustifiedByUse() {
        int used = Math.min(inFlight + 1, BatchScheduler.MAX_WINDOW);
        return 2 * used;
    }
}
