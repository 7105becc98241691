package dev.clockwise.router.client;

/**
 * Limits a client's in-flight requests to the number of average-sized replies that fit in {@value #BUDGET_BYTES} bytes.
 * This bounds the memory of a client that pipelines without reading. Confined to one event loop.
 */
final class InFlightWindow {

    static final int MAX_SIZE = 1024;
    static final int BUDGET_BYTES = 512 << 10;
    private static final int INITIAL_SIZE = 8;
    private static final int SMOOTHING = 8;

    /** Exponential moving average of the reply size. */
    private long averageReplyBytes = BUDGET_BYTES / INITIAL_SIZE;

    private int size = INITIAL_SIZE;
    private int peakReplyBytes;

    /** Returns the size of the largest recent reply. The value decays by half every 2,800 replies. */
    int peakReplyBytes() {
        return peakReplyBytes;
    }

    long averageReplyBytes() {
        return averageReplyBytes;
    }

    /** Returns the current maximum number of in-flight requests. */
    int size() {
        return size;
    }

    void onReply(int bytes) {
        peakReplyBytes = Math.max(bytes, peakReplyBytes - (peakReplyBytes >> 12));
        long step = (bytes - averageReplyBytes) / SMOOTHING;
        averageReplyBytes = Math.max(
                1,
                step == 0
                        ? averageReplyBytes + Integer.signum(Long.compare(bytes, averageReplyBytes))
                        : averageReplyBytes + step);
        size = (int) Math.max(1, Math.min(MAX_SIZE, BUDGET_BYTES / averageReplyBytes));
    }
}
