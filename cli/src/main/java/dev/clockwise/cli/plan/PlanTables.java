package dev.clockwise.cli.plan;

import dev.clockwise.CopyMovement;
import dev.clockwise.Share;
import dev.clockwise.cli.plan.PlanReport.CountedFlow;
import dev.clockwise.cli.terminal.Bars;
import dev.clockwise.cli.terminal.Table;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Objects;

/** The tables and phrases that both the text and the page show. */
final class PlanTables {

    private static final int LISTED = 24;

    private PlanTables() {}

    /** The largest flows. The report must have one. */
    static Table flows(PlanReport report) {
        List<CountedFlow> flows = report.flows();
        Table table = report.keys() == 0
                ? new Table("FROM", "TO", ">SHARE", "")
                : new Table("FROM", "TO", ">SHARE", ">KEYS", "");
        double largest = flows.get(0).amount().share().toDouble();
        for (CountedFlow flow : flows.subList(0, Math.min(LISTED, flows.size()))) {
            Share share = flow.amount().share();
            Long keys = flow.amount().keys();
            String bar = Bars.of(share.toDouble() / largest, 30);
            if (keys == null) {
                table.row(Wording.id(flow.from()), Wording.id(flow.to()), share.toPercent(2), bar);
            } else {
                table.row(Wording.id(flow.from()), Wording.id(flow.to()), share.toPercent(2), Wording.count(keys), bar);
            }
        }
        return table.note(more(flows.size(), "smaller flow"));
    }

    private static String more(int all, String noun) {
        return all > LISTED ? "… and " + Wording.plural(all - LISTED, noun) + " (--json lists all)" : "";
    }

    /** How many arcs change their owner; empty where the rule has no arcs. */
    static String arcs(PlanReport report) {
        return report.arcs() == 0
                ? ""
                : Wording.count(report.movedArcs()) + " of " + Wording.plural(report.arcs(), "arc") + " touched";
    }

    static String copiesTitle(CopyChange change) {
        int after = change.movement().copies();
        return (change.before() == after ? "With " : "From " + change.before() + " to ") + Wording.copies(after)
                + " of each key";
    }

    static String copiesInAll(CopyChange change) {
        CopyMovement copies = change.movement();
        return copies.created().toPercent(1) + " created, " + copies.kept().toPercent(1) + " kept, "
                + copies.dropped().toPercent(1) + " dropped (" + change.method() + "; one copy of every key is 100 %)";
    }

    static Table copies(CopyChange change) {
        Table table = new Table("NODE", ">CREATED", ">KEPT", ">DROPPED");
        int shown = 0;
        for (CopyMovement.NodeCopies each : change.movement().nodes()) {
            boolean touched = !each.created().isZero() || !each.dropped().isZero();
            if (touched && shown++ < LISTED) {
                table.row(
                        Wording.id(each.node()),
                        each.created().toPercent(2),
                        each.kept().toPercent(2),
                        each.dropped().toPercent(2));
            }
        }
        return table.note(more(shown, "more node"));
    }

    /** How many keys move besides the examples; empty if there are no more. */
    static String moreCold(PlanReport report) {
        long more = Objects.requireNonNullElse(report.moved().keys(), 0L)
                - report.coldKeys().size();
        return more > 0 ? " and " + Wording.count(more) + " more (--cold FILE lists all)" : "";
    }
}
