package dev.clockwise.router.testing;

import static org.assertj.core.api.Assertions.assertThat;

import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import org.awaitility.Awaitility;
import org.slf4j.ILoggerFactory;
import org.slf4j.Marker;
import org.slf4j.event.EventRecordingLogger;
import org.slf4j.event.Level;
import org.slf4j.helpers.MessageFormatter;
import org.slf4j.helpers.NOPLogger;
import org.slf4j.helpers.NOP_FallbackServiceProvider;
import org.slf4j.helpers.SubstituteLogger;

/** The log of these tests. It prints nothing, and keeps the router's last warnings. Thread-safe. */
public final class Warnings extends NOP_FallbackServiceProvider {
    private static final int MOST = 100;
    private static final Deque<String> LAST = new ArrayDeque<>();

    /** The warnings since the last call. */
    public static synchronized List<String> take() {
        List<String> taken = List.copyOf(LAST);
        LAST.clear();
        return taken;
    }

    /** Waits for a warning with all these parts. It takes the warnings up to then. */
    public static void await(String... parts) {
        List<String> told = new ArrayList<>();
        Awaitility.await().atMost(Duration.ofSeconds(30)).untilAsserted(() -> {
            told.addAll(take());
            assertThat(told).anySatisfy(line -> assertThat(line).contains(parts));
        });
    }

    private static synchronized void add(String warning) {
        if (LAST.size() == MOST) {
            LAST.remove();
        }
        LAST.add(warning);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> name.startsWith("dev.clockwise.router.") ? new Keeping(name) : NOPLogger.NOP_LOGGER;
    }

    private static final class Keeping extends EventRecordingLogger {
        private static final long serialVersionUID = 1L;

        Keeping(String name) {
            super(new SubstituteLogger(name, new ArrayDeque<>(), true), new ArrayDeque<>());
        }

        @Override
        protected void handleNormalizedLoggingCall(
                Level level, Marker marker, String pattern, Object[] arguments, Throwable problem) {
            if (level == Level.WARN) {
                add(MessageFormatter.basicArrayFormat(pattern, arguments));
            }
        }
    }
}
