package dev.clockwise.router.fleet;

import java.time.Duration;
import java.util.concurrent.TimeUnit;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Measures how long commands wait in this router for a move, and logs it after each move. Thread-safe. */
public final class MoveWaits {
    private static final Logger LOG = LoggerFactory.getLogger(Fleet.class);

    /** The log comes so much later than the switch, when the commands that waited have left. */
    private static final long LOG_AFTER_NANOS = TimeUnit.MILLISECONDS.toNanos(200);

    /** The figures of one move. */
    private static final class Figures {
        private long commands;
        private long longestNanos;
    }

    private Figures latest = new Figures();
    private boolean moving;
    private long commands;

    MoveWaits() {}

    /** A command has waited for so many nanoseconds. */
    public synchronized void add(long nanos) {
        commands++;
        latest.commands++;
        latest.longestNanos = Math.max(latest.longestNanos, nanos);
    }

    /** How many commands have waited, in all moves. Those behind them in a pipeline are not counted. */
    public synchronized long commands() {
        return commands;
    }

    /** The longest wait of a command in the present or last move. */
    public synchronized Duration longest() {
        return Duration.ofNanos(latest.longestNanos);
    }

    synchronized void changed(RoutingTable now, FleetLoop loop) {
        if (now.isMoving() && !moving) {
            latest = new Figures();
        } else if (!now.isMoving() && moving) {
            Figures ended = latest;
            loop.after(LOG_AFTER_NANOS, () -> log(now.version(), ended));
        }
        moving = now.isMoving();
    }

    private synchronized void log(long version, Figures ended) {
        LOG.info(
                "the move ended with version {}; commands that waited: {}, longest wait: {} ms",
                version,
                ended.commands,
                TimeUnit.NANOSECONDS.toMillis(ended.longestNanos));
    }
}
