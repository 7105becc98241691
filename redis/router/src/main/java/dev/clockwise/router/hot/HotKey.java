package dev.clockwise.router.hot;

import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicLong;
import org.jspecify.annotations.Nullable;

/** A key of the near cache. All event loops read it. Only the control loop changes its answers. */
public final class HotKey {

    final byte[] key;
    final Map<Query, Answer> answers = new ConcurrentHashMap<>();

    /** Null while its reads go to the node. */
    volatile @Nullable Tracker tracker;

    /** When a write that names it was last answered through this router, in nanoseconds. */
    private final AtomicLong writtenAt;

    /** Counts the times that its answers were dropped. */
    long drops;

    long bytes;

    /** Before this time its reads go to the node, because they do not fit. */
    long bypassedUntil;

    HotKey(byte[] key, long now) {
        this.key = key;
        this.writtenAt = new AtomicLong(now);
        this.bypassedUntil = now;
    }

    /** A write that names it is about to be answered. Thread-safe. */
    public void written(long now) {
        writtenAt.accumulateAndGet(now, HotKey::later);
    }

    /** A client must get nothing that was read before this time, given its own mark. */
    long oldest(long mark) {
        return later(mark, writtenAt.get());
    }

    private static long later(long one, long other) {
        return one - other > 0 ? one : other;
    }
}
