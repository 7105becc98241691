package dev.clockwise.server.admin.status;

import dev.clockwise.inspect.MoveReport;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Decides whether a move has a mover, from the {@link MoveReport} in the client lists that have been read. Times are
 * those of {@link System#nanoTime}. Thread-safe.
 */
final class MoverWatch {

    /** A mover needs some time to name its connection after it has started a move, and after a disconnect. */
    static final long GRACE_NANOS = TimeUnit.SECONDS.toNanos(3);

    /** After this time without a readable client list, the last one no longer shows that the mover is running. */
    static final long EVIDENCE_TIMEOUT_NANOS = 2 * GRACE_NANOS;

    /** The state of an unfinished move, and its mover's last report if there was one. */
    record Observation(MoveState state, @Nullable MoveReport report) {}

    private boolean moving;
    private boolean connected;
    private @Nullable MoveReport lastReport;

    /** When the move started, or its mover was last seen. */
    private long lastActiveNanos;

    private long lastReadNanos;

    /** Starts watching. A move that is already in progress gets no grace period. */
    MoverWatch(boolean moving, long nowNanos) {
        this.moving = moving;
        lastActiveNanos = nowNanos - 2 * EVIDENCE_TIMEOUT_NANOS;
        lastReadNanos = lastActiveNanos;
    }

    /** Records the client list of a node on which a mover would report. */
    synchronized void onClientList(Optional<MoveReport> report, long nowNanos) {
        lastReadNanos = nowNanos;
        connected = report.isPresent();
        if (connected) {
            lastActiveNanos = nowNanos;
            lastReport = report.get();
        }
    }

    /**
     * Returns the state of the unfinished move, or null if there is none.
     *
     * @param nowMoving whether the topology says that keys are moving; the first such call starts the grace period
     */
    synchronized @Nullable Observation observe(boolean nowMoving, long nowNanos) {
        if (nowMoving && !moving) {
            lastActiveNanos = nowNanos;
            lastReport = null;
        }
        moving = nowMoving;
        boolean recentlyActive = nowNanos - lastActiveNanos <= EVIDENCE_TIMEOUT_NANOS;
        if (!moving) { // a cleanup, a recovery and a slot move do not show in the topology
            return connected && recentlyActive && lastReport != null
                    ? new Observation(MoveState.RUNNING, lastReport)
                    : null;
        }
        if (lastReadNanos - lastActiveNanos > GRACE_NANOS) {
            return new Observation(MoveState.STALLED, lastReport);
        }
        return new Observation(recentlyActive ? MoveState.RUNNING : MoveState.UNKNOWN, lastReport);
    }
}
