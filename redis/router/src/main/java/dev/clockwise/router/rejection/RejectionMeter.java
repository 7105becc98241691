package dev.clockwise.router.rejection;

import dev.clockwise.router.error.Reason;
import dev.clockwise.router.error.RouterError;
import java.time.Duration;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ConcurrentHashMap;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts rejections by reason and command, and samples and logs one of each per minute. Thread-safe. */
public final class RejectionMeter {

    /** How long a rejection is recent. */
    public static final Duration WINDOW = Duration.ofMinutes(5);

    private static final Logger LOG = LoggerFactory.getLogger(RejectionMeter.class);
    private static final long SAMPLE_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();

    /** The rejections of one command for one reason, since the router started. */
    public record Series(
            Reason reason, String command, long count, long lastNanos, Example example, long sampledNanos) {}

    private record Key(Reason reason, String command) {}

    private final Map<Key, Series> series = new ConcurrentHashMap<>();

    /** Counts an error. Its command must be a name from the command table, which bounds the number of series. */
    public void record(RouterError error, String client, long nowNanos) {
        Reason reason = error.reason();
        String command = error.command();
        series.compute(new Key(reason, command), (key, old) -> {
            long count = old == null ? 1 : old.count + 1;
            if (old != null && nowNanos - old.sampledNanos < SAMPLE_INTERVAL_NANOS) {
                return new Series(reason, command, count, nowNanos, old.example, old.sampledNanos);
            }
            Example example = Example.of(error, client);
            log(
                    reason,
                    command,
                    client,
                    reason.label(),
                    count,
                    example.withoutKeys(),
                    example.remedy().text());
            return new Series(reason, command, count, nowNanos, example, nowNanos);
        });
    }

    private static void log(Reason reason, Object... arguments) {
        // The templates differ, so that an outage does not use up the log's rate limit for warnings.
        switch (reason.severity()) {
            case WARNING -> LOG.warn("rejected '{}' from {} ({}, {} in total): {}; remedy: {}", arguments);
            case OUTAGE -> LOG.info("could not serve '{}' from {} ({}, {} in total): {}; remedy: {}", arguments);
            case ROUTINE -> {}
        }
    }

    public List<Series> all() {
        return List.copyOf(series.values());
    }

    /** Returns the series with a rejection within the {@link #WINDOW}, by severity and then by falling count. */
    public List<Series> recent(long nowNanos) {
        return series.values().stream()
                .filter(each -> nowNanos - each.lastNanos < WINDOW.toNanos())
                .sorted(Comparator.comparing((Series each) -> each.reason.severity())
                        .thenComparingLong(each -> -each.count)
                        .thenComparing(Series::command))
                .toList();
    }
}
