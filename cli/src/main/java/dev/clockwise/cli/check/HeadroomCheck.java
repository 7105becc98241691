package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.cli.compare.Loss;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.List;

/** Can the other nodes take the load when one fails? This assumes that load follows share. */
final class HeadroomCheck implements Check {

    private static final Share ONE = Share.of(1, 1);

    @Override
    public List<Finding> findings(CheckInput input) {
        List<Node> active = input.active().stream().map(Balance.NodeShare::node).toList();
        if (active.isEmpty()) {
            return List.of();
        }
        if (active.size() == 1) {
            return List.of(new Finding(
                    FindingName.NO_HEADROOM,
                    "node " + active.get(0).quotedId() + " is the only active node: when it fails, none is left",
                    null,
                    "a node that can take the load",
                    "add nodes"));
        }
        List<Loss> losses = Loss.each(input.placement(), input.targets());
        Loss worst = Collections.max(losses, Comparator.comparing(Loss::load));
        Share full = used(input).times(worst.load());
        if (full.compareTo(ONE) <= 0) {
            return List.of();
        }
        return List.of(new Finding(
                FindingName.NO_HEADROOM,
                "when " + worst.lost().quotedId() + " fails, node "
                        + worst.fullest().quotedId() + " is "
                        + Wording.percent(full) + " full (" + input.balance().method() + "); "
                        + Wording.count(losses.size()) + " of " + Wording.count(active.size()) + " losses were tried",
                full.toDouble(),
                "100 %, with nodes " + input.utilization().toPlainString() + " % full now (--utilization)",
                remedy(input, active, worst)));
    }

    private static Share used(CheckInput input) {
        return CheckInput.share(input.utilization().movePointLeft(2));
    }

    private static String remedy(CheckInput input, List<Node> active, Loss worst) {
        List<String> ways = new ArrayList<>();
        int percent = (int) Share.of(100, 1).over(worst.load()).toDouble();
        if (percent > 0) {
            ways.add("run the nodes at most " + percent + " % full");
        }
        Node largest = Collections.max(active, Comparator.comparing(input::size));
        boolean alike = active.stream().allMatch(node -> input.size(node).compareTo(input.size(largest)) == 0);
        ways.add(alike ? "add nodes" : "add nodes as large as " + largest.quotedId());
        // Even shares help only if the others together can take all load.
        if (used(input).plus(input.targets().apply(largest)).compareTo(ONE) <= 0) {
            ways.add("divide the keys more evenly");
        }
        return String.join(", or ", ways);
    }
}
