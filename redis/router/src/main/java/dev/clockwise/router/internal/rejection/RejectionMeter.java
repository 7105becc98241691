package dev.clockwise.router.internal.rejection;

import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.error.Reason;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.error.RouterError;
import java.time.Duration;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Counts rejections by reason and command, and samples and logs one of each per minute. Thread-safe. */
public final class RejectionMeter {

    /** How long a rejection is recent. */
    public static final Duration WINDOW = Duration.ofMinutes(5);

    /** How long a rejection stays in the {@link #history}. */
    private static final Duration HISTORY = Duration.ofDays(1);

    private static final Logger LOG = LoggerFactory.getLogger(RejectionMeter.class);
    private static final long SAMPLE_INTERVAL_NANOS = Duration.ofMinutes(1).toNanos();
    private static final Optional<ShardPrefix> NO_PREFIX = Optional.empty();
    private static final Comparator<Optional<ShardPrefix>> BY_PREFIX =
            Comparator.comparing(part -> part.orElse(null), Comparator.nullsFirst(Comparator.naturalOrder()));
    private static final Comparator<Series> BY_URGENCY = Comparator.comparing((Series each) -> each.reason.severity())
            .thenComparingLong(each -> -each.count)
            .thenComparing(Series::command);

    /** The rejections of one command for one reason, since the router started. */
    public record Series(
            Reason reason, String command, long count, long lastNanos, Example example, long sampledNanos) {
        private Series plus(Series other) {
            Series latest = other.lastNanos - lastNanos > 0 ? other : this;
            return new Series(
                    reason, command, count + other.count, latest.lastNanos, latest.example, latest.sampledNanos);
        }

        private boolean isWithin(Duration age, long nowNanos) {
            return nowNanos - lastNanos < age.toNanos();
        }
    }

    /** A series with the remedy for all of its remaining causes. The remedy is null if the topology has removed them. */
    public record HistoryEntry(Series series, @Nullable Remedy remedy) {
        public boolean isResolved() {
            return remedy == null;
        }

        public List<ShardPrefix> prefixesToUnshard() {
            return remedy == null ? List.of() : remedy.prefixesToUnshard();
        }
    }

    private record Key(Reason reason, String command) {}

    /** Each series in one part for each shard prefix that has caused it, because prefixes are unsharded individually. */
    private final Map<Key, Map<Optional<ShardPrefix>, Series>> partsByKey = new ConcurrentHashMap<>();

    /** Counts an error. The command table and the topology's shard prefixes bound the memory. */
    public void record(RouterError error, String client, long nowNanos) {
        Reason reason = error.reason();
        String command = error.command();
        Map<Optional<ShardPrefix>, Series> parts =
                partsByKey.computeIfAbsent(new Key(reason, command), key -> new TreeMap<>(BY_PREFIX));
        List<Optional<ShardPrefix>> prefixes =
                error.remedy().prefixesToUnshard().stream().map(Optional::of).toList();
        synchronized (parts) {
            Example sample = null;
            int increment = 1;
            for (Optional<ShardPrefix> prefix : prefixes.isEmpty() ? List.of(NO_PREFIX) : prefixes) {
                Series old = parts.get(prefix);
                long count = (old == null ? 0 : old.count) + increment;
                increment = 0; // an error with several prefixes counts once
                if (old != null && nowNanos - old.sampledNanos < SAMPLE_INTERVAL_NANOS) {
                    parts.put(prefix, new Series(reason, command, count, nowNanos, old.example, old.sampledNanos));
                } else {
                    sample = Example.of(error, client);
                    parts.put(prefix, new Series(reason, command, count, nowNanos, sample, nowNanos));
                }
            }
            if (sample != null) {
                log(
                        reason,
                        command,
                        client,
                        reason.label(),
                        total(parts).count,
                        sample.withoutKeys(),
                        sample.remedy().text());
            }
        }
    }

    private static void log(Reason reason, Object... arguments) {
        // The templates differ, so that an outage does not use up the log's rate limit for warnings.
        switch (reason.severity()) {
            case WARNING -> LOG.warn("rejected '{}' from {} ({}, {} in total): {}; remedy: {}", arguments);
            case OUTAGE -> LOG.info("could not serve '{}' from {} ({}, {} in total): {}; remedy: {}", arguments);
            case NOTICE -> LOG.info("served '{}' from {} ({}, {} in total): {}; remedy: {}", arguments);
            case ROUTINE -> {}
        }
    }

    public List<Series> all() {
        return snapshot().map(RejectionMeter::total).toList();
    }

    /** Returns the series with a rejection within the {@link #WINDOW}, by severity and then by falling count. */
    public List<Series> recent(long nowNanos) {
        return all().stream()
                .filter(each -> each.isWithin(WINDOW, nowNanos))
                .sorted(BY_URGENCY)
                .toList();
    }

    /** Returns the series with a rejection within the last day, in the order of {@link #recent}. */
    public List<HistoryEntry> history(long nowNanos, Topology current) {
        return snapshot()
                .map(parts -> new HistoryEntry(total(parts), remainingRemedy(parts, nowNanos, current)))
                .filter(entry -> entry.series.isWithin(HISTORY, nowNanos))
                .sorted(Comparator.comparing(HistoryEntry::series, BY_URGENCY))
                .toList();
    }

    private static @Nullable Remedy remainingRemedy(
            Map<Optional<ShardPrefix>, Series> parts, long nowNanos, Topology current) {
        Sharding sharding = current.sharding().orElse(null);
        Remedy remedy = null;
        SortedSet<ShardPrefix> stillSharded = new TreeSet<>();
        for (Map.Entry<Optional<ShardPrefix>, Series> part :
                parts.entrySet()) { // NO_PREFIX comes first, so unsharding takes precedence
            ShardPrefix prefix = part.getKey().orElse(null);
            Series series = part.getValue();
            if (!series.isWithin(HISTORY, nowNanos)) {
                continue;
            }
            if (series.reason.severity() == Reason.Severity.OUTAGE && !series.isWithin(WINDOW, nowNanos)) {
                // The remedy for a past outage, such as a recovery, may be wrong now.
                remedy = Remedy.afterColon(series.reason.defaultRemedy());
            } else if (prefix == null) {
                remedy = series.example.remedy();
            } else if (sharding == null) { // all keys are sharded now
                return remedy != null ? remedy : Remedy.afterColon(series.reason.defaultRemedy());
            } else if (stillSharded.addAll(sharding.allPrefixes().stream()
                    .filter(other -> other.covers(prefix))
                    .toList())) {
                remedy = series.example.remedy().withPrefixesToUnshard(List.copyOf(stillSharded));
            } else if (remedy == null && sharding.allPrefixes().stream().anyMatch(prefix::covers)) {
                remedy = Remedy.afterColon("send the command again to test it, because a narrower prefix is sharded");
            }
        }
        return remedy;
    }

    private Stream<Map<Optional<ShardPrefix>, Series>> snapshot() {
        return partsByKey.values().stream()
                .<Map<Optional<ShardPrefix>, Series>>map(parts -> {
                    synchronized (parts) {
                        return new LinkedHashMap<>(parts);
                    }
                })
                .filter(parts -> !parts.isEmpty());
    }

    private static Series total(Map<Optional<ShardPrefix>, Series> parts) {
        return parts.values().stream().reduce(Series::plus).orElseThrow();
    }
}
