package dev.clockwise.cli.log;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Limits log events to {@value #MAX_EVENTS_PER_WINDOW} per {@link #WINDOW} for each message template, and counts the
 * suppressed events. Tracks up to {@value #MAX_TEMPLATES} templates; further templates share one limit. Thread-safe.
 */
final class LogRateLimiter {

    static final int MAX_EVENTS_PER_WINDOW = 10;

    /** The window length. A template's window starts with its first event. */
    static final Duration WINDOW = Duration.ofSeconds(10);

    private static final int MAX_TEMPLATES = 1000;
    private static final String OVERFLOW_TEMPLATE = "(others)";

    /**
     * The events suppressed during one window.
     *
     * @param lastMessage the formatted message of the last event
     * @param count the number of events
     */
    record Suppressed(String lastMessage, long count) {}

    /** The counters for one template's current window. */
    private static final class Window {
        private final long startNanos;
        private int allowed;
        private long suppressed;
        private String lastMessage = "";

        Window(long startNanos) {
            this.startNanos = startNanos;
        }
    }

    private final Map<String, Window> windows = new LinkedHashMap<>();

    /** Records an event and returns whether it should be logged. */
    synchronized boolean tryAcquire(String template, String message, long nowNanos) {
        String key = windows.containsKey(template) || windows.size() < MAX_TEMPLATES ? template : OVERFLOW_TEMPLATE;
        Window window = windows.get(key);
        if (window == null || (isExpired(window, nowNanos) && window.suppressed == 0)) {
            window = new Window(nowNanos);
            windows.put(key, window);
        }
        if (window.allowed < MAX_EVENTS_PER_WINDOW) {
            window.allowed++;
            return true;
        }
        window.suppressed++;
        window.lastMessage = message;
        return false;
    }

    private static boolean isExpired(Window window, long nowNanos) {
        return nowNanos - window.startNanos >= WINDOW.toNanos();
    }

    /** Removes the expired windows and returns their suppressed counts. */
    synchronized List<Suppressed> removeExpired(long nowNanos) {
        return removeWindows(nowNanos, false);
    }

    /** Removes all windows and returns their suppressed counts. */
    synchronized List<Suppressed> removeAll() {
        return removeWindows(0, true);
    }

    private List<Suppressed> removeWindows(long nowNanos, boolean all) {
        List<Suppressed> suppressed = new ArrayList<>();
        for (Iterator<Window> iterator = windows.values().iterator(); iterator.hasNext(); ) {
            Window window = iterator.next();
            if (all || isExpired(window, nowNanos)) {
                iterator.remove();
                if (window.suppressed > 0) {
                    suppressed.add(new Suppressed(window.lastMessage, window.suppressed));
                }
            }
        }
        return suppressed;
    }
}
