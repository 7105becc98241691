package dev.clockwise.mover.traffic;

import dev.clockwise.wire.internal.reply.InfoReply;
import org.jspecify.annotations.Nullable;

/**
 * Limits the memory and the CPU time that MONITOR costs a server. Not thread-safe.
 *
 * <p>A server buffers unread output without limit, and evicts keys or rejects writes to make room for it. A reader on a
 * slow link learns of that too late, so the buffer is predicted: it is the output rate times the reader's lag.
 */
final class MonitorBudget {

    /** Redis 7.0 spends up to about a quarter of its time formatting this much output. */
    static final long MAX_BYTES_PER_SECOND = 4 << 20;

    private static final long MIN_BURST_BYTES = 1 << 20;
    private static final long MAX_BACKLOG_BYTES = 8 << 20;

    /** Allows for traffic that starts after the last measurement. */
    private static final double MIN_ASSUMED_BYTES_PER_SECOND = 16 << 20;

    /** MONITOR prints an unprintable byte as {@code \xff}. */
    private static final int MAX_EXPANSION = 4;

    /** The time, database and client address that start each line. */
    private static final int LINE_PREFIX_BYTES = 48;

    private static final double NANOS_PER_SECOND = 1e9;
    private static final double BURST_RATE_HALF_LIFE_NANOS = NANOS_PER_SECOND;

    private @Nullable InfoReply lastStats;
    private long lastStatsNanos;
    private double predictedBytesPerSecond;
    private double lastBurstBytesPerSecond;
    private long spareMemoryBytes;

    /** A token bucket that holds one second of output. It is negative after a burst that overshot. */
    private double creditBytes = MAX_BYTES_PER_SECOND;

    /** Records the replies to {@code INFO memory} and {@code INFO stats}, which were requested at the given time. */
    void update(InfoReply memory, InfoReply stats, long nanos) {
        long max = memory.number("maxmemory");
        // A cache that already evicts never has free memory. It gives up some of the keys that are next in line.
        boolean evicts = stats.number("evicted_keys") > 0
                && !memory.text("maxmemory_policy").equals("noeviction");
        spareMemoryBytes =
                max == 0 ? Long.MAX_VALUE : Math.max(evicts ? max / 100 : 0, (max - memory.number("used_memory")) / 4);
        predictedBytesPerSecond =
                outputBytes(stats.number("instantaneous_input_kbps") << 10, stats.number("instantaneous_ops_per_sec"));
        if (lastStats != null) {
            double recent = outputBytes(
                    stats.number("total_net_input_bytes") - lastStats.number("total_net_input_bytes"),
                    stats.number("total_commands_processed") - lastStats.number("total_commands_processed"));
            predictedBytesPerSecond = Math.max(predictedBytesPerSecond, perSecond(recent, nanos - lastStatsNanos));
        }
        lastStats = stats;
        lastStatsNanos = nanos;
    }

    private static double outputBytes(long inputBytes, long commands) {
        return (double) inputBytes * MAX_EXPANSION + (double) commands * LINE_PREFIX_BYTES;
    }

    private static double perSecond(double bytes, long nanos) {
        return bytes * NANOS_PER_SECOND / (double) Math.max(1, nanos);
    }

    /** Records the actual output of a burst. Scripts can produce much more than the server's input predicts. */
    void recordBurst(long bytes, long nanos) {
        lastBurstBytesPerSecond = perSecond((double) bytes, nanos);
    }

    /**
     * Lowers the rate of the last burst, which may be due to one large value, after a wait for memory. Other gaps leave
     * it unchanged, so that it still limits the next burst if scripts keep producing that much.
     */
    void decayBurstRate(long waitedNanos) {
        lastBurstBytesPerSecond *= Math.pow(0.5, (double) waitedNanos / BURST_RATE_HALF_LIFE_NANOS);
    }

    /** Returns whether the server has the memory to buffer the output of the given time. */
    boolean hasMemoryFor(long nanos) {
        return backlogBytes(nanos) <= spareMemoryBytes;
    }

    /** Returns whether the reader may be this far behind the server. */
    boolean allowsLag(long nanos) {
        return hasMemoryFor(nanos) && backlogBytes(nanos) <= MAX_BACKLOG_BYTES;
    }

    private long backlogBytes(long nanos) {
        double rate =
                Math.max(MIN_ASSUMED_BYTES_PER_SECOND, Math.max(predictedBytesPerSecond, lastBurstBytesPerSecond));
        return (long) (rate * (double) nanos / NANOS_PER_SECOND);
    }

    /** Adds the credit for elapsed time. */
    void refill(long nanos) {
        creditBytes =
                Math.min(MAX_BYTES_PER_SECOND, creditBytes + (double) nanos * MAX_BYTES_PER_SECOND / NANOS_PER_SECOND);
    }

    /** Deducts received output, and returns whether any credit remains. */
    boolean spend(long bytes) {
        creditBytes -= (double) bytes;
        return creditBytes > 0;
    }

    boolean hasCreditForBurst() {
        return creditBytes >= MIN_BURST_BYTES;
    }
}
