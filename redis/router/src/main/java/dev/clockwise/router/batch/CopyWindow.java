package dev.clockwise.router.batch;

import java.util.concurrent.CompletableFuture;

/**
 * Applies backpressure from the targets to one source. It limits the batches that are being read or written by the size
 * of recent ones, because a batch's size is unknown until it has been read. Not thread-safe.
 */
public final class CopyWindow {

    /** The budget that all sources share. A link of 100 Mbit/s carries it well within the reply timeout. */
    private static final long TOTAL_BYTES = 8 << 20;

    private final long maxBytes;
    private final int minBatches;
    private long expectedBytes;
    private int inFlight;

    /** Creates the window of one of {@code sources} servers. It allows {@code minBatches} batches of any size. */
    public CopyWindow(int sources, int minBatches) {
        this.maxBytes = TOTAL_BYTES / sources;
        this.minBatches = minBatches;
        this.expectedBytes = maxBytes;
    }

    public boolean hasRoom() {
        return inFlight < minBatches
                || (inFlight < 2 * BatchScheduler.MAX_WINDOW && (inFlight + 1) * expectedBytes <= maxBytes);
    }

    /** Counts a batch until it completes with its size in bytes, and returns that result. */
    public CompletableFuture<Long> track(CompletableFuture<Long> batch) {
        inFlight++;
        return batch.thenApply(bytes -> {
            inFlight--;
            expectedBytes = Math.max(bytes, expectedBytes * 3 / 4);
            return bytes;
        });
    }
}
