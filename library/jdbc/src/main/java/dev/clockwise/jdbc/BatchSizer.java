package dev.clockwise.jdbc;

import java.time.Duration;
import java.util.List;

/** Chooses how many slots a handover takes, from the rate limit and the pauses of the earlier ones. Not thread-safe. */
final class BatchSizer {

    /** Keeps a handover within PostgreSQL's default lock table. */
    private static final int MAX_SLOTS = 128;

    private static final double MAX_FACTOR = 8;

    private final MovePlan plan;
    private final long maxRowsPerSecond;

    /** The size of the next batch, as a multiple of what the expected rates allow. */
    private double factor = 0.25;

    /**
     * The pause of a nearly empty batch. With distant or busy databases, it alone exceeds the usual pause, and smaller
     * batches would only make the resharding slow.
     */
    private double overheadNanos;

    BatchSizer(MovePlan plan, long maxRowsPerSecond) {
        this.plan = plan;
        this.maxRowsPerSecond = maxRowsPerSecond;
    }

    /** Returns the next batch, which is a prefix of the slots and has at least one. */
    List<Integer> next(List<Integer> slots) {
        long nanos = 0;
        long rows = 0;
        int length = 0;
        for (int slot : slots.subList(0, Math.min(MAX_SLOTS, slots.size()))) {
            nanos += plan.sizes().expectedNanos(slot) + plan.batchNanos() / MAX_SLOTS;
            rows += plan.sizes().rows(slot);
            if (length > 0 && (nanos > factor * plan.batchNanos() || rows > maxRowsPerSecond)) {
                break;
            }
            length++;
        }
        return slots.subList(0, length);
    }

    /** Returns how long a batch and the wait after it must take together, to keep the rate limit. */
    Duration minDuration(long rows) {
        return Duration.ofNanos((long) (rows * 1e9 / maxRowsPerSecond));
    }

    void onSuccess(List<Integer> batch, Duration pause) {
        boolean isNearlyEmpty = batch.size() == 1 && plan.sizes().expectedNanos(batch.get(0)) < plan.batchNanos() / 2;
        // The decay lets the pause shorten again when the databases recover.
        overheadNanos = isNearlyEmpty ? (double) pause.toNanos() : overheadNanos * 0.99;
        double wantedNanos = Math.max(
                (double) plan.batchNanos(),
                Math.min(2 * overheadNanos, plan.maxPause().toNanos() / 2.0));
        resize(wantedNanos / pause.toNanos());
    }

    /** Smaller batches are more likely to get their locks, and isolate a slot that does not. */
    void onFailure() {
        resize(0.5);
    }

    private void resize(double ratio) {
        factor = Math.max(1.0 / MAX_SLOTS, Math.min(MAX_FACTOR, factor * Math.max(0.5, Math.min(1.5, ratio))));
    }
}
