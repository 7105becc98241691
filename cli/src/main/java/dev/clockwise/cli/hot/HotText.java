package dev.clockwise.cli.hot;

import dev.clockwise.cli.load.BusyKey;
import dev.clockwise.cli.load.HotReport;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.time.Instant;
import java.util.List;

/** Prints a {@link HotReport} for people. Stateless. */
final class HotText {

    private HotText() {}

    static void print(HotReport report, Terminal terminal) {
        List<BusyKey> hot = report.hot();
        terminal.line(
                Styled.bold(hot.isEmpty() ? "no hot key" : Wording.plural(hot.size(), "hot key")),
                " in " + Wording.plural(report.routers(), "router") + " (sampled over ten seconds; SENT/S is counted)");
        if (!report.keys().isEmpty()) {
            terminal.line();
            keys(report).print(terminal);
        }
        terminal.line();
        Table nodes = new Table("NODE", ">ASKED/S", ">SENT/S");
        report.nodes().forEach(node -> nodes.row(node.id(), rate(node.commands()), rate(node.sent())));
        nodes.print(terminal);
        if (!hot.isEmpty()) {
            terminal.line();
        }
        hot.forEach(key -> terminal.line(Styled.bold(key.shown()), ": " + remedy(key)));
    }

    private static Table keys(HotReport report) {
        Table table = new Table("KEY", "NODE", ">READS/S", ">WRITES/S", ">OF NODE", "HOT SINCE");
        for (BusyKey key : report.keys()) {
            Instant since = key.hotSince();
            table.row(
                    key.shown(),
                    key.node(),
                    rate(key.reads()),
                    rate(key.writes()),
                    Wording.percent(key.partOfNode()),
                    since == null ? "-" : since.toString());
        }
        boolean hidden = report.keys().stream().anyMatch(key -> key.name() == null);
        return table.note(
                hidden ? "# is a digest: hotKeys.names of the server document, or up --show-keys, shows names" : "");
    }

    private static String remedy(BusyKey key) {
        if (key.remedy().equals(BusyKey.SUB_KEYS)) {
            return "written often, or read in ways that are not cached, such as by quorum; spread it over sub-keys in the application";
        }
        return key.cached()
                ? "mostly read; the near cache answers it"
                : "mostly read; the near cache can answer it (up --near-cache, or nearCache: {})";
    }

    private static String rate(double rate) {
        return Wording.count(Math.round(rate));
    }
}
