package dev.clockwise.mover.throttle;

import static dev.clockwise.mover.server.AsyncLoops.done;

import dev.clockwise.inspect.client.NodeClientFactory;
import java.util.concurrent.CompletableFuture;

/** Enforces the key and byte rates of a {@link Throttle}. All sources of a copy share one limiter. */
public final class CopyRateLimiter {
    /** Maximum credit for time that was lost because timers fired late. */
    private static final long MAX_CATCH_UP_NANOS = 10_000_000;

    private static final int BATCHES_PER_SECOND = 20;

    private final NodeClientFactory clientFactory;
    private final Throttle throttle;
    private long nextFreeNanos;
    private boolean disabled;

    public CopyRateLimiter(NodeClientFactory clientFactory, Throttle throttle) {
        this.clientFactory = clientFactory;
        this.throttle = throttle;
        this.nextFreeNanos = clientFactory.nanoTime();
    }

    public void disable() {
        disabled = true;
    }

    /** Returns how many of the requested keys may be sent in one batch. */
    public int limitBatch(int keys) {
        return disabled || throttle.keysPerSecond() == 0
                ? keys
                : (int) Math.min(keys, 1 + throttle.keysPerSecond() / BATCHES_PER_SECOND);
    }

    /** Returns the minimum time that the given work takes at the configured rates. */
    public long minNanosFor(long keys, long bytes) {
        return disabled
                ? 0
                : Math.max(nanosAtRate(keys, throttle.keysPerSecond()), nanosAtRate(bytes, throttle.bytesPerSecond()));
    }

    private static long nanosAtRate(long amount, long perSecond) {
        return perSecond == 0 ? 0 : (long) (1e9 * amount / perSecond);
    }

    /** Counts completed work against the rates, and returns a future that completes when the next batch may start. */
    public CompletableFuture<Void> acquire(long keys, long bytes) {
        long costNanos = minNanosFor(keys, bytes);
        if (costNanos == 0) {
            return done();
        }
        long now = clientFactory.nanoTime();
        long waitNanos = Math.max(nextFreeNanos - now, -MAX_CATCH_UP_NANOS) + costNanos;
        nextFreeNanos = now + waitNanos;
        return waitNanos > 0 ? clientFactory.delay(waitNanos) : done();
    }
}
