package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.KeyReader;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.internal.placement.Ownership;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise balance}: shows how evenly keys are distributed. */
@Command(
        name = "balance",
        description = "Show each node's share of the keys, compared with its weight.",
        footer = {
            "  clockwise balance --nodes cache-1,cache-2,cache-3=2",
            "  clockwise balance -t examples/weighted.yaml --keys keys.txt",
            "  clockwise balance -t examples/weighted.yaml --json",
            "",
            "Exits with 1 if keys have no owner because no node has a weight above 0."
        })
public final class BalanceCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Also count the keys in this file, one per line (- for standard input).")
    private @Nullable Path keyFile;

    @Mixin
    private RawOption raw = new RawOption();

    public BalanceCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        Placement placement = topology.buildPlacement(terminal);
        KeyBalance keyCounts = null;
        if (keyFile != null) {
            OwnerCounter ownerCounter = new OwnerCounter(placement);
            KeyReader.count(
                    KeySource.of(keyFile, raw).withWarning(topology.hashTagWarning()),
                    terminal,
                    KeyReader.defaultThreads(),
                    ownerCounter);
            keyCounts = ownerCounter.balance();
        }
        Balance balance = BusyIndicator.run(terminal, "computing shares", () -> Balance.of(placement));
        int replicas = placement.topology().replicas();
        StoredCopies copies = replicas == 1
                ? null
                : BusyIndicator.run(terminal, "computing copies", () -> StoredCopies.of(placement, replicas));
        BalanceReport report = new BalanceReport(placement.topology(), balance, copies, keyCounts);
        print(() -> BalanceText.print(report, terminal), report::toJson);
        if (Ownership.of(placement).nodes().isEmpty()) {
            terminal.out().flush();
            terminal.warn(TopologyOptions.NO_OWNER_WARNING);
            return ExitCodes.PROBLEM_FOUND;
        }
        return ExitCodes.OK;
    }
}
