package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.PlacementRule;
import dev.clockwise.Share;
import dev.clockwise.placement.MaglevRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.SlotTableRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.placement.WeightCount;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Does a weight ask for less than one point or slot? Does an active node get nothing? */
final class VanishingWeightCheck implements Check {

    private static final Share ONE = Share.of(1, 1);

    @Override
    public List<Finding> findings(CheckInput input) {
        List<Balance.NodeShare> active = input.active();
        List<Finding> findings = new ArrayList<>();
        if (active.size() < 2) {
            return findings;
        }
        List<Balance.NodeShare> small = new ArrayList<>();
        List<Balance.NodeShare> empty = new ArrayList<>();
        for (Balance.NodeShare each : active) {
            if (cellsAsked(input, each).compareTo(ONE) < 0) {
                small.add(each);
            } else if (each.share().isZero()) {
                empty.add(each);
            }
        }
        if (!small.isEmpty()) {
            findings.add(finding(small, smallRemedy(input)));
        }
        if (!empty.isEmpty()) {
            findings.add(finding(empty, emptyRemedy(input)));
        }
        return findings;
    }

    /** How many points or slots the node's weight asks for; one where the rule does not round to any. */
    private static Share cellsAsked(CheckInput input, Balance.NodeShare node) {
        PlacementRule rule = input.topology().rule();
        if (rule instanceof RingRule ring && ring.hasLabels()) {
            return pointsAsked(input, ring, node);
        }
        long cells = cells(rule);
        return cells == 0 ? ONE : node.ideal().times(Share.of(cells, 1));
    }

    /** Points, or whole labels where a ring divides these among its nodes. */
    private static Share pointsAsked(CheckInput input, RingRule ring, Balance.NodeShare node) {
        if (ring.count() == WeightCount.FIXED) {
            return ONE;
        }
        if (ring.count().isShare()) {
            int labels = ring.points() / ring.pointsPerLabel();
            return node.ideal().times(Share.of((long) labels * input.active().size(), 1));
        }
        return CheckInput.share(node.node().weight()).times(Share.of(ring.points(), 1));
    }

    private static long cells(PlacementRule rule) {
        return rule instanceof SlotsRule slots
                ? 1L << slots.bits()
                : rule instanceof MaglevRule maglev
                        ? maglev.table()
                        : rule instanceof SlotTableRule table ? table.slots() : 0;
    }

    private static Finding finding(List<Balance.NodeShare> nodes, String remedy) {
        Balance.NodeShare worst = Collections.max(nodes, Comparator.comparing(each -> distance(each.ratio())));
        String others = nodes.size() == 1 ? "" : "; " + Wording.count(nodes.size()) + " nodes have this problem";
        return new Finding(
                FindingName.VANISHING_WEIGHT,
                "node " + worst.node().quotedId() + " of weight "
                        + worst.node().weight().toPlainString() + " asks for "
                        + worst.ideal().toPercent(4) + " of keys and gets "
                        + worst.share().toPercent(4) + others,
                worst.ratio().toDouble(),
                "at least one point or slot for each node",
                remedy + ", or drain the node with weight 0");
    }

    /** Raising equal weights helps only in a ring: a table has a fixed number of slots. */
    private static String smallRemedy(CheckInput input) {
        boolean canRaise = input.topology().rule() instanceof RingRule || !areEqual(input.active());
        return (canRaise ? "raise the small weights, or " : "")
                + more(input.topology().rule());
    }

    private static boolean areEqual(List<Balance.NodeShare> nodes) {
        return nodes.stream().map(Balance.NodeShare::ideal).distinct().count() == 1;
    }

    private static String more(PlacementRule rule) {
        return switch (rule.type()) {
            case "slots" -> "set more bits";
            case "maglev" -> "set a larger table";
            case "slot-table" -> "use more slots";
            default -> "set more points";
        };
    }

    /** For a node whose weight is large enough. It has no points, or it lost all of them to other nodes. */
    private static String emptyRemedy(CheckInput input) {
        PlacementRule rule = input.topology().rule();
        if (rule.spaceOfGivenPoints().isPresent()) {
            return "give the node points or slots of its own";
        }
        if (rule instanceof RingRule ring) {
            return "all its points collide: " + HashCheck.wider(ring.pointHash());
        }
        return cells(rule) > 0
                ? more(rule)
                : "raise the small weights, or "
                        + HashCheck.wider(input.placement().keyHash());
    }

    /** The factor between a ratio and 1, up or down. */
    private static Share distance(Share ratio) {
        boolean less = ratio.compareTo(ONE) < 0;
        return less ? ratio.isZero() ? Share.of(Long.MAX_VALUE, 1) : ONE.over(ratio) : ratio;
    }
}
