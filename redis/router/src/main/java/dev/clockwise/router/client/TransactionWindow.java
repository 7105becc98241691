package dev.clockwise.router.client;

import dev.clockwise.router.fleet.FleetLoop;
import org.jspecify.annotations.Nullable;

/**
 * Limits the requests for data that a client has in flight together with a transaction. A transaction can be much
 * slower than a command, and can return much more, so the first one runs alone. Confined to the client's event loop.
 */
final class TransactionWindow {
    /** Replies of this size fit in memory, however small the earlier ones were. */
    private static final int ASSUMED_REPLY_BYTES = 1 << 20;

    /** The limit at any heap size, because the server must also buffer the replies. */
    private static final int MAX_SIZE = 128;

    /** A full window should take at most this fraction of the reply timeout. */
    private static final double MAX_TIMEOUT_FRACTION = 0.25;

    private final FleetLoop loop;
    private final long maxSize;
    private long size = 1;

    /** The transaction whose latency is being measured. */
    private @Nullable PendingReply sample;

    private long sampleSentAtNanos;
    private int samplePosition;

    TransactionWindow(FleetLoop loop, long memoryLimitBytes) {
        this.loop = loop;
        this.maxSize = Math.max(1, Math.min(MAX_SIZE, memoryLimitBytes / ASSUMED_REPLY_BYTES));
    }

    /** Returns whether MULTI or EXEC may join this number of requests for data. */
    boolean admits(RequestClass requestClass, int dataRequests) {
        return dataRequests < (requestClass.returnsData() ? size : maxSize);
    }

    /** Records a transaction that returns data, with its position among the requests for data, starting at 1. */
    void onSent(PendingReply pending, int position) {
        if (sample == null) {
            sample = pending;
            sampleSentAtNanos = loop.nanoTime();
            samplePosition = position;
        }
    }

    void onReply(PendingReply pending) {
        if (pending == sample) {
            sample = null;
            double nanosPerRequest = (double) (loop.nanoTime() - sampleSentAtNanos) / samplePosition;
            double allowedNanos =
                    MAX_TIMEOUT_FRACTION * loop.options().nodes().replyTimeout().toNanos();
            size = Math.max(1, Math.min(maxSize, (long) (allowedNanos / nanosPerRequest)));
        }
    }
}
