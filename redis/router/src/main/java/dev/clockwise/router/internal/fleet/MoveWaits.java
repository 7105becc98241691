package dev.clockwise.router.internal.fleet;

import dev.clockwise.router.internal.table.RoutingTable;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures how long commands wait in this router for a move, and logs it after each move. Thread-safe. */
public final class MoveWaits {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    /**
     * Delay between the end of a move and its log line, so that the commands held for the cutover are sent and
     * counted first.
     */
    private static final long LOG_DELAY_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    private static final class MoveStats {
        private long commands;
        private long longestNanos;
    }

    private MoveStats latest = new MoveStats();
    private boolean moving;
    private long commands;

    MoveWaits() {}

    /** Records that a move held a command for the given time. */
    public synchronized void add(long nanos) {
        commands++;
        latest.commands++;
        latest.longestNanos = Math.max(latest.longestNanos, nanos);
    }

    /** Returns the total number of commands that moves have held, excluding commands pipelined behind them. */
    public synchronized long commands() {
        return commands;
    }

    /** Returns the longest wait of a command in the current or last move. */
    public synchronized Duration longest() {
        return Duration.ofNanos(latest.longestNanos);
    }

    synchronized void onTableChanged(RoutingTable table, FleetLoop loop) {
        if (table.isMoving() && !moving) {
            latest = new MoveStats();
        } else if (!table.isMoving() && moving) {
            MoveStats stats = latest;
            loop.schedule(LOG_DELAY_NANOS, () -> log(table.version(), stats));
        }
        moving = table.isMoving();
    }

    private synchronized void log(long version, MoveStats stats) {
        LOG.info(
                "the move ended with version {}; commands that waited: {}, longest wait: {} ms",
                version,
                stats.commands,
                TimeUnit.NANOSECONDS.toMillis(stats.longestNanos));
    }
}
