package dev.clockwise.cli.assess;

import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.cli.assess.prefix.PrefixRow;
import dev.clockwise.mover.traffic.Coverage;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.server.json.ShardingJson;
import java.util.Collection;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The output of {@code assess --json}. */
record AssessJson(
        long commands,
        long skippedLines,
        @Nullable Monitor monitor,
        long keys,
        long sampledKeys,
        @Nullable Long bytes,
        @Nullable Long largestNodeBytes,
        List<Prefix> prefixes,
        List<String> shardPrefixes,
        List<String> shardPrefixesHex,
        boolean shardAll,
        List<String> missedCommands,
        int databases,
        String transactions,
        String subscribers,
        List<Unsupported> unsupported,
        List<String> notes,
        @Nullable Record out) {

    record Monitor(boolean cutShort, @Nullable String reason, long bursts, long monitoredMillis, long totalMillis) {
        static Monitor of(Coverage live) {
            return new Monitor(
                    live.isCutShort(),
                    live.cutShortReason(),
                    live.bursts(),
                    live.monitored().toMillis(),
                    live.duration().toMillis());
        }
    }

    record Prefix(
            @Nullable String prefix,
            String prefixHex,
            Collection<Integer> databases,
            @Nullable Double memoryShare,
            double commandShare,
            String verdict,
            String reason,
            String example) {
        static Prefix of(PrefixRow row, long bytes, double commands) {
            return new Prefix(
                    row.prefix().isEmpty()
                            ? ""
                            : row.shardPrefix().flatMap(ShardPrefix::text).orElse(null),
                    row.shardPrefix().map(ShardPrefix::hex).orElse(""),
                    row.databases(),
                    bytes == 0 ? null : row.bytes() / bytes,
                    commands == 0 ? 0 : row.commands() / commands,
                    AssessReport.verdict(row),
                    row.reason(),
                    row.example());
        }
    }

    record Unsupported(String command, String reason) {}

    static AssessJson of(AssessReport report, @Nullable RouterFiles files) {
        TrafficAnalyzer traffic = report.traffic();
        ServerSample sample = report.sample();
        double commands = report.keyCommands();
        List<ShardPrefix> shardPrefixes =
                report.topology().sharding().map(Sharding::allPrefixes).orElse(List.of());
        AssessNotes remarks = new AssessNotes(report);
        return new AssessJson(
                traffic.commands(),
                traffic.invalidLines(),
                report.coverage() == null ? null : Monitor.of(report.coverage()),
                sample.keys(),
                sample.sampledKeys(),
                sample.bytes() == 0 ? null : sample.bytes(),
                sample.bytes() == 0 ? null : report.largestNodeBytes(),
                report.rows().stream()
                        .map(row -> Prefix.of(row, sample.bytes(), commands))
                        .toList(),
                ShardingJson.textPrefixes(shardPrefixes),
                ShardingJson.binaryPrefixes(shardPrefixes),
                report.shardsAll(),
                traffic.missedCommands(),
                report.databases(),
                report.splitsTransactions() ? "split" : "one-node",
                "exact",
                traffic.requirements().unsupported().entrySet().stream()
                        .map(entry -> new Unsupported(entry.getKey(), entry.getValue()))
                        .toList(),
                Stream.concat(remarks.warnings().stream(), remarks.notes().stream())
                        .toList(),
                files == null ? null : files.toJson());
    }
}
