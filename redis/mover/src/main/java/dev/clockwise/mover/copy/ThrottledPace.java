package dev.clockwise.mover.copy;

import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.replication.Refill;
import java.util.concurrent.CompletableFuture;

/** Keeps a refill to a {@link Throttle}. Used in the event loop of the nodes. */
public final class ThrottledPace implements Refill.Pace {

    /** What a key costs its source and its target, about. */
    private static final int MICROS_PER_KEY = 4;

    private final RateLimiter rates;
    private final int page;

    /** One pace serves all sources. */
    public ThrottledPace(Nodes nodes, Throttle throttle) {
        this.rates = new RateLimiter(nodes, throttle);
        this.page = rates.allow(1 + BatchSizer.micros(throttle) / MICROS_PER_KEY);
    }

    @Override
    public int page() {
        return page;
    }

    @Override
    public CompletableFuture<?> after(int keys, long bytes) {
        return rates.after(keys, bytes);
    }
}
