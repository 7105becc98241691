package dev.clockwise.cli.hot;

import dev.clockwise.cli.load.HotReport;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.server.admin.status.BusyKey;
import dev.clockwise.topology.internal.text.Formatting;
import java.time.Instant;
import java.util.List;

/** Renders a {@link HotReport} as text. */
final class HotText {

    private HotText() {}

    static void print(HotReport report, Terminal terminal) {
        List<BusyKey> hot = report.hotKeys();
        terminal.println(
                Styled.bold(hot.isEmpty() ? "no hot keys" : Formatting.plural(hot.size(), "hot key")),
                " on " + Formatting.plural(report.routers(), "router") + " (sampled over 10 seconds; SENT/S is exact)");
        if (!report.keys().isEmpty()) {
            terminal.println();
            keyTable(report).print(terminal);
        }
        terminal.println();
        TextTable nodes = new TextTable("NODE", ">ASKED/S", ">SENT/S");
        report.nodes()
                .forEach(node -> nodes.addRow(
                        node.id(), formatRate(node.commandsPerSecond()), formatRate(node.sentPerSecond())));
        nodes.print(terminal);
        if (!hot.isEmpty()) {
            terminal.println();
        }
        hot.forEach(key -> terminal.println(Styled.bold(key.displayName()), ": " + remedy(key)));
        if (hot.stream().anyMatch(key -> !key.cached() && key.readsPerSecond() > key.writesPerSecond())) {
            terminal.println(
                    "if the fleet has replicas and no read policy yet, a policy can spread a key's reads over its copies (use clockwise up --read-from any, or add \"readPolicy: { from: any }\" to the server document)");
        }
    }

    private static TextTable keyTable(HotReport report) {
        TextTable table = new TextTable("KEY", "NODE", ">READS/S", ">WRITES/S", ">OF NODE", "HOT SINCE");
        for (BusyKey key : report.keys()) {
            Instant since = key.hotSince();
            table.addRow(
                    key.displayName(),
                    key.node(),
                    formatRate(key.readsPerSecond()),
                    formatRate(key.writesPerSecond()),
                    Formatting.percent(key.partOfNode()),
                    since == null ? "-" : since.toString());
        }
        boolean namesHidden = report.keys().stream().anyMatch(key -> key.name() == null);
        return table.addNote(
                namesHidden
                        ? "# marks a key digest: to show key names, use up --show-keys or hotKeys.names in the"
                                + " server document"
                        : "");
    }

    private static String remedy(BusyKey key) {
        if (key.remedy().equals(BusyKey.SUB_KEYS)) {
            return "frequent writes or uncacheable reads (such as quorum reads); split it into several keys in"
                    + " the application";
        }
        return key.cached()
                ? "mostly reads; served from the near cache"
                : "mostly reads; the near cache can serve it (use clockwise up --near-cache, or add"
                        + " \"nearCache: {}\" to the server document)";
    }

    private static String formatRate(double rate) {
        return Formatting.count(Math.round(rate));
    }
}
