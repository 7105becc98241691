package dev.clockwise.router.hot;

import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.LongAdder;

/** What a near cache has done. Thread-safe. */
public final class NearCacheMeter {

    final LongAdder hits = new LongAdder();
    final LongAdder fills = new LongAdder();
    final LongAdder invalidations = new LongAdder();
    final LongAdder resets = new LongAdder();
    final AtomicLong bytes = new AtomicLong();

    /** So many reads it has answered. */
    public long hits() {
        return hits.sum();
    }

    /** So many reads it has sent to nodes. */
    public long fills() {
        return fills.sum();
    }

    /** So often a node has reported that a cached key has changed. */
    public long invalidations() {
        return invalidations.sum();
    }

    /** So often a tracking connection was lost, or was silent for half a lease. */
    public long resets() {
        return resets.sum();
    }

    /** The memory of its answers. */
    public long bytes() {
        return bytes.get();
    }
}
