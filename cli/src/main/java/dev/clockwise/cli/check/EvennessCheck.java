package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Share;
import dev.clockwise.placement.RingRule;
import dev.clockwise.topology.text.Wording;
import java.util.List;

/** Are the shares even enough? For a ring, the remedy says how many points would do. */
final class EvennessCheck implements Check {

    @Override
    public List<Finding> findings(CheckInput input) {
        Share now = input.balance().maxOverMean();
        if (now.compareTo(input.wanted()) <= 0) {
            return List.of();
        }
        FindingName name = FindingName.UNEVEN_SHARES;
        String remedy = "find a more even placement with " + input.compareCommand();
        if (input.topology().rule() instanceof RingRule ring
                && ring.hasLabels()
                && ring.label().isNumbered()) {
            name = FindingName.TOO_FEW_POINTS;
            PointSearch best = PointSearch.of(input.topology(), ring, now, input.wanted());
            String tried = " (max/mean " + Wording.ratio(best.maxOverMean()) + ", tried)";
            remedy = best.keeps(input.wanted())
                    ? "set points: " + best.points() + tried + ", or " + remedy
                    : "even " + Wording.count(best.points()) + " points are too few" + tried + ": " + remedy;
        }
        Balance.NodeShare fullest = input.fullest();
        String found = "max/mean " + Wording.ratio(now) + " ("
                + input.balance().method() + "): node "
                + fullest.node().quotedId() + " has " + Wording.percent(fullest.share()) + ", but its weight asks for "
                + Wording.percent(fullest.ideal());
        return List.of(new Finding(name, found, now.toDouble(), input.balanceLimit(), remedy));
    }
}
