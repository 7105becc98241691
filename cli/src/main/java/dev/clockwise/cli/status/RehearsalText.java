package dev.clockwise.cli.status;

import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.server.admin.status.FleetStatus;
import dev.clockwise.server.admin.status.RehearsalReport;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Locale;

/** Prints the rehearsal of a fleet with one node: since when traffic has been checked, and what would fail. */
final class RehearsalText {
    private static final int MAX_FAILURES = 20;

    private RehearsalText() {}

    static void print(Terminal terminal, FleetStatus cluster) {
        RehearsalReport rehearsal = cluster.rehearsal();
        if (rehearsal == null) {
            return;
        }
        List<RehearsalReport.Failure> failures = rehearsal.failures();
        boolean checked = rehearsal.since() != null;
        terminal.println();
        terminal.println("rehearsal: "
                + (checked ? "traffic checked since " + rehearsal.since() : "no traffic has been checked")
                + (!failures.isEmpty()
                        ? "; on several nodes, these commands would fail:"
                        : checked ? "; no command would fail on several nodes" : ""));
        if (!failures.isEmpty()) {
            printFailures(terminal, failures);
        }
        if (rehearsal.warning() != null) {
            terminal.println(Styled.warning("warning: " + rehearsal.warning()));
        }
        if (!rehearsal.unshardCommand().isEmpty()) {
            terminal.println("To keep their keys together: " + rehearsal.unshardCommand());
        }
        if (failures.stream().anyMatch(failure -> !failure.resolvable())) {
            terminal.println(
                    "Unsharding a prefix does not help every command: see docs/reference/choosing-keys.md#rehearsal");
        }
    }

    private static void printFailures(Terminal terminal, List<RehearsalReport.Failure> failures) {
        TextTable table = new TextTable("COMMAND", "KEYS", "WOULD BE", ">COUNT", "LAST");
        failures.stream()
                .limit(MAX_FAILURES)
                .forEach(failure -> table.addRow(
                        failure.command().toUpperCase(Locale.ROOT),
                        failure.example(),
                        failure.outcome().equals("split") ? "split" : "refused",
                        Formatting.count(failure.count()),
                        failure.lastAt().toString()));
        table.print(terminal);
        if (failures.size() > MAX_FAILURES) {
            terminal.println("use --json to list " + (failures.size() - MAX_FAILURES) + " more");
        }
    }
}
