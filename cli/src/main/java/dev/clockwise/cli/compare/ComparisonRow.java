package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import dev.clockwise.cli.options.StoredCopies;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The comparison results for one placement. A value is null if it could not be computed.
 *
 * @param candidate the placement
 * @param balance its node shares
 * @param copies the distribution of all copies; null if each key has one copy
 * @param memoryBytes its memory use
 * @param keyCounts the results for the user's keys; null without {@code --keys}
 * @param canAddNode whether the placement accepts the added node
 * @param join the movement caused by adding a node
 * @param removals the movement caused by planned node removals
 * @param failures the effect of node failures, without replanning
 * @param errors the reasons why values could not be computed
 */
record ComparisonRow(
        Candidate candidate,
        Balance balance,
        @Nullable StoredCopies copies,
        long memoryBytes,
        @Nullable KeyCounts keyCounts,
        boolean canAddNode,
        @Nullable NodeMovement join,
        @Nullable NodeRemovals removals,
        @Nullable NodeRemovals failures,
        List<String> errors) {

    /** The distribution of the user's keys, and how many of them move when a node is added. */
    record KeyCounts(Balance balance, @Nullable Long movedByJoin) {}

    /** Returns the highest ratio of a node's share to its target share. */
    double maxOverMean() {
        return balance.maxOverMean().toDouble();
    }

    /** Returns whether the topology currently uses this placement. */
    boolean isCurrent() {
        return candidate.isCurrent();
    }

    /** Returns the placement type as written in topology documents. */
    String type() {
        return candidate.rule().type();
    }

    /**
     * Returns the movement between unchanged nodes divided by the ideal movement, for additions or removals, whichever
     * is worse. Returns infinity if unknown.
     */
    double needlessRatio() {
        if (join == null && !Candidates.hasMinimalMovement(candidate.rule())) {
            return Double.POSITIVE_INFINITY;
        }
        double joining = join == null
                ? 0
                : ratio(join.needless().toDouble(), join.ideal().toDouble());
        double leaving = removals == null
                ? 0
                : ratio(removals.meanNeedless().toDouble(), removals.meanIdeal().toDouble());
        return Math.max(joining, leaving);
    }

    private static double ratio(double numerator, double denominator) {
        return denominator == 0 ? 0 : numerator / denominator;
    }
}
