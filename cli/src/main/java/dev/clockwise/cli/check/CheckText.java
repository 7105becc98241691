package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.check.KeyReport.HeavyKey;
import dev.clockwise.cli.terminal.Styled;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.router.cluster.ClusterAddress;
import dev.clockwise.topology.document.KeyShares;
import dev.clockwise.topology.text.Wording;
import java.util.Comparator;
import java.util.List;

/** A check for people: the findings, then the statistics of the keys, then the weights proposed. */
final class CheckText {

    private static final int LISTED = 24;

    private final CheckReport report;
    private final Terminal terminal;

    CheckText(CheckReport report, Terminal terminal) {
        this.report = report;
        this.terminal = terminal;
    }

    void print() {
        Topology topology = report.input().topology();
        // A cluster's replicas are not in its topology.
        String copies =
                ClusterAddress.isName(report.name()) ? "" : ", " + Wording.copies(topology.replicas()) + " of each key";
        terminal.line(
                Styled.bold(report.name()),
                ": " + topology.rule().type() + " over "
                        + Wording.plural(topology.nodes().size(), "node") + copies + ", epoch " + topology.epoch());
        findings();
        if (!report.zones().isEmpty()) {
            zones();
        }
        KeyReport keys = report.input().keys();
        if (keys != null) {
            keys(keys);
        }
        LoadReport load = report.input().load();
        if (load != null) {
            load(load);
        }
    }

    private void findings() {
        for (Finding finding : report.findings()) {
            terminal.line();
            boolean accepted = report.isAccepted(finding);
            String name = finding.name().toString();
            terminal.line(accepted ? Styled.dim(name + " (accepted)") : Styled.boldWarning(name));
            field("found", finding.found(), accepted);
            field("limit", finding.limit(), accepted);
            field("remedy", finding.remedy(), accepted);
        }
        terminal.line();
        long accepted = report.findings().size() - report.count();
        String count = report.count() == 0 ? "No findings" : Wording.plural(report.count(), "finding");
        terminal.line(Styled.bold(count + (accepted == 0 ? "." : ", " + Wording.count(accepted) + " accepted.")));
        report.hints().forEach(hint -> terminal.line(Styled.dim("Hint: " + hint + ".")));
    }

    private void zones() {
        terminal.line();
        Table table = new Table("IF THIS ZONE IS LOST", ">NODES", ">KEYS UNAVAILABLE", ">KEYS NOT WRITABLE");
        report.zones().stream()
                .sorted(Comparator.comparingDouble(ZoneLoss::unwritable).reversed())
                .limit(LISTED)
                .forEach(loss -> table.row(
                        Wording.cut(loss.zone(), 40),
                        Wording.count(loss.nodes()),
                        Wording.percent(loss.unavailable()),
                        Wording.percent(loss.unwritable())));
        table.print(terminal);
        int more = report.zones().size() - LISTED;
        if (more > 0) {
            terminal.line("… and " + Wording.plural(more, "more zone") + " (--json lists all)");
        }
        terminal.line("counted on " + Wording.count(KeyShares.SAMPLE)
                + " keys, with all other nodes in sync and the default write quorum");
    }

    private void field(String name, String text, boolean dim) {
        String shown = "  " + name + " ".repeat(8 - name.length()) + text;
        terminal.line(dim ? Styled.dim(shown) : shown);
    }

    private void keys(KeyReport keys) {
        terminal.line();
        terminal.line(
                Styled.bold("Keys"),
                ": " + Wording.plural(keys.accesses(), "access", "accesses") + " of about "
                        + Wording.plural(keys.distinct(), "different key")
                        + (keys.isTagged()
                                ? ", with " + Wording.plural(keys.distinctParts(), "different hashed part")
                                : ""));
        terminal.line("Verdict: " + keys.verdict());
        if (!keys.keys().isEmpty()) {
            terminal.line();
            heavy("HEAVIEST KEYS", keys, keys.keys(), keys.keyError());
        }
        if (!keys.prefixes().isEmpty()) {
            terminal.line();
            heavy("HEAVIEST PREFIXES", keys, keys.prefixes(), keys.prefixError());
        }
        if (keys.keys().isEmpty()) {
            terminal.line("no key has more than 0.1 % of the accesses");
        }
    }

    private void heavy(String heading, KeyReport keys, List<HeavyKey> heavies, long error) {
        Table table = new Table(heading, ">ACCESSES", ">PART", "WHERE");
        for (HeavyKey each : heavies) {
            byte[] bytes = each.key().start();
            String key = bytes.length == 0 ? "\"\"" : Wording.key(bytes, 0, bytes.length);
            String text = key + (each.key().isCut() ? "…" : "");
            table.row(
                    text,
                    (each.least() == each.most() ? "" : "≥ ") + Wording.count(each.least()),
                    keys.part(each.least()).toPercent(1),
                    where(each));
        }
        table.print(terminal);
        terminal.line(
                error == 0
                        ? "counted exactly"
                        : "counted in bounded memory: each was accessed at most " + Wording.count(error)
                                + " times more");
    }

    private static String where(HeavyKey heavy) {
        Node node = heavy.node();
        if (node.isNone()) {
            return "spread";
        }
        return heavy.there() >= heavy.least()
                ? "all at " + Wording.id(node)
                : Math.round(100.0 * heavy.there() / heavy.least()) + " % at " + Wording.id(node) + ", the most";
    }

    private void load(LoadReport load) {
        terminal.line();
        terminal.line(
                Styled.bold("Load"),
                ": max/mean " + Wording.ratio(load.fullest().ratio()) + " (measured)");
        LoadReport.Proposal proposal = load.proposal();
        if (proposal == null) {
            terminal.line("No other weights are proposed: " + load.whyNone() + ".");
            return;
        }
        Table table = new Table("NODE", ">LOAD", ">TARGET", ">WEIGHT", ">PROPOSED");
        for (LoadReport.NodeLoad each : load.nodes().stream().limit(LISTED).toList()) {
            table.row(
                    Wording.id(each.node()),
                    Wording.percent(each.load()),
                    Wording.percent(each.target()),
                    each.node().weight().toPlainString(),
                    each.weight().toPlainString());
        }
        table.print(terminal);
        int more = load.nodes().size() - LISTED;
        if (more > 0) {
            terminal.line("… and " + Wording.plural(more, "more node") + " (--json lists all, and the command)");
        }
        terminal.line("These weights move " + Wording.percent(proposal.moved()) + " of keys (" + proposal.method()
                + "). See how:");
        terminal.line("  " + (more > 0 ? "clockwise plan … --weight ID=WEIGHT …" : proposal.command()));
        terminal.line("One step changes a weight at most " + LoadReport.MOST_FACTOR
                + "-fold. It does not help against a hot key.");
        terminal.line("Measure again after the change. Then add this option, which says what the nodes can take:");
        terminal.line("  " + (more > 0 ? "--size ID=OLD_WEIGHT,…" : proposal.sizeOption()));
    }
}
