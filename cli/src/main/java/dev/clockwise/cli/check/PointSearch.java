package dev.clockwise.cli.check;

import dev.clockwise.Balance;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.placement.RingRule;
import dev.clockwise.placement.WeightCount;
import java.math.BigDecimal;
import java.math.RoundingMode;

/**
 * Finds how many points a ring needs. It doubles the points until the ring is even enough, then halves the interval.
 * More points are not always more even, so a smaller number may do as well.
 *
 * @param points a number that does, or the largest that was tried if none did
 * @param maxOverMean the balance of that ring
 */
record PointSearch(int points, Share maxOverMean) {

    /** The largest ring that is tried. */
    private static final int MOST_POINTS = RingRule.DEFAULT_MAX_POINTS;

    /** Halving ends within a sixteenth of the answer. */
    private static final int CLOSE = 16;

    /** Searches beyond the points that {@code rule} has now, whose max/mean is {@code now}. */
    static PointSearch of(Topology topology, RingRule rule, Share now, Share wanted) {
        int last = (int) Math.max(rule.points(), mostPoints(topology, rule));
        int tooFew = rule.points();
        PointSearch tried = new PointSearch(tooFew, now);
        while (tried.points < last && !tried.keeps(wanted)) {
            tooFew = tried.points;
            tried = tried(topology, rule, (int) Math.min(2L * tooFew, last));
        }
        while (tried.keeps(wanted) && tried.points - tooFew > Math.max(1, tried.points / CLOSE)) {
            PointSearch middle = tried(topology, rule, (tooFew + tried.points) >>> 1);
            if (middle.keeps(wanted)) {
                tried = middle;
            } else {
                tooFew = middle.points;
            }
        }
        return tried;
    }

    private static PointSearch tried(Topology topology, RingRule rule, int points) {
        return new PointSearch(
                points, Balance.of(rule.withPoints(points).place(topology)).maxOverMean());
    }

    /** The most points per unit of weight, or per node, that stay within the cap, whatever rounding adds. */
    private static long mostPoints(Topology topology, RingRule rule) {
        boolean perNode = rule.count().isShare() || rule.count() == WeightCount.FIXED;
        BigDecimal units = topology.nodes().stream()
                .filter(Node::isActive)
                .map(node -> perNode ? BigDecimal.ONE : node.weight())
                .reduce(BigDecimal.ZERO, BigDecimal::add);
        long cap = (long) Math.min(rule.maxPoints(), MOST_POINTS)
                - topology.nodes().size();
        BigDecimal most = BigDecimal.valueOf(Math.max(0, cap)).divide(units, 0, RoundingMode.DOWN);
        return most.min(BigDecimal.valueOf(MOST_POINTS)).longValueExact();
    }

    boolean keeps(Share wanted) {
        return maxOverMean.compareTo(wanted) <= 0;
    }
}
