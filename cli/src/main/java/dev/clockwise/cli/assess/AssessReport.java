package dev.clockwise.cli.assess;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.inspect.traffic.Coverage;
import dev.clockwise.inspect.traffic.PrefixAnalysis.Row;
import dev.clockwise.inspect.traffic.TrafficAnalyzer;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The result of {@code clockwise assess}. The coverage is null for a saved log. */
record AssessReport(
        List<Row> rows,
        ServerSample sample,
        TrafficAnalyzer traffic,
        @Nullable Coverage coverage) {

    private static final int NODES = 3;
    private static final int MAX_ROWS_PER_VERDICT = 10;

    List<String> shardPrefixes() {
        return rows.stream().filter(Row::sharded).map(Row::prefix).sorted().toList();
    }

    boolean splitsTransactions() {
        return rows.stream().anyMatch(row -> row.sharded() && row.batches());
    }

    int databases() {
        return Math.max(sample.databases(), traffic.requirements().highestDatabase() + 1);
    }

    boolean hasProblem() {
        return shardPrefixes().isEmpty()
                || !traffic.requirements().unsupported().isEmpty();
    }

    private long largestNodeBytes() {
        double sharded =
                rows.stream().filter(Row::sharded).mapToDouble(Row::bytes).sum();
        return Math.round(sample.bytes() - sharded + sharded / NODES);
    }

    private double keyCommands() {
        return rows.stream().mapToDouble(Row::commands).sum();
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>(traffic.requirements().notes(shardPrefixes()));
        if (coverage != null && coverage.isCutShort()) {
            notes.add(describeGaps(coverage));
        }
        if (keyCommands() == 0 && (coverage == null || !coverage.isCutShort())) {
            notes.add(
                    "No command used a key, so all keys stay together: assess again while the applications are busy.");
        } else if (shardPrefixes().isEmpty()) {
            notes.add("No prefix is known to be safe, so added nodes would stay empty: see docs/reference/assess.md.");
        }
        if (sample.keys() > 0 && sample.bytes() == 0) {
            notes.add("The server denies MEMORY USAGE, so sizes are unknown.");
        }
        if (traffic.invalidLines() > 0) {
            notes.add("Skipped " + Formatting.plural(traffic.invalidLines(), "line")
                    + " with a truncated command or other text.");
        }
        if (splitsTransactions()) {
            notes.add(
                    "Plain batches need \"transactions: split\". A transaction without WATCH is then atomic only within each node:"
                            + " clients can see it half applied, and a node failure can leave it so.");
        }
        if (traffic.requirements().needsExactSubscribers()) {
            notes.add("PUBSUB NUMSUB needs \"subscribers: exact\", which uses node connections for each subscriber.");
        }
        notes.add("A sample can miss rare commands, such as those of a nightly job.");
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

    void print(Terminal terminal) {
        terminal.println("Sampled " + Formatting.plural(traffic.commands(), "command")
                + (sample.keys() == 0
                        ? "."
                        : " and " + Formatting.count(sample.sampledKeys()) + " of "
                                + Formatting.plural(sample.keys(), "key") + "."));
        terminal.println();
        if (!rows.isEmpty()) {
            TextTable table = new TextTable("prefix", "database", ">memory", ">commands", "verdict", "example");
            addRows(table, true);
            addRows(table, false);
            table.print(terminal);
            terminal.println();
        }
        if (sample.bytes() > 0) {
            terminal.println("With " + NODES + " nodes, the largest is expected to hold "
                    + Formatting.bytes(largestNodeBytes()) + " of " + Formatting.bytes(sample.bytes()) + ".");
        }
        traffic.requirements()
                .unsupported()
                .forEach((command, reason) ->
                        terminal.println(Styled.warning("Unsupported: " + command + " (" + reason + ")")));
        notes().forEach(terminal::println);
    }

    private void addRows(TextTable table, boolean sharded) {
        List<Row> matching =
                rows.stream().filter(row -> row.sharded() == sharded).toList();
        int shown = matching.size() > MAX_ROWS_PER_VERDICT ? MAX_ROWS_PER_VERDICT - 1 : matching.size();
        for (Row row : matching.subList(0, shown)) {
            addRow(
                    table,
                    row.prefix().isEmpty() ? "(other keys)" : row.prefix(),
                    List.of(row),
                    verdict(row) + ": " + row.reason(),
                    row.example());
        }
        List<Row> rest = matching.subList(shown, matching.size());
        if (!rest.isEmpty()) {
            addRow(table, "(" + rest.size() + " more)", rest, verdict(rest.get(0)), "see --json");
        }
    }

    private void addRow(TextTable table, String label, List<Row> group, String verdict, String example) {
        table.addRow(
                label,
                group.stream()
                        .flatMap(row -> row.databases().stream())
                        .distinct()
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(",")),
                percent(group.stream().mapToDouble(Row::bytes).sum(), (double) sample.bytes()),
                percent(group.stream().mapToDouble(Row::commands).sum(), keyCommands()),
                verdict,
                example);
    }

    private static String percent(double part, double total) {
        return total == 0 ? "-" : Formatting.percent(part / total);
    }

    private static String verdict(Row row) {
        return row.sharded() ? "shard" : "together";
    }

    void write(Json json) {
        boolean sized = sample.bytes() > 0;
        double commands = keyCommands();
        json.number("commands", traffic.commands())
                .number("skippedLines", traffic.invalidLines())
                .objectOrNull(
                        "monitor",
                        coverage,
                        live -> json.bool("cutShort", live.isCutShort())
                                .text("reason", live.cutShortReason())
                                .number("bursts", live.bursts())
                                .number("monitoredMillis", live.monitored().toMillis())
                                .number("totalMillis", live.duration().toMillis()))
                .number("keys", sample.keys())
                .number("sampledKeys", sample.sampledKeys())
                .numberOrNull("bytes", sized ? Long.valueOf(sample.bytes()) : null)
                .numberOrNull("largestNodeBytes", sized ? Long.valueOf(largestNodeBytes()) : null)
                .objects(
                        "prefixes",
                        rows,
                        row -> json.text("prefix", row.prefix())
                                .raw("databases", row.databases().toString())
                                .numberOrNull(
                                        "memoryShare", sized ? Double.valueOf(row.bytes() / sample.bytes()) : null)
                                .number("commandShare", commands == 0 ? 0 : row.commands() / commands)
                                .text("verdict", verdict(row))
                                .text("reason", row.reason())
                                .text("example", row.example()))
                .array("shardPrefixes", shardPrefixes(), json::text)
                .number("databases", databases())
                .text("transactions", splitsTransactions() ? "split" : "one-node")
                .text("subscribers", traffic.requirements().needsExactSubscribers() ? "exact" : "shared")
                .objects(
                        "unsupported",
                        List.copyOf(traffic.requirements().unsupported().entrySet()),
                        entry -> json.text("command", entry.getKey()).text("reason", entry.getValue()))
                .array("notes", notes(), json::text);
    }
}
