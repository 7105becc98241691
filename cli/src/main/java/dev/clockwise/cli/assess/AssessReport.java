package dev.clockwise.cli.assess;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.inspect.traffic.Coverage;
import dev.clockwise.inspect.traffic.PrefixRow;
import dev.clockwise.inspect.traffic.TrafficAnalyzer;
import dev.clockwise.topology.document.ShardingFormat;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The result of {@code clockwise assess}. The choice is null if prefixes were proposed, and the coverage for a saved log. */
record AssessReport(
        List<PrefixRow> rows,
        @Nullable Topology choice,
        ServerSample sample,
        TrafficAnalyzer traffic,
        @Nullable Coverage coverage) {

    private static final int NODES = 3;
    private static final int MAX_UNSHARDED_ROWS = 10;

    /** Returns the proposed or chosen topology, with one node that has no address. */
    Topology topology() {
        return choice != null
                ? choice
                : RouterFiles.sharding(
                        safeRows().flatMap(row -> row.shardPrefix().stream()).toList());
    }

    private Stream<PrefixRow> safeRows() {
        return rows.stream().filter(PrefixRow::sharded);
    }

    /** Returns the rows of the chosen prefixes that are unsafe or match no key. */
    private List<PrefixRow> rejectedChoices() {
        return rows.stream()
                .filter(row -> choice != null
                        && !row.sharded()
                        && (shardsAll() || !row.prefix().isEmpty()))
                .toList();
    }

    private boolean shardsAll() {
        return topology().sharding().isEmpty();
    }

    boolean splitsTransactions() {
        return Stream.concat(safeRows(), rejectedChoices().stream()).anyMatch(PrefixRow::batches);
    }

    int databases() {
        return Math.max(sample.databases(), traffic.requirements().highestDatabase() + 1);
    }

    boolean hasProblem() {
        return safeRows().findAny().isEmpty()
                || !rejectedChoices().isEmpty()
                || !traffic.requirements().unsupported().isEmpty();
    }

    private long largestNodeBytes() {
        Placement placement = Placement.of(topology());
        for (int node = 2; node <= NODES; node++) {
            placement = placement.plus("redis-" + node);
        }
        return sample.largestNodeBytes(placement);
    }

    private double keyCommands() {
        return rows.stream().mapToDouble(PrefixRow::commands).sum();
    }

    /** Returns the remarks that suggest a failure after sharding. */
    private List<String> warnings() {
        List<String> warnings = new ArrayList<>();
        if (!traffic.missedCommands().isEmpty()) {
            warnings.add(
                    "The server has counted "
                            + Formatting.list(
                                    traffic.missedCommands(),
                                    traffic.missedCommands().size())
                            + ", but the sample missed them. They can combine keys: rehearse until they have run through the router.");
        }
        for (PrefixRow row : rejectedChoices()) {
            warnings.add(
                    row.databases().isEmpty()
                            ? "No sampled key starts with "
                                    + row.shardPrefix()
                                            .map(ShardingFormat::quoted)
                                            .orElse("anything")
                                    + ": a shard prefix is literal text, without wildcards or escapes; for binary keys, use --shard-hex."
                            : "Sharding " + label(row) + " is not known to be safe (" + row.reason() + ")"
                                    + (row.example().isEmpty() ? "." : ": ") + row.example());
        }
        return warnings;
    }

    private List<String> notes() {
        List<String> notes = new ArrayList<>(
                traffic.requirements().notes(safeRows().map(PrefixRow::prefix).toList()));
        if (coverage != null && coverage.isCutShort()) {
            notes.add(describeGaps(coverage));
        }
        if (coverage == null && traffic.commands() == 0) {
            notes.add("The log is empty, so nothing was checked: record it with redis-cli monitor > FILE.");
        } else if (keyCommands() == 0 && (coverage == null || !coverage.isCutShort())) {
            notes.add("No command used a key, so " + (choice == null ? "all keys stay together" : "nothing was checked")
                    + ": assess again while the applications are busy.");
        } else if (choice == null && safeRows().findAny().isEmpty()) {
            notes.add("No prefix is known to be safe, so added nodes would stay empty: see docs/reference/assess.md.");
        }
        if (sample.keys() > 0 && sample.bytes() == 0) {
            notes.add("The server denies MEMORY USAGE, so sizes are unknown.");
        }
        if (traffic.invalidLines() > 0) {
            notes.add("The log has " + Formatting.plural(traffic.invalidLines(), "line")
                    + " with a truncated command or other text: record whole lines, with redis-cli monitor > FILE.");
        }
        if (rows.stream().anyMatch(PrefixRow::isOverLimit)) {
            notes.add(
                    "Some safe prefixes do not fit, and their parents cover idle or unsafe keys: assess for longer, or"
                            + " judge shorter prefixes with --shard PREFIX.");
        }
        if (traffic.endsAbruptly()) {
            notes.add("The compressed log is incomplete, and was read up to its end.");
        }
        if (safeRows().anyMatch(PrefixRow::hasSerializedLength)) {
            notes.add(
                    "A Java-serialized key starts with its length, so each length has its own prefix, and keys of other"
                            + " lengths stay together. To judge sharding all of them, pass --shard-hex aced000574.");
        }
        List<String> splitWrites =
                safeRows().filter(PrefixRow::splitWrites).map(this::label).toList();
        if (!splitWrites.isEmpty()) {
            notes.add("MSET writes several keys of " + Formatting.list(splitWrites, 5)
                    + ". It is then atomic only within each node:"
                    + " clients can see it half applied, and a node failure can leave it so.");
        }
        if (splitsTransactions()) {
            notes.add(
                    "Plain batches need \"transactions: split\". A transaction without WATCH is then atomic only within each node:"
                            + " clients can see it half applied, and a node failure can leave it so.");
        }
        if (traffic.requirements().needsExactSubscribers()) {
            notes.add("PUBSUB NUMSUB needs \"subscribers: exact\", which uses node connections for each subscriber.");
        }
        notes.add(
                "A sample can miss rare commands, such as those of a nightly job. A router with one node records them: see docs/reference/rehearsal.md.");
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
        warnings().forEach(warning -> terminal.println(Styled.warning("Warning: " + warning)));
        notes().forEach(terminal::println);
    }

    private void addRows(TextTable table, boolean sharded) {
        List<PrefixRow> matching =
                rows.stream().filter(row -> row.sharded() == sharded).toList();
        int shown = sharded || choice != null || matching.size() <= MAX_UNSHARDED_ROWS
                ? matching.size()
                : MAX_UNSHARDED_ROWS - 1;
        for (PrefixRow row : matching.subList(0, shown)) {
            addRow(table, label(row), List.of(row), verdict(row) + ": " + row.reason(), row.example());
        }
        List<PrefixRow> rest = matching.subList(shown, matching.size());
        if (!rest.isEmpty()) {
            addRow(table, "(" + rest.size() + " more)", rest, verdict(rest.get(0)), "see --json");
        }
    }

    private String label(PrefixRow row) {
        return row.shardPrefix()
                .map(ShardPrefix::toString)
                .orElseGet(() -> shardsAll() ? "(all keys)" : "(other keys)");
    }

    private void addRow(TextTable table, String label, List<PrefixRow> group, String verdict, String example) {
        table.addRow(
                label,
                group.stream()
                        .flatMap(row -> row.databases().stream())
                        .distinct()
                        .sorted()
                        .map(String::valueOf)
                        .collect(Collectors.joining(",")),
                percent(group.stream().mapToDouble(PrefixRow::bytes).sum(), (double) sample.bytes()),
                percent(group.stream().mapToDouble(PrefixRow::commands).sum(), keyCommands()),
                verdict,
                example);
    }

    private static String percent(double part, double total) {
        return total == 0 ? "-" : Formatting.percent(part / total);
    }

    private static String verdict(PrefixRow row) {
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
                        row -> json.text(
                                        "prefix",
                                        row.prefix().isEmpty()
                                                ? ""
                                                : row.shardPrefix()
                                                        .flatMap(ShardPrefix::text)
                                                        .orElse(null))
                                .text(
                                        "prefixHex",
                                        row.shardPrefix().map(ShardPrefix::hex).orElse(""))
                                .raw("databases", row.databases().toString())
                                .numberOrNull(
                                        "memoryShare", sized ? Double.valueOf(row.bytes() / sample.bytes()) : null)
                                .number("commandShare", commands == 0 ? 0 : row.commands() / commands)
                                .text("verdict", verdict(row))
                                .text("reason", row.reason())
                                .text("example", row.example()))
                .prefixes(
                        "shardPrefixes",
                        topology().sharding().map(Sharding::allPrefixes).orElse(List.of()))
                .bool("shardAll", shardsAll())
                .array("missedCommands", traffic.missedCommands(), json::text)
                .number("databases", databases())
                .text("transactions", splitsTransactions() ? "split" : "one-node")
                .text("subscribers", traffic.requirements().needsExactSubscribers() ? "exact" : "shared")
                .objects(
                        "unsupported",
                        List.copyOf(traffic.requirements().unsupported().entrySet()),
                        entry -> json.text("command", entry.getKey()).text("reason", entry.getValue()))
                .array(
                        "notes",
                        Stream.concat(warnings().stream(), notes().stream()).toList(),
                        json::text);
    }
}
