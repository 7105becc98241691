package dev.clockwise.router.testing;

import static org.assertj.core.api.Assertions.assertThat;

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

/** An SLF4J provider that prints nothing and records the router's most recent warnings. Thread-safe. */
public final class Warnings extends NOP_FallbackServiceProvider {
    private static final int MAX_WARNINGS = 100;
    private static final Deque<String> RECENT = new ArrayDeque<>();

    /** Returns and clears the recorded warnings. */
    public static synchronized List<String> take() {
        List<String> taken = List.copyOf(RECENT);
        RECENT.clear();
        return taken;
    }

    /** Waits for a warning that contains all the given strings, and clears the warnings recorded so far. */
    public static void await(String... parts) {
        List<String> logged = new ArrayList<>();
        Awaitility.await().untilAsserted(() -> {
            logged.addAll(take());
            assertThat(logged).anySatisfy(line -> assertThat(line).contains(parts));
        });
    }

    private static synchronized void add(String warning) {
        if (RECENT.size() == MAX_WARNINGS) {
            RECENT.remove();
        }
        RECENT.add(warning);
    }

    @Override
    public ILoggerFactory getLoggerFactory() {
        return name -> name.startsWith("dev.clockwise.router.") ? new WarningRecorder(name) : NOPLogger.NOP_LOGGER;
    }

    private static final class WarningRecorder extends EventRecordingLogger {
        private static final long serialVersionUID = 1L;

        WarningRecorder(String name) {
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
