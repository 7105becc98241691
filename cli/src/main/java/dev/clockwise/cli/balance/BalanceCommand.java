package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.KeyBalance;
import dev.clockwise.Placement;
import dev.clockwise.cli.keys.KeyLines;
import dev.clockwise.cli.keys.KeySource;
import dev.clockwise.cli.keys.RawOption;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** {@code clockwise balance}: how even the shares are. */
@Command(
        name = "balance",
        description = "Prints each node's exact share of the keys against what its weight asks for.",
        footer = {
            "  clockwise balance --nodes cache-1,cache-2,cache-3=2",
            "  clockwise balance -t examples/weighted.yaml --keys keys.txt",
            "  clockwise balance -t examples/weighted.yaml --json",
            "",
            "Exit code 1 where no key has an owner, because no node has a weight above 0."
        })
public final class BalanceCommand extends ReportCommand {

    @Mixin
    private TopologyOptions topology = new TopologyOptions();

    @Option(
            names = "--keys",
            paramLabel = "FILE",
            description = "Count these keys too, one a line; - for standard input.")
    private @Nullable Path keys;

    @Mixin
    private RawOption raw = new RawOption();

    public BalanceCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    public Integer call() {
        Placement placement = topology.place(terminal);
        KeyBalance counter = null;
        if (keys != null) {
            KeyTally tally = new KeyTally(placement);
            KeyLines.count(KeySource.of(keys, raw), terminal, KeyLines.threads(), tally);
            counter = tally.balance();
        }
        Balance balance = Phase.of(terminal, "adding up shares", () -> Balance.of(placement));
        BalanceReport report = new BalanceReport(placement.topology(), balance, counter);
        print(() -> BalanceText.print(report, terminal), report::write);
        if (placement.ownership().nodes().isEmpty()) {
            terminal.out().flush();
            terminal.warn(TopologyOptions.NO_OWNER);
            return Exit.FOUND;
        }
        return Exit.FINE;
    }
}
