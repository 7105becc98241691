package dev.clockwise.router.client;

import java.time.Duration;

/**
 * Tracks the largest requests and replies of all of a router's clients, because any client may read such a value next.
 * Thread-safe.
 */
public final class ValueSizeEstimate {
    /** Smaller values are not recorded. */
    static final int MIN_BYTES = 256 << 10;

    /** Limits the pipelines of all clients. The retention is short, so that one large value does not slow them for long. */
    private final Peak recent = new Peak(Duration.ofMinutes(5));

    /** Limits only a new client's first reads. The retention is long enough to remember the values of a daily job. */
    private final Peak daily = new Peak(Duration.ofDays(1));

    synchronized void record(int bytes, long nowNanos) {
        recent.record(bytes, nowNanos);
        daily.record(bytes, nowNanos);
    }

    int recentPeakBytes(long nowNanos) {
        return recent.bytesAt(nowNanos);
    }

    int dailyPeakBytes(long nowNanos) {
        return daily.bytesAt(nowNanos);
    }

    private static final class Peak {
        private final long retentionNanos;
        private volatile int bytes;
        private volatile long recordedAtNanos;

        Peak(Duration retention) {
            retentionNanos = retention.toNanos();
        }

        void record(int sampleBytes, long nowNanos) {
            if (sampleBytes >= bytesAt(nowNanos) / 2) {
                bytes = Math.max(sampleBytes, bytesAt(nowNanos));
                recordedAtNanos = nowNanos;
            }
        }

        int bytesAt(long nowNanos) {
            return nowNanos - recordedAtNanos < retentionNanos ? bytes : 0;
        }
    }
}
