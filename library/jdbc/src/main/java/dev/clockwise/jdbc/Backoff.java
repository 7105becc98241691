package dev.clockwise.jdbc;

import java.sql.SQLException;
import java.sql.SQLTransientException;
import java.time.Duration;

/** Paces the retries of one operation, and ends them after a timeout. Not thread-safe. */
final class Backoff {

    private static final long MAX_DELAY_MILLIS = 8;

    private final Duration timeout;
    private final long startNanos = System.nanoTime();
    private int retries;

    Backoff(Duration timeout) {
        this.timeout = timeout;
    }

    int retries() {
        return retries;
    }

    /**
     * Waits before the next attempt.
     *
     * @param problem what keeps the operation from succeeding, and the remedy
     * @throws SQLTransientException if the timeout has passed
     */
    void pause(String problem) throws SQLException {
        if (Duration.ofNanos(System.nanoTime() - startNanos).compareTo(timeout) > 0) {
            throw new SQLTransientException("gave up after " + timeout.toMillis() + " ms, because " + problem, "HYT00");
        }
        sleep(Duration.ofMillis(Math.min(MAX_DELAY_MILLIS, ++retries)));
    }

    /** Sleeps, and reports an interruption as JDBC does, even if the duration is not positive. */
    static void sleep(Duration duration) throws SQLException {
        try {
            Thread.sleep(Math.max(0, duration.toMillis()));
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new SQLException("the thread was interrupted", "HY008", e);
        }
    }
}
