package dev.clockwise.mover.cluster;

import dev.clockwise.mover.throttle.Throttle;
import java.time.Duration;
import java.util.concurrent.TimeUnit;
import java.util.function.BiConsumer;
import java.util.function.BooleanSupplier;

/**
 * Tracks the progress of a slot move, enforces its rate limits, and holds its stop flag. Only {@link #stop} is
 * thread-safe.
 */
final class SlotMoveThrottle {
    private static final long CANCEL_CHECK_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(1);
    private static final int POLL_INTERVAL_MILLIS = 50;

    private final MoverClock clock;
    private final long keysPerSecond;
    private final BooleanSupplier cancelled;
    private final BiConsumer<Integer, Long> onProgress;

    private volatile boolean stopped;
    private long lastCancelCheckNanos;
    private long nextFreeNanos;
    private long keys;
    private int slots;

    /** Creates a throttle. {@code cancelled} is polled at most once per second. */
    SlotMoveThrottle(
            MoverClock clock,
            Throttle throttle,
            long bytesPerKey,
            BooleanSupplier cancelled,
            BiConsumer<Integer, Long> onProgress) {
        long keyRateFromByteLimit = throttle.bytesPerSecond() == 0
                ? Long.MAX_VALUE
                : Math.max(1, throttle.bytesPerSecond() / Math.max(1, bytesPerKey));
        this.keysPerSecond = throttle.keysPerSecond() == 0
                ? keyRateFromByteLimit
                : Math.min(keyRateFromByteLimit, throttle.keysPerSecond());
        this.clock = clock;
        this.lastCancelCheckNanos = clock.nanoTime();
        this.nextFreeNanos = lastCancelCheckNanos;
        this.cancelled = cancelled;
        this.onProgress = onProgress;
    }

    /** Returns the rate limit, or {@link Long#MAX_VALUE} if there is none. */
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

    /** Returns the stop flag. Unlike {@link #pollStopped}, does not poll the servers for a cancel request. */
    boolean wasStopped() {
        return stopped;
    }

    boolean pollStopped() {
        if (!stopped && clock.nanoTime() - lastCancelCheckNanos > CANCEL_CHECK_INTERVAL_NANOS) {
            lastCancelCheckNanos = clock.nanoTime();
            if (cancelled.getAsBoolean()) {
                stop();
            }
        }
        return stopped;
    }

    void recordProgress(int movedSlots, long movedKeys) {
        slots += movedSlots;
        keys += movedKeys;
        nextFreeNanos += (long) (1e9 * movedKeys / keysPerSecond);
        onProgress.accept(slots, keys);
    }

    /** Waits until the rates allow more work, or the move is stopped. */
    void await() {
        while (nextFreeNanos - clock.nanoTime() > 0 && !pollStopped()) {
            sleepOneInterval();
        }
        nextFreeNanos = clock.nanoTime()
                - Math.min(clock.nanoTime() - nextFreeNanos, TimeUnit.MILLISECONDS.toNanos(2 * POLL_INTERVAL_MILLIS));
    }

    void sleepOneInterval() {
        clock.sleep(Duration.ofMillis(POLL_INTERVAL_MILLIS));
    }
}
