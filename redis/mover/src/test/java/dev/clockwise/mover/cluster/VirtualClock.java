package dev.clockwise.mover.cluster;

import java.time.Duration;

/** A clock that advances only by sleeping, without blocking. Not thread-safe. */
final class VirtualClock implements MoverClock {

    private Duration elapsed = Duration.ZERO;

    @Override
    public long nanoTime() {
        return elapsed.toNanos();
    }

    @Override
    public void sleep(Duration duration) {
        elapsed = elapsed.plus(duration);
    }

    Duration elapsed() {
        return elapsed;
    }
}
