package dev.clockwise.server.admin;

import dev.clockwise.ShardPrefix;
import dev.clockwise.router.internal.error.Remedy;
import dev.clockwise.router.internal.rejection.Example;
import dev.clockwise.router.internal.rejection.RejectionMeter;
import dev.clockwise.server.admin.status.FleetSnapshot;
import dev.clockwise.server.admin.status.RouterView;
import dev.clockwise.server.admin.status.ServedCluster;
import dev.clockwise.server.admin.status.SuggestedCommands;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.topology.internal.json.Json;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Locale;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Writes a listener's rejections and script notices for {@code /status} and the fleet view. */
final class RejectionJson {
    private static final int MAX_RECENT = 20;
    private static final int MAX_HISTORY = 200;

    private RejectionJson() {}

    static void write(Json json, ServedCluster cluster) {
        json.objects(
                "rejections",
                cluster.recentRejections().stream().limit(MAX_RECENT).toList(),
                series -> writeSeries(json, cluster, series, series.example().remedy()));
        writeHistory(json, cluster, "rejectionHistory", cluster.rejectionHistory());
        writeHistory(json, cluster, "scriptNotices", cluster.scriptNotices());
    }

    private static void writeHistory(
            Json json, ServedCluster cluster, String name, List<RejectionMeter.HistoryEntry> history) {
        json.objects(name, history.stream().limit(MAX_HISTORY).toList(), entry -> {
            Instant lastAt = Instant.now().minus(age(cluster, entry.series())).truncatedTo(ChronoUnit.SECONDS);
            writeSeries(json, cluster, entry.series(), entry.remedy());
            json.text("lastAt", lastAt.toString())
                    .bool("recent", age(cluster, entry.series()).compareTo(RejectionMeter.WINDOW) < 0)
                    .bool("resolved", entry.isResolved())
                    .prefixes("unshard", entry.prefixesToUnshard());
        });
    }

    static void writeUnshardCommand(Json json, FleetSnapshot fleet) {
        Stream<ShardPrefix> prefixes =
                fleet.cluster().rejectionHistory().stream().flatMap(entry -> entry.prefixesToUnshard().stream());
        json.text("unshardCommand", new SuggestedCommands(List.of(RouterView.of(fleet)), true).unshard(prefixes));
    }

    private static void writeSeries(
            Json json, ServedCluster cluster, RejectionMeter.Series series, @Nullable Remedy remedy) {
        boolean showKeys = cluster.listener().hotKeyOptions().names() == HotKeyOptions.Names.SHOWN;
        Example example = series.example();
        json.text("reason", series.reason().label())
                .text("severity", series.reason().severity().name().toLowerCase(Locale.ROOT))
                .text("command", series.command())
                .number("count", series.count())
                .number("secondsAgo", age(cluster, series).toSeconds())
                .text("client", example.client())
                .text("example", showKeys ? example.withKeys() : example.withoutKeys())
                .text(
                        "remedy",
                        remedy == null ? "none is needed, because its prefixes are unsharded now" : remedy.text());
    }

    private static Duration age(ServedCluster cluster, RejectionMeter.Series series) {
        return Duration.ofNanos(cluster.fleet().controlLoop().nanoTime() - series.lastNanos());
    }
}
