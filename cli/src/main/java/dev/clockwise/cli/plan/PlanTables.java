package dev.clockwise.cli.plan;

import dev.clockwise.CopyMovement;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.cli.plan.PlanReport.CountedFlow;
import dev.clockwise.cli.terminal.Bars;
import dev.clockwise.cli.terminal.TextTable;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.List;
import java.util.Objects;

/** Tables and phrases shared by the text and HTML output of {@code plan}. */
final class PlanTables {

    private static final int MAX_ROWS = 24;

    private PlanTables() {}

    /** Returns a table of the largest flows. The report must have at least one flow. */
    static TextTable flowsTable(PlanReport report) {
        List<CountedFlow> flows = report.flows();
        TextTable table = report.keys() == 0
                ? new TextTable("FROM", "TO", ">SHARE", "")
                : new TextTable("FROM", "TO", ">SHARE", ">KEYS", "");
        double largest = flows.get(0).amount().share().toDouble();
        for (CountedFlow flow : flows.subList(0, Math.min(MAX_ROWS, flows.size()))) {
            Share share = flow.amount().share();
            Long keys = flow.amount().keys();
            String bar = Bars.of(share.toDouble() / largest, 30);
            if (keys == null) {
                table.addRow(Formatting.id(flow.from()), Formatting.id(flow.to()), share.toPercent(2), bar);
            } else {
                table.addRow(
                        Formatting.id(flow.from()),
                        Formatting.id(flow.to()),
                        share.toPercent(2),
                        Formatting.count(keys),
                        bar);
            }
        }
        return table.addNote(omittedRowsNote(flows.size(), "smaller flow"));
    }

    private static String omittedRowsNote(int total, String noun) {
        return total > MAX_ROWS
                ? "… and " + Formatting.plural(total - MAX_ROWS, noun) + " (use --json for the full list)"
                : "";
    }

    /** Describes how many arcs change owner, or returns an empty string if the placement has no arcs. */
    static String arcsSummary(PlanReport report) {
        return report.arcs() == 0
                ? ""
                : Formatting.count(report.movedArcs()) + " of " + Formatting.plural(report.arcs(), "arc") + " touched";
    }

    static String listIds(List<Node> nodes) {
        return Formatting.list(nodes.stream().map(Node::quotedId).toList(), 5);
    }

    /** Describes the effect of new addresses, or returns an empty string if there are none. */
    static String addressNote(PlanReport report) {
        List<Node> nodes = RenamedNodes.readdressed(
                report.before().topology(), report.after().topology());
        return nodes.isEmpty()
                ? ""
                : "All keys of " + listIds(nodes)
                        + " change address: clockwise move copies them, but applying the topology does not.";
    }

    static String copiesTitle(CopyChange change) {
        int after = change.movement().copies();
        return (change.before() == after ? "With " : "From " + change.before() + " to ") + Formatting.copies(after)
                + " of each key";
    }

    static String copiesSummary(CopyChange change) {
        if (!change.hasChanges()) {
            return "every copy stays assigned to its node";
        }
        CopyMovement copies = change.movement();
        return copies.created().toPercent(1) + " created, " + copies.kept().toPercent(1) + " kept, "
                + copies.dropped().toPercent(1) + " dropped (" + change.method()
                + "; as a percentage of the number of keys)";
    }

    static TextTable copiesTable(CopyChange change) {
        TextTable table = new TextTable("NODE", ">CREATED", ">KEPT", ">DROPPED");
        int changedNodes = 0;
        for (CopyMovement.NodeCopies nodeCopies : change.movement().nodes()) {
            boolean changed =
                    !nodeCopies.created().isZero() || !nodeCopies.dropped().isZero();
            if (changed && changedNodes++ < MAX_ROWS) {
                table.addRow(
                        Formatting.id(nodeCopies.node()),
                        nodeCopies.created().toPercent(2),
                        nodeCopies.kept().toPercent(2),
                        nodeCopies.dropped().toPercent(2));
            }
        }
        return table.addNote(omittedRowsNote(changedNodes, "more node"));
    }

    /** Describes how many moved keys are not among the examples, or returns an empty string if all are shown. */
    static String omittedKeysNote(PlanReport report) {
        long omitted = Objects.requireNonNullElse(report.moved().keys(), 0L)
                + report.unsharded().movedCount()
                - report.movedKeyExamples().size();
        return omitted > 0 ? " and " + Formatting.count(omitted) + " more (use --cold FILE for the full list)" : "";
    }
}
