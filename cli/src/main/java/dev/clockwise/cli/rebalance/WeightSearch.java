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
 * Looks for weights under which all nodes have the same load. A node's new keys bring the load of the nodes that they come
 * from. So one division is not enough, and it corrects the weights again by each forecast. Stateless.
 */
final class WeightSearch {

    private static final int MOST_STEPS = 16;

    /** A full step overshoots. */
    private static final double DAMPING = 0.7;

    /** A weight changes at most so many times over. */
    private static final double MOST_FACTOR = 4;

    /** Measured load is not more precise than this. */
    private static final MathContext DIGITS = new MathContext(3);

    private static final double EVEN_ENOUGH = 1.01;

    private WeightSearch() {}

    /** The movement to the best weights that it finds. It moves nothing if none are better. */
    static Movement best(Placement present, MeasuredLoad load) {
        Topology before = present.topology();
        Movement best = Movement.of(present, present);
        LoadForecast last = LoadForecast.of(load, best);
        double lowest = last.maxOverMeanAfter();
        for (int step = 0; step < MOST_STEPS && lowest > EVEN_ENOUGH; step++) {
            Topology wanted =
                    corrected(before, last, load.total() / load.nodes().size());
            Topology planned = Planner.of(before.rule())
                    .map(planner -> planner.plan(before, wanted))
                    .orElse(wanted);
            Movement movement = Movement.of(present, present.changedTo(planned));
            last = LoadForecast.of(load, movement);
            if (last.maxOverMeanAfter() < lowest) {
                lowest = last.maxOverMeanAfter();
                best = movement;
            }
        }
        return best;
    }

    private static Topology corrected(Topology before, LoadForecast last, double mean) {
        List<Node> nodes = new ArrayList<>();
        for (Node node : before.nodes()) {
            if (!node.isActive()) {
                nodes.add(node);
                continue;
            }
            double first = node.weight().doubleValue();
            double tried = last.after().node(node.id()).orElseThrow().weight().doubleValue();
            double next = tried * Math.pow(mean / last.expected().getOrDefault(node.id(), mean), DAMPING);
            nodes.add(node.withWeight(
                    BigDecimal.valueOf(Math.max(first / MOST_FACTOR, Math.min(first * MOST_FACTOR, next)))
                            .round(DIGITS)
                            .setScale(Node.MAX_WEIGHT_DECIMALS, RoundingMode.UP)
                            .min(Node.MAX_WEIGHT)));
        }
        return Topology.of(before.rule(), nodes).withReplicas(before.replicas()).withEpoch(before.nextEpoch());
    }
}
