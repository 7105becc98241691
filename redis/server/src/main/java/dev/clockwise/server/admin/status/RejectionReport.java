package dev.clockwise.server.admin.status;

import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.rejection.Example;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.server.json.ShardingJson;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;

/**
 * The rejections, or the script guard's notices, of one command for one reason.
 *
 * @param recent whether the last one is recent enough to raise a warning
 * @param resolved whether unsharding has removed every cause
 */
public record RejectionReport(
        String reason,
        String severity,
        String command,
        long count,
        long secondsAgo,
        String client,
        String example,
        String remedy,
        Instant lastAt,
        boolean recent,
        boolean resolved,
        List<String> unshard,
        List<String> unshardHex) {

    static RejectionReport of(ServedCluster cluster, RejectionMeter.HistoryEntry entry) {
        RejectionMeter.Series series = entry.series();
        Duration age = Duration.ofNanos(cluster.fleet().controlLoop().nanoTime() - series.lastNanos());
        Example example = series.example();
        Remedy remedy = entry.remedy();
        return new RejectionReport(
                series.reason().label(),
                series.reason().severity().name().toLowerCase(Locale.ROOT),
                series.command(),
                series.count(),
                age.toSeconds(),
                example.client(),
                cluster.showsKeyNames() ? example.withKeys() : example.withoutKeys(),
                remedy == null ? "none is needed, because its prefixes are unsharded now" : remedy.text(),
                Instant.now().minus(age).truncatedTo(ChronoUnit.SECONDS),
                age.compareTo(RejectionMeter.WINDOW) < 0,
                entry.isResolved(),
                ShardingJson.textPrefixes(entry.prefixesToUnshard()),
                ShardingJson.binaryPrefixes(entry.prefixesToUnshard()));
    }
}
