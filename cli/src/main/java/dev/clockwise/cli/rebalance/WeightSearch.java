package dev.clockwise.cli.rebalance;

import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.cli.load.LoadForecast;
import dev.clockwise.cli.load.MeasuredLoad;
import dev.clockwise.planner.Planner;
import java.math.BigDecimal;
import java.math.MathContext;
import java.math.RoundingMode;
import java.util.ArrayList;
import java.util.List;

/**
 * Searches for weights that give all nodes the same load. Moved keys carry the load of their source node, so one
 * proportional correction is not enough; the search alternates between forecasting and correcting.
 */
final class WeightSearch {

    private static final int MAX_ITERATIONS = 16;

    /** The exponent that damps each correction, because a full correction overshoots. */
    private static final double DAMPING = 0.7;

    /** The largest factor by which a weight may be raised or lowered. */
    private static final double MAX_WEIGHT_FACTOR = 4;

    /** Rounds weights to three significant digits, because load measurements are no more precise than that. */
    private static final MathContext WEIGHT_PRECISION = new MathContext(3);

    private static final double TARGET_RATIO = 1.01;

    private WeightSearch() {}

    /**
     * Returns the key movement from the current weights to the best weights found. The movement is empty if no better
     * weights were found.
     */
    static Movement findBest(Placement current, MeasuredLoad load) {
        Topology before = current.topology();
        Movement best = Movement.of(current, current);
        LoadForecast forecast = LoadForecast.of(load, best);
        double bestRatio = forecast.maxOverMeanAfter();
        for (int step = 0; step < MAX_ITERATIONS && bestRatio > TARGET_RATIO; step++) {
            Topology reweighted = adjustWeights(
                    before, forecast, load.totalRate() / load.ratesByNode().size());
            Topology planned = Planner.of(before.rule())
                    .map(planner -> planner.plan(before, reweighted))
                    .orElse(reweighted);
            Movement movement = Movement.of(current, current.changedTo(planned));
            forecast = LoadForecast.of(load, movement);
            if (forecast.maxOverMeanAfter() < bestRatio) {
                bestRatio = forecast.maxOverMeanAfter();
                best = movement;
            }
        }
        return best;
    }

    private static Topology adjustWeights(Topology before, LoadForecast forecast, double mean) {
        List<Node> nodes = new ArrayList<>();
        for (Node node : before.nodes()) {
            if (!node.isActive()) {
                nodes.add(node);
                continue;
            }
            double originalWeight = node.weight().doubleValue();
            double previousWeight =
                    forecast.after().node(node.id()).orElseThrow().weight().doubleValue();
            double newWeight =
                    previousWeight * Math.pow(mean / forecast.expected().getOrDefault(node.id(), mean), DAMPING);
            nodes.add(node.withWeight(BigDecimal.valueOf(Math.max(
                            originalWeight / MAX_WEIGHT_FACTOR,
                            Math.min(originalWeight * MAX_WEIGHT_FACTOR, newWeight)))
                    .round(WEIGHT_PRECISION)
                    .setScale(Node.MAX_WEIGHT_DECIMALS, RoundingMode.UP)
                    .min(Node.MAX_WEIGHT)));
        }
        return before.withRuleAndNodes(before.rule(), nodes).withEpoch(before.nextEpoch());
    }
}
