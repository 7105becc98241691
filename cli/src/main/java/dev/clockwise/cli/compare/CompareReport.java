package dev.clockwise.cli.compare;

import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The result of {@code compare}. Text and JSON only print it.
 *
 * @param name the name of the topology
 * @param epoch its epoch
 * @param scenario the nodes, the joiner and the leaver
 * @param rows the placements that can serve the topology
 * @param unserved those that cannot
 * @param keys how many keys were counted; null without {@code --keys}
 * @param within the greatest max/mean that the advice accepts
 * @param advice which placement to take
 */
record CompareReport(
        String name,
        long epoch,
        Scenario scenario,
        List<Row> rows,
        List<Unserved> unserved,
        @Nullable Long keys,
        double within,
        Advice advice) {

    /** A placement that cannot serve the topology, and why. */
    record Unserved(Candidate candidate, String reason) {}
}
