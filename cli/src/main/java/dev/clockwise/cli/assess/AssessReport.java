package dev.clockwise.cli.assess;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Topology;
import dev.clockwise.cli.assess.prefix.PrefixRow;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.mover.traffic.Coverage;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.topology.internal.text.Formatting;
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

    Stream<PrefixRow> safeRows() {
        return rows.stream().filter(PrefixRow::sharded);
    }

    /** Returns the rows of the chosen prefixes that are unsafe or match no key. */
    List<PrefixRow> rejectedChoices() {
        return rows.stream()
                .filter(row -> choice != null
                        && !row.sharded()
                        && (shardsAll() || !row.prefix().isEmpty()))
                .toList();
    }

    boolean shardsAll() {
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
                || !traffic.commandsInGaps().isEmpty()
                || !traffic.requirements().unsupported().isEmpty();
    }

    long largestNodeBytes() {
        Placement placement = Placement.of(topology());
        for (int node = 2; node <= NODES; node++) {
            placement = placement.plus("redis-" + node);
        }
        return sample.largestNodeBytes(placement);
    }

    double keyCommands() {
        return rows.stream().mapToDouble(PrefixRow::commands).sum();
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
        AssessNotes remarks = new AssessNotes(this);
        remarks.warnings().forEach(warning -> terminal.println(Styled.warning("Warning: " + warning)));
        remarks.notes().forEach(terminal::println);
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

    String label(PrefixRow row) {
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

    static String verdict(PrefixRow row) {
        return row.sharded() ? "shard" : "together";
    }
}
