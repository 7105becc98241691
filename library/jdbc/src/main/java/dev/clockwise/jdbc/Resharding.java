package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * A change of the shards or their weights, from {@link Shards#reshard}. It moves as few slots as possible, in batches
 * whose keys pause for about 50 ms.
 *
 * <p>The goal is stored in the databases, so any process can continue the work, and two that run at once do no harm.
 * Memory does not grow with the size of a slot. Immutable and thread-safe.
 */
public final class Resharding {

    private static final Duration DEFAULT_MAX_PAUSE = Duration.ofSeconds(2);

    /**
     * What a resharding would move.
     *
     * @param tables the sharded tables. The rows of other tables stay where they are
     * @param expectedPause an estimate of the longest time for which a key waits
     */
    public record Preview(List<String> tables, int slots, long rows, Duration expectedPause) {}

    /**
     * What one call of {@link #run} has done so far. The counts leave out the work of other processes.
     *
     * @param longestPause the longest time for which the keys of a moved batch had to wait
     */
    public record Progress(int movedSlots, int remainingSlots, long movedRows, Duration longestPause) {

        Progress withRemaining(int slots) {
            return new Progress(movedSlots, slots, movedRows, longestPause);
        }

        Progress plus(Handover.Result result, int batchSlots) {
            return new Progress(
                    movedSlots + result.slots(),
                    remainingSlots - batchSlots,
                    movedRows + result.rows(),
                    Collections.max(List.of(longestPause, result.pause())));
        }
    }

    private final Fleet fleet;
    private final Duration timeout;
    private final @Nullable Map<String, Integer> weights;
    private final Duration maxPause;
    private final long maxRowsPerSecond;
    private final Consumer<Progress> listener;

    /** Creates a resharding with default options, which continues toward the stored goal if the weights are null. */
    Resharding(Fleet fleet, Duration timeout, @Nullable Map<String, Integer> weights) {
        this(fleet, timeout, weights, DEFAULT_MAX_PAUSE, Long.MAX_VALUE, progress -> {});
    }

    private Resharding(
            Fleet fleet,
            Duration timeout,
            @Nullable Map<String, Integer> weights,
            Duration maxPause,
            long maxRowsPerSecond,
            Consumer<Progress> listener) {
        this.fleet = fleet;
        this.timeout = timeout;
        this.weights = weights;
        this.maxPause = maxPause;
        this.maxRowsPerSecond = maxRowsPerSecond;
        this.listener = listener;
    }

    /**
     * Returns a copy with another limit on how long a key may wait; the default is 2 seconds. A slot that is expected to
     * take longer is refused beforehand, and a batch that does take longer is rolled back. Keep it below each process's
     * {@linkplain Shards#withTimeout timeout}.
     *
     * @throws IllegalArgumentException unless it is from 1 ms to 1 hour
     */
    public Resharding withMaxPause(Duration maxPause) {
        if (maxPause.compareTo(Duration.ofMillis(1)) < 0 || maxPause.compareTo(Duration.ofHours(1)) > 0) {
            throw new IllegalArgumentException("the maximum pause must be from 1 ms to 1 hour (was " + maxPause + ")");
        }
        return new Resharding(fleet, timeout, weights, maxPause, maxRowsPerSecond, listener);
    }

    /**
     * Returns a copy that waits between batches, to limit the average number of rows that this process moves per second.
     * By default, there is no limit.
     *
     * @throws IllegalArgumentException if the rate is not positive
     */
    public Resharding withMaxRowsPerSecond(long maxRowsPerSecond) {
        if (maxRowsPerSecond < 1) {
            throw new IllegalArgumentException("the rows per second must be at least 1 (was " + maxRowsPerSecond + ")");
        }
        return new Resharding(fleet, timeout, weights, maxPause, maxRowsPerSecond, listener);
    }

    /** Returns a copy that calls a listener whenever slots have moved, on the thread of {@link #run}, while no key waits. */
    public Resharding withProgress(Consumer<Progress> listener) {
        return new Resharding(fleet, timeout, weights, maxPause, maxRowsPerSecond, Objects.requireNonNull(listener));
    }

    /**
     * Makes all checks of {@link #run}, and counts the rows that would move. It changes nothing.
     *
     * @throws ShardingException if the resharding would be refused
     */
    public Preview preview() throws SQLException {
        return MovePlan.of(fleet, weights, maxPause).preview();
    }

    /**
     * Checks the databases, stores the goal, and moves slots until it is reached. A shard without slots is then empty and
     * can be removed. If this method throws, or the thread is interrupted, or the process dies, all rows remain
     * available: call it again, in any process, to continue.
     *
     * @throws ShardingException if the resharding is unsafe, or was canceled or replaced by one with other weights
     * @throws SQLTransientException if other transactions' locks prevent all progress for the timeout
     */
    public Progress run() throws SQLException {
        return new Mover(fleet, timeout, maxRowsPerSecond, listener).run(weights, maxPause);
    }
}
