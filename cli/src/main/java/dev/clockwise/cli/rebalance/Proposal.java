package dev.clockwise.cli.rebalance;

import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.cli.load.LoadForecast;
import dev.clockwise.cli.load.MeasuredLoad;
import dev.clockwise.topology.text.Wording;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * What a measured load calls for.
 *
 * @param verdict in one word
 * @param reason in one line
 * @param forecast the load under the proposed weights, or under the present ones
 * @param movement what the proposed weights move
 */
record Proposal(Verdict verdict, String reason, LoadForecast forecast, Movement movement) {

    /** A node within this factor of the mean is left alone. A move must gain as much. */
    private static final double TOLERANCE = 1.05;

    enum Verdict {
        BALANCED,
        HOT_KEY,
        NO_BETTER_WEIGHTS,
        WEIGHTS;

        String word() {
            return name().toLowerCase(Locale.ROOT).replace('_', '-');
        }
    }

    static Proposal of(Placement present, MeasuredLoad load) {
        Movement none = Movement.of(present, present);
        LoadForecast unchanged = LoadForecast.of(load, none);
        if (unchanged.maxOverMeanNow() <= TOLERANCE) {
            return new Proposal(Verdict.BALANCED, "No node is more than 5 % above the mean.", unchanged, none);
        }
        Optional<String> blame = load.blame();
        if (blame.isPresent()) {
            return new Proposal(Verdict.HOT_KEY, blame.get(), unchanged, none);
        }
        Movement best;
        try {
            best = WeightSearch.best(present, load);
        } catch (IllegalArgumentException e) {
            return new Proposal(
                    Verdict.NO_BETTER_WEIGHTS,
                    "This placement takes no other weights: " + e.getMessage(),
                    unchanged,
                    none);
        }
        LoadForecast forecast = LoadForecast.of(load, best);
        return forecast.maxOverMeanAfter() * TOLERANCE > unchanged.maxOverMeanNow()
                ? new Proposal(
                        Verdict.NO_BETTER_WEIGHTS,
                        "No weights were found that relieve the busiest node by 5 %.",
                        unchanged,
                        none)
                : new Proposal(
                        Verdict.WEIGHTS,
                        "These weights move " + Wording.percent(best.moved()) + " of the keys (" + best.method() + ").",
                        forecast,
                        best);
    }

    /** The options of {@code move} and {@code plan} that set the proposed weights. */
    List<String> weightOptions() {
        return forecast.after().nodes().stream()
                .filter(node ->
                        forecast.before().node(node.id()).orElseThrow().weight().compareTo(node.weight()) != 0)
                .flatMap(node ->
                        Stream.of("--weight", node.id() + "=" + node.weight().toPlainString()))
                .toList();
    }
}
