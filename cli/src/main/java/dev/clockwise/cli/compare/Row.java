package dev.clockwise.cli.compare;

import dev.clockwise.Balance;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The figures of one placement. A figure is null if it cannot be worked out.
 *
 * @param candidate the placement
 * @param balance its shares
 * @param bytes its memory
 * @param counted the user's keys in it; null without {@code --keys}
 * @param takesJoiner whether it can place the joiner
 * @param join what the join moves
 * @param leaves what planned leaves move
 * @param losses what failures do, before anybody plans
 * @param missing why figures are missing
 */
record Row(
        Candidate candidate,
        Balance balance,
        long bytes,
        @Nullable Counted counted,
        boolean takesJoiner,
        @Nullable NodeMovement join,
        @Nullable Leaves leaves,
        @Nullable Leaves losses,
        List<String> missing) {

    /** How the keys are spread, and how many of them the join moves. */
    record Counted(Balance balance, @Nullable Long joined) {}

    /** The greatest share over what weights ask for. */
    double maxOverMean() {
        return balance.maxOverMean().toDouble();
    }

    /** Whether it is the topology's own. */
    boolean own() {
        return candidate.own();
    }

    /** The word that documents use for its rule. */
    String type() {
        return candidate.rule().type();
    }

    /** Needless over ideal movement, of the join or the leaves, whichever is worse. Infinite if it is not known. */
    double needless() {
        if (join == null && !Candidates.isMinimal(candidate.rule())) {
            return Double.POSITIVE_INFINITY;
        }
        double joining =
                join == null ? 0 : over(join.needless().toDouble(), join.ideal().toDouble());
        double leaving = leaves == null
                ? 0
                : over(leaves.meanNeedless().toDouble(), leaves.meanIdeal().toDouble());
        return Math.max(joining, leaving);
    }

    private static double over(double part, double whole) {
        return whole == 0 ? 0 : part / whole;
    }
}
