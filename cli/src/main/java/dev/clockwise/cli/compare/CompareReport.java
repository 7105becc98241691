package dev.clockwise.cli.compare;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code compare}.
 *
 * @param name the name of the topology
 * @param epoch the epoch of the topology
 * @param scenario the simulated node changes
 * @param rows the results for each evaluated placement
 * @param skipped the placements that could not be evaluated
 * @param keys the number of keys counted; null without {@code --keys}
 * @param maxRatio the highest max/mean acceptable for the recommendation
 * @param advice the recommended placement
 */
record CompareReport(
        String name,
        long epoch,
        Scenario scenario,
        List<ComparisonRow> rows,
        List<Skipped> skipped,
        @Nullable Long keys,
        double maxRatio,
        Recommendation advice) {

    /** A placement that could not be evaluated, with the reason. */
    record Skipped(Candidate candidate, String reason) {}
}
