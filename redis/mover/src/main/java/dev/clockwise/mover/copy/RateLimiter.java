package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Steps.done;

import dev.clockwise.inspect.client.Nodes;
import java.util.concurrent.CompletableFuture;

/** Keeps to the rates of a {@link Throttle}. All sources of a copy share one. */
final class RateLimiter {
    /** Timers are late. So much lost time may be made up. */
    private static final long CREDIT_NANOS = 10_000_000;

    private static final int BATCHES_PER_SECOND = 20;

    private final Nodes nodes;
    private final Throttle throttle;
    private long due;
    private boolean lifted;

    RateLimiter(Nodes nodes, Throttle throttle) {
        this.nodes = nodes;
        this.throttle = throttle;
        this.due = nodes.nanoTime();
    }

    /** No limit from now on. */
    void lift() {
        lifted = true;
    }

    /** So many of the wanted keys may go in one batch. */
    int allow(int keys) {
        return lifted || throttle.keysPerSecond() == 0
                ? keys
                : (int) Math.min(keys, 1 + throttle.keysPerSecond() / BATCHES_PER_SECOND);
    }

    /** The least time for so much work. */
    long nanos(long keys, long bytes) {
        return lifted ? 0 : Math.max(atRate(keys, throttle.keysPerSecond()), atRate(bytes, throttle.bytesPerSecond()));
    }

    private static long atRate(long amount, long perSecond) {
        return perSecond == 0 ? 0 : (long) (1e9 * amount / perSecond);
    }

    /** Waits until work that was done is paid for. */
    CompletableFuture<Void> after(long keys, long bytes) {
        long price = nanos(keys, bytes);
        if (price == 0) {
            return done();
        }
        long now = nodes.nanoTime();
        long wait = Math.max(due - now, -CREDIT_NANOS) + price;
        due = now + wait;
        return wait > 0 ? nodes.pause(wait) : done();
    }
}
