package dev.clockwise.testkit;

import java.time.Duration;
import java.util.concurrent.Callable;
import org.awaitility.Awaitility;
import org.awaitility.core.ConditionFactory;
import org.awaitility.core.ThrowingRunnable;
import org.awaitility.pollinterval.PollInterval;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * The waits of all tests. They return soon after their condition holds, and are long enough for a busy machine. JUnit
 * loads this class as a service, which gives Awaitility's {@code await()} the same defaults.
 */
public final class Waits implements LauncherSessionListener {
    /** The default of every timeout and wait. Only a test of a timeout sets a shorter one. */
    public static final Duration TIMEOUT = Duration.ofSeconds(60);

    /** {@link #TIMEOUT} for sockets and futures. */
    public static final int TIMEOUT_MILLIS = (int) TIMEOUT.toMillis();

    private static final long MIN_POLL_MILLIS = 10;
    private static final long MAX_POLL_MILLIS = 100;

    /** Grows during a wait, because a costly condition would otherwise keep a processor busy for seconds. */
    private static final PollInterval POLL_INTERVAL = (pollCount, previous) -> Duration.ofMillis(pollMillis(pollCount));

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultPollDelay(Duration.ZERO);
        Awaitility.setDefaultPollInterval(POLL_INTERVAL);
        Awaitility.setDefaultTimeout(TIMEOUT);
    }

    /** Polls in the calling thread until the condition holds. */
    public static void until(Callable<Boolean> condition) {
        poller().until(condition);
    }

    /** Polls in the calling thread until the assertion passes. */
    public static void eventually(ThrowingRunnable assertion) {
        poller().untilAsserted(assertion);
    }

    /** Returns the pause after a number of polls. */
    static long pollMillis(int pollCount) {
        return Math.min(MIN_POLL_MILLIS + 2L * pollCount, MAX_POLL_MILLIS);
    }

    /** Does not rely on the defaults, because benchmarks use the test kit without JUnit. */
    private static ConditionFactory poller() {
        return Awaitility.await()
                .pollInSameThread()
                .pollDelay(Duration.ZERO)
                .pollInterval(POLL_INTERVAL)
                .atMost(TIMEOUT);
    }
}
