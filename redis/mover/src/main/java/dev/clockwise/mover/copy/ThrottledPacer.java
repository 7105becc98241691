package dev.clockwise.mover.copy;

import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.replication.Resync;
import java.util.concurrent.CompletableFuture;

/** Applies a {@link Throttle} to a resync. Confined to the connections' event loop. */
public final class ThrottledPacer implements Resync.Pacer {

    /** The approximate server time per key, on the source and target together. */
    private static final int MICROS_PER_KEY = 4;

    private final CopyRateLimiter rateLimiter;
    private final int pageSize;

    /** Creates a pacer that all sources share. */
    public ThrottledPacer(NodeClientFactory clientFactory, Throttle throttle) {
        this.rateLimiter = new CopyRateLimiter(clientFactory, throttle);
        this.pageSize = rateLimiter.limitBatch(1 + BatchSizer.initialBatchMicros(throttle) / MICROS_PER_KEY);
    }

    @Override
    public int pageSize() {
        return pageSize;
    }

    @Override
    public CompletableFuture<?> afterPage(int keys, long bytes) {
        return rateLimiter.acquire(keys, bytes);
    }
}
