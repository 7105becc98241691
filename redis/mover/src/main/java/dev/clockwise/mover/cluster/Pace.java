package dev.clockwise.mover.cluster;

import dev.clockwise.mover.copy.Throttle;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/** Counts what a move has done, keeps it to its rates, and tells it when to stop. Only {@link #stop} is thread-safe. */
final class Pace {
    private static final long LOOK_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int NAP_MILLIS = 50;

    private final MoverClock clock;
    private final long keysPerSecond;
    private final BooleanSupplier cancelled;
    private final BiConsumer<Integer, Long> report;

    private volatile boolean stopped;
    private long lookedAt;
    private long due;
    private long keys;
    private int slots;

    /** {@code cancelled} is asked once a second. */
    Pace(
            MoverClock clock,
            Throttle throttle,
            long bytesPerKey,
            BooleanSupplier cancelled,
            BiConsumer<Integer, Long> report) {
        long byBytes = throttle.bytesPerSecond() == 0
                ? Long.MAX_VALUE
                : Math.max(1, throttle.bytesPerSecond() / Math.max(1, bytesPerKey));
        this.keysPerSecond = throttle.keysPerSecond() == 0 ? byBytes : Math.min(byBytes, throttle.keysPerSecond());
        this.clock = clock;
        this.lookedAt = clock.nanoTime();
        this.due = lookedAt;
        this.cancelled = cancelled;
        this.report = report;
    }

    /** {@link Long#MAX_VALUE} if there is no limit. */
    long keysPerSecond() {
        return keysPerSecond;
    }

    long keys() {
        return keys;
    }

    int slots() {
        return slots;
    }

    void stop() {
        stopped = true;
    }

    /** Like {@link #isStopped}, but it asks no server. */
    boolean wasStopped() {
        return stopped;
    }

    boolean isStopped() {
        if (!stopped && clock.nanoTime() - lookedAt > LOOK_NANOS) {
            lookedAt = clock.nanoTime();
            if (cancelled.getAsBoolean()) {
                stop();
            }
        }
        return stopped;
    }

    /** Notes work that is done. */
    void moved(int moreSlots, long moreKeys) {
        slots += moreSlots;
        keys += moreKeys;
        due += (long) (1e9 * moreKeys / keysPerSecond);
        report.accept(slots, keys);
    }

    /** Waits until the rates allow more work, or the move is stopped. */
    void await() {
        while (due - clock.nanoTime() > 0 && !isStopped()) {
            nap();
        }
        due = clock.nanoTime() - Math.min(clock.nanoTime() - due, TimeUnit.MILLISECONDS.toNanos(2 * NAP_MILLIS));
    }

    /** Waits for one polling interval. */
    void nap() {
        clock.sleep(Duration.ofMillis(NAP_MILLIS));
    }
}
