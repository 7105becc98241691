package dev.clockwise.testkit;

import java.time.Duration;
import org.awaitility.Awaitility;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.LauncherSessionListener;

/**
 * Makes {@code await()} return soon after its condition holds, and wait long enough for a busy machine. JUnit loads this
 * listener as a service in every module that depends on the test kit.
 */
public final class AwaitilityDefaults implements LauncherSessionListener {

    private static final Duration POLL_INTERVAL = Duration.ofMillis(20);
    private static final Duration TIMEOUT = Duration.ofSeconds(60);

    @Override
    public void launcherSessionOpened(LauncherSession session) {
        Awaitility.setDefaultPollInterval(POLL_INTERVAL);
        Awaitility.setDefaultTimeout(TIMEOUT);
    }
}
