package dev.clockwise.cli.balance;

import dev.clockwise.Balance;
import dev.clockwise.cli.terminal.Bars;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;

/** Prints a {@link BalanceReport} for people. */
final class BalanceText {

    private BalanceText() {}

    static void print(BalanceReport report, Terminal terminal) {
        String nodes = Wording.plural(report.shares().nodes().size(), "node");
        terminal.line(Styled.bold(report.topology().rule().type() + " over " + nodes + ", epoch "
                + report.topology().epoch()));
        table(report).print(terminal);
        terminal.line(summary(report.shares()));
        if (report.counted() != null) {
            terminal.line(summary(report.counted().balance()) + " over "
                    + Wording.plural(report.counted().keys(), "key"));
        }
    }

    private static Table table(BalanceReport report) {
        Table table = report.counted() == null
                ? new Table("NODE", ">WEIGHT", ">SHARE", ">ASKED", ">RATIO", "")
                : new Table("NODE", ">WEIGHT", ">SHARE", ">ASKED", ">RATIO", ">KEYS", "");
        double largest = report.shares().nodes().stream()
                .mapToDouble(owned -> owned.share().toDouble())
                .reduce(1e-9, Math::max);
        for (Balance.NodeShare owned : report.shares().nodes()) {
            List<String> cells = new ArrayList<>(List.of(
                    owned.node().id(),
                    owned.node().weight().toPlainString(),
                    owned.share().toPercent(2),
                    owned.ideal().toPercent(2),
                    owned.node().isActive() ? Wording.ratio(owned.ratio()) : "drained"));
            if (report.counted() != null) {
                cells.add(Wording.count(report.counted().keysOf(owned.node().id())));
            }
            cells.add(Bars.of(owned.share().toDouble() / largest, 30));
            table.row(cells.toArray(String[]::new));
        }
        return table;
    }

    private static String summary(Balance balance) {
        return "max/mean " + Wording.ratio(balance.maxOverMean()) + ", min/mean " + Wording.ratio(balance.minOverMean())
                + " (" + balance.method() + ")";
    }
}
