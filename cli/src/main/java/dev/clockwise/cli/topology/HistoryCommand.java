package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.Numbers;
import dev.clockwise.cli.plan.Plan;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.document.DocumentException;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Option;

/** {@code clockwise topology history}. */
@Command(
        name = "history",
        description = "Lists the versions: when, who, by which command, and what moved.",
        footer = "  clockwise topology history -t zk://zk-1/cache --last 3")
final class HistoryCommand extends StoreCommand {

    @Option(
            names = "--last",
            paramLabel = "N",
            description = "Only the newest N versions (default: all that the store keeps).")
    private @Nullable String last;

    HistoryCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Versions versions) {
        int most = last == null ? Integer.MAX_VALUE : Numbers.whole("--last", last, 1, 1_000_000, "10");
        List<HistoryEntry> entries = versions.history();
        List<HistoryReport.Step> steps = new ArrayList<>();
        for (int i = Math.max(0, entries.size() - most); i < entries.size(); i++) {
            steps.add(
                    i == 0
                            ? new HistoryReport.Step(entries.get(i), null, null)
                            : step(entries.get(i - 1), entries.get(i)));
        }
        print(new HistoryReport(steps));
        DocumentException problem = versions.problem();
        if (problem != null) {
            terminal.warn("warning: " + problem.getMessage() + "; clockwise topology rollback brings a version back");
        }
        return problem == null ? Exit.FINE : Exit.FOUND;
    }

    private HistoryReport.Step step(HistoryEntry previous, HistoryEntry entry) {
        Plan plan = Plan.of(
                NamedTopology.byVersion(previous.revision()), NamedTopology.byVersion(entry.revision()), terminal);
        return new HistoryReport.Step(entry, previous.revision(), plan);
    }
}
