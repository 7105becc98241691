package dev.clockwise.cli.assess;

import dev.clockwise.Sharding;
import dev.clockwise.cli.assess.prefix.PrefixRow;
import dev.clockwise.mover.traffic.Coverage;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;

/** The remarks that follow the table of an {@link AssessReport}. */
final class AssessNotes {
    private final AssessReport report;
    private final TrafficAnalyzer traffic;

    AssessNotes(AssessReport report) {
        this.report = report;
        this.traffic = report.traffic();
    }

    /** Returns the remarks that suggest a failure after sharding. */
    List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!traffic.missedCommands().isEmpty()) {
            warnings.add(
                    "The server has counted "
                            + Formatting.list(
                                    traffic.missedCommands(),
                                    traffic.missedCommands().size())
                            + ", but the sample missed them. They can combine keys: rehearse until they have run through the router.");
        }
        if (!traffic.commandsInGaps().isEmpty()) {
            warnings.add(
                    Formatting.list(traffic.commandsInGaps(), 5)
                            + " ran in the gaps of the sample, on unknown keys, so sharding is not known to be safe: rehearse first.");
        }
        report.rejectedChoices().forEach(row -> warnings.add(describeRejection(row)));
        return warnings;
    }

    private String describeRejection(PrefixRow row) {
        if (row.databases().isEmpty()) {
            return row.shardPrefix()
                    .map(
                            prefix -> "No sampled key starts with " + ShardingFormat.quoted(prefix)
                                    + ": a shard prefix is literal text, without wildcards or escapes; for binary keys, use --shard-hex.")
                    .orElse("The sample has no keys, so --shard-all could not be judged.");
        }
        return "Sharding " + report.label(row) + " is not known to be safe (" + row.reason() + ")"
                + (row.example().isEmpty() ? "." : ": " + row.example());
    }

    /** Returns what else the operator should know. */
    List<String> notes() {
        Coverage coverage = report.coverage();
        List<String> notes = new ArrayList<>(traffic.requirements()
                .notes(report.safeRows().map(PrefixRow::prefix).toList()));
        if (coverage != null && coverage.isCutShort()) {
            notes.add(describeGaps(coverage));
        }
        if (coverage == null && traffic.commands() == 0) {
            notes.add("The log is empty, so nothing was checked: record it with redis-cli monitor > FILE.");
        } else if (report.keyCommands() == 0 && (coverage == null || !coverage.isCutShort())) {
            notes.add("No command used a key, so "
                    + (report.choice() == null ? "all keys stay together" : "nothing was checked")
                    + ": assess again while the applications are busy.");
        } else if (report.choice() == null && report.safeRows().findAny().isEmpty()) {
            notes.add(
                    "No prefix is known to be safe, so added nodes would stay empty: see docs/reference/choosing-keys.md#assessment.");
        }
        if (report.sample().keys() > 0 && report.sample().bytes() == 0) {
            notes.add("The server denies MEMORY USAGE, so sizes are unknown.");
        }
        if (traffic.invalidLines() > 0) {
            notes.add("The log has " + Formatting.plural(traffic.invalidLines(), "line")
                    + " with a truncated command or other text: record whole lines, with redis-cli monitor > FILE.");
        }
        if (report.rows().stream().anyMatch(PrefixRow::isOverLimit)) {
            notes.add("Some safe prefixes exceed the limit of " + Sharding.MAX_PREFIXES
                    + ", and their parents cover idle or unsafe keys:"
                    + " assess for longer, or judge shorter prefixes with --shard PREFIX.");
        }
        if (report.safeRows().anyMatch(PrefixRow::hasSerializedLength)) {
            notes.add(
                    "A Java-serialized key starts with its length, so each length has its own prefix, and keys of other"
                            + " lengths stay together. To judge sharding all of them, pass --shard-hex aced000574.");
        }
        List<String> splitWrites = report.safeRows()
                .filter(PrefixRow::splitWrites)
                .map(report::label)
                .toList();
        if (!splitWrites.isEmpty()) {
            notes.add("MSET writes several keys of " + Formatting.list(splitWrites, 5)
                    + ". It is then atomic only within each node:"
                    + " clients can see it half applied, and a node failure can leave it so.");
        }
        if (report.splitsTransactions()) {
            notes.add(
                    "Plain batches need \"transactions: split\". A transaction without WATCH is then atomic only within each node:"
                            + " clients can see it half applied, and a node failure can leave it so.");
        }
        notes.add(
                "A sample can miss rare commands, such as those of a nightly job. A router with one node records them: see docs/reference/choosing-keys.md#rehearsal.");
        return notes;
    }

    private static String describeGaps(Coverage coverage) {
        if (coverage.bursts() == 0) {
            return "MONITOR was not run, because " + coverage.cutShortReason()
                    + ": raise maxmemory, or assess again when there is less traffic.";
        }
        return "The sample was cut short, because " + coverage.cutShortReason() + ". MONITOR ran for "
                + Formatting.count(coverage.monitored().toMillis()) + " of "
                + Formatting.count(coverage.duration().toMillis()) + " ms, in "
                + Formatting.plural(coverage.bursts(), "burst")
                + ": to see more, raise --seconds, or assess from a machine near the server when there is less traffic.";
    }
}
