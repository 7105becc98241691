package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import java.time.Duration;
import java.util.concurrent.TimeUnit;

/** The time source for the throttle, polling and deadlines of a slot move. Reply timeouts always use real time. */
interface MoverClock {

    MoverClock SYSTEM = new MoverClock() {
        @Override
        public long nanoTime() {
            return System.nanoTime();
        }

        @Override
        public void sleep(Duration duration) {
            try {
                TimeUnit.NANOSECONDS.sleep(duration.toNanos());
            } catch (InterruptedException e) {
                Thread.currentThread().interrupt();
                throw new MoveException("interrupted", e);
            }
        }
    };

    /** Returns a monotonic time in nanoseconds. */
    long nanoTime();

    /**
     * Blocks the calling thread.
     *
     * @throws MoveException if the thread is interrupted
     */
    void sleep(Duration duration);
}
