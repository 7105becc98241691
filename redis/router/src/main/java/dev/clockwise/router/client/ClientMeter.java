package dev.clockwise.router.client;

import java.util.concurrent.atomic.LongAdder;

/** Counts how often the limits of a router have affected its clients. Thread-safe. */
public final class ClientMeter {

    final LongAdder throttles = new LongAdder();
    final LongAdder evictions = new LongAdder();
    final LongAdder lostReplies = new LongAdder();

    /** Returns how often clients were paused by their rate limit. */
    public long throttleCount() {
        return throttles.sum();
    }

    /** Returns the number of clients that were disconnected for lack of memory. */
    public long evictionCount() {
        return evictions.sum();
    }

    /** Returns the number of replies that were replaced with TOOLARGE, or discarded with a disconnected client. */
    public long lostReplyCount() {
        return lostReplies.sum();
    }
}
