package dev.clockwise.cli.compare;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.internal.movement.ExactMovement;
import dev.clockwise.internal.movement.ExpectedMovement;
import dev.clockwise.placement.JumpBackRule;
import dev.clockwise.placement.NativeRule;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * The placement that {@code compare} recommends. Movement is <em>needless</em> if keys move between nodes that did not
 * change.
 *
 * @param choice the recommended placement
 * @param reason the explanation, with the deciding numbers
 * @param migrationShare the share of keys that switching to it would move; null if it is already in use or the share is
 *     unknown
 */
record Recommendation(
        ComparisonRow choice, String reason, @Nullable Share migrationShare) {

    /**
     * The limits that a recommended placement should meet.
     *
     * @param maxRatio the highest acceptable ratio of a node's share to its target share (max/mean)
     * @param failureMargin the amount by which max/mean is allowed to exceed {@code maxRatio} after a node fails
     * @param maxRendezvousNodes the largest number of nodes for which rendezvous hashing is fast enough
     * @param maxNeedless the highest acceptable needless movement, as a fraction of the ideal movement
     */
    record Thresholds(double maxRatio, double failureMargin, int maxRendezvousNodes, double maxNeedless) {

        static final Thresholds DEFAULT = new Thresholds(1.1, 0.1, 16, 0.1);

        Thresholds withMaxRatio(double maxRatio) {
            return new Thresholds(maxRatio, failureMargin, maxRendezvousNodes, maxNeedless);
        }
    }

    private static final String RENDEZVOUS = "rendezvous";

    /** Matches the ids of numbered shards. */
    private static final Pattern SHARD = Pattern.compile("(?:shard|partition|bucket)[-_.]?([0-9]{1,9})");

    /**
     * The selection criteria in priority order. The first one that matches any placement decides, and ties go to the
     * earliest candidate.
     */
    private static final List<Criterion> CRITERIA = List.of(
            new Criterion(
                    (evaluator, row) -> evaluator.activeNodeCount() < 2 && row.isCurrent(),
                    (evaluator, row) -> "one node owns every key"),
            new Criterion((evaluator, row) -> row.isCurrent() && evaluator.isAcceptable(row), Evaluator::explainKeep),
            new Criterion(
                    (evaluator, row) ->
                            row.candidate().isPlanned() && evaluator.hasCurrentType(row) && evaluator.isIdeal(row),
                    Evaluator::explainReplan),
            new Criterion(
                    (evaluator, row) -> evaluator.hasNumberedShards()
                            && hasType(row, evaluator.numberedType())
                            && evaluator.isBalanced(row),
                    Evaluator::explainJump),
            new Criterion(
                    (evaluator, row) -> evaluator.hasFewNodes() && hasType(row, RENDEZVOUS) && evaluator.isIdeal(row),
                    Evaluator::explainRendezvous),
            new Criterion(
                    (evaluator, row) -> !row.candidate().isPlanned() && evaluator.isIdeal(row),
                    Evaluator::explainIdeal),
            new Criterion(
                    (evaluator, row) -> !row.candidate().isPlanned() && evaluator.isAcceptable(row),
                    Evaluator::explainAcceptable),
            new Criterion(
                    (evaluator, row) -> row.candidate().isPlanned() && evaluator.isAcceptable(row),
                    Evaluator::explainPlanned),
            new Criterion((evaluator, row) -> row.equals(evaluator.bestBalanced()), Evaluator::explainBestBalanced));

    private record Criterion(
            BiPredicate<Evaluator, ComparisonRow> matches, BiFunction<Evaluator, ComparisonRow, String> explanation) {}

    /** Returns whether the recommendation is to keep the current placement. */
    boolean keepsCurrent() {
        return choice.isCurrent();
    }

    /** Chooses a placement from a comparison, which must not be empty. */
    static Recommendation of(PlacementComparison comparison, Thresholds thresholds) {
        Evaluator evaluator = new Evaluator(comparison, thresholds);
        List<ComparisonRow> rows = comparison.byPreference();
        for (Criterion criterion : CRITERIA) {
            Optional<ComparisonRow> row = rows.stream()
                    .filter(other -> criterion.matches.test(evaluator, other))
                    .findFirst();
            if (row.isPresent()) {
                ComparisonRow choice = row.get();
                return new Recommendation(
                        choice,
                        criterion.explanation.apply(evaluator, choice)
                                + evaluator.describeCopies(choice)
                                + evaluator.describeReplicas(),
                        evaluator.migrationShare(choice));
            }
        }
        throw new IllegalStateException("unreachable: the last criterion always matches");
    }

    /** Formats the recommendation as a sentence. */
    String describe() {
        String action = keepsCurrent() ? "keep " : "change to ";
        String cost = migrationShare == null
                ? ""
                : "; switching moves " + Formatting.percent(migrationShare) + " of keys once";
        boolean needsSalt =
                !keepsCurrent() && NativeRule.saltOf(choice.candidate().rule()) != null;
        return action + choice.candidate().name() + (needsSalt ? " with the same salt" : "") + ": " + reason + cost;
    }

    private static boolean hasType(ComparisonRow row, String type) {
        return row.type().equals(type);
    }

    private static String describeBalance(ComparisonRow row) {
        String expected = row.balance().method() == Method.EXPECTED ? " (expected)" : "";
        return "max/mean is " + Formatting.ratio(row.maxOverMean()) + expected;
    }

    /** Evaluates placements against the thresholds and explains the result. */
    private static final class Evaluator {
        private final PlacementComparison comparison;
        private final Thresholds thresholds;

        /** The imbalance of copies that no placement avoids; see {@link StoredCopies#layoutRatio}. */
        private final double layoutRatio;

        Evaluator(PlacementComparison comparison, Thresholds thresholds) {
            this.comparison = comparison;
            this.thresholds = thresholds;
            this.layoutRatio = comparison.rows().stream()
                    .map(ComparisonRow::copies)
                    .filter(Objects::nonNull)
                    .filter(copies -> copies.maxOverMeanLowerBound() > thresholds.maxRatio())
                    .findFirst()
                    .map(copies -> copies.layoutRatio(thresholds.maxRatio()))
                    .orElse(1.0);
        }

        int activeNodeCount() {
            return comparison.scenario().activeNodeCount();
        }

        boolean hasFewNodes() {
            return activeNodeCount() <= thresholds.maxRendezvousNodes();
        }

        boolean isBalanced(ComparisonRow row) {
            return row.maxOverMean() <= thresholds.maxRatio()
                    && hasEvenCopies(row)
                    && ratioAfterFailure(row) <= thresholds.maxRatio() + thresholds.failureMargin();
        }

        private boolean hasEvenCopies(ComparisonRow row) {
            return row.copies() == null || row.copies().maxOverMeanLowerBound() <= thresholds.maxRatio() * layoutRatio;
        }

        /** Returns the worst max/mean after a single node failure, or 0 if unknown. */
        private static double ratioAfterFailure(ComparisonRow row) {
            return row.failures() == null
                    ? 0
                    : row.failures().worstBalanced().maxOverMean().toDouble();
        }

        /** Returns whether lookups are fast enough. Only rendezvous hashing with many nodes is not. */
        boolean isFast(ComparisonRow row) {
            return hasFewNodes() || !hasType(row, RENDEZVOUS);
        }

        /** Returns whether the placement is fast, balanced, can add a node, and has little needless movement. */
        boolean isAcceptable(ComparisonRow row) {
            return isFast(row)
                    && isBalanced(row)
                    && row.canAddNode()
                    && row.needlessRatio() <= thresholds.maxNeedless();
        }

        /** Returns whether the placement is acceptable and has no needless movement. */
        boolean isIdeal(ComparisonRow row) {
            return isAcceptable(row) && row.needlessRatio() == 0;
        }

        ComparisonRow bestBalanced() {
            List<ComparisonRow> rows = comparison.rows();
            return rows.stream()
                    .filter(row -> isFast(row) && row.needlessRatio() == 0)
                    .findFirst()
                    .orElseGet(() -> rows.get(0));
        }

        /** Returns the row of the current placement, or null if it was not compared. */
        private @Nullable ComparisonRow currentRow() {
            return comparison.rows().stream()
                    .filter(ComparisonRow::isCurrent)
                    .findFirst()
                    .orElse(null);
        }

        String explainKeep(ComparisonRow row) {
            String needless = row.needlessRatio() == 0
                    ? "node changes move no keys needlessly"
                    : "needless movement is " + Formatting.percent(row.needlessRatio()) + " of the ideal movement";
            return describeBalance(row) + ", within " + thresholds.maxRatio() + ", " + describeFailure(row) + needless;
        }

        private static String describeFailure(ComparisonRow row) {
            return ratioAfterFailure(row) == 0
                    ? "and "
                    : "and " + Formatting.ratio(ratioAfterFailure(row)) + " after the worst node failure; ";
        }

        boolean hasCurrentType(ComparisonRow row) {
            return row.type().equals(comparison.scenario().topology().rule().type());
        }

        String explainReplan(ComparisonRow row) {
            return compareWithCurrent(row) + "; the placement type stays the same";
        }

        /** Returns whether the nodes are equally weighted shards, numbered by jumpback or by their ids. */
        boolean hasNumberedShards() {
            Scenario scenario = comparison.scenario();
            return (scenario.topology().rule() instanceof JumpBackRule || hasConsecutiveShardIds())
                    && scenario.hasEqualWeights()
                    && scenario.addedNode().weight().compareTo(Scenario.meanWeight(scenario.topology())) == 0;
        }

        private boolean hasConsecutiveShardIds() {
            List<Long> numbers = new ArrayList<>();
            for (Node node : comparison.scenario().topology().nodes()) {
                Matcher id = SHARD.matcher(node.id());
                if (!id.matches() || !node.isActive()) {
                    return false;
                }
                numbers.add(Long.valueOf(id.group(1)));
            }
            long first = Collections.min(numbers);
            boolean consecutive = Collections.max(numbers) - first == numbers.size() - 1
                    && numbers.stream().distinct().count() == numbers.size();
            return first <= 1 && consecutive;
        }

        /** Returns the type for numbered shards. Faster lookups do not justify moving the keys of a jump placement. */
        String numberedType() {
            return comparison.scenario().topology().rule().type().equals("jump") ? "jump" : "jumpback";
        }

        String explainJump(ComparisonRow row) {
            return "the nodes are numbered shards of equal weight (only the last one can be removed); "
                    + compareWithCurrent(row);
        }

        String explainRendezvous(ComparisonRow row) {
            return "lookups are fast enough with " + activeNodeCount() + " nodes (the recommended maximum is "
                    + thresholds.maxRendezvousNodes() + "); " + compareWithCurrent(row);
        }

        String explainIdeal(ComparisonRow row) {
            return compareWithCurrent(row)
                    + "; the recommended placement needs no stored map, and node changes move no keys needlessly";
        }

        /** Describes the balance of a placement and contrasts it with the weakness of the current one. */
        private String compareWithCurrent(ComparisonRow row) {
            ComparisonRow current = currentRow();
            return current == null || row.isCurrent()
                    ? describeBalance(row)
                    : describeBalance(row) + ", while " + current.candidate().name() + " " + describeWeakness(current);
        }

        private String describeWeakness(ComparisonRow current) {
            if (current.maxOverMean() > thresholds.maxRatio()) {
                return "has " + Formatting.ratio(current.maxOverMean());
            }
            if (current.copies() != null && !hasEvenCopies(current)) {
                return "has " + Formatting.ratio(current.copies().balance().maxOverMean()) + " for stored copies";
            }
            if (!isBalanced(current)) {
                return "has " + Formatting.ratio(ratioAfterFailure(current)) + " after a node failure";
            }
            if (!current.canAddNode()) {
                return "cannot add a node as configured";
            }
            if (Double.isInfinite(current.needlessRatio())) {
                return "may move keys needlessly";
            }
            return isFast(current)
                    ? "has needless movement of " + Formatting.percent(current.needlessRatio())
                            + " of the ideal movement"
                    : "scores all " + activeNodeCount() + " nodes on every lookup";
        }

        String explainPlanned(ComparisonRow row) {
            return describeBalance(row) + ", and " + explainNoIdeal()
                    + "; the recommended placement stores its map in the topology document, and changes move as"
                    + " few keys as possible";
        }

        String explainAcceptable(ComparisonRow row) {
            return describeBalance(row) + ", and " + explainNoIdeal()
                    + "; the recommended placement is stateless, and its needless movement is "
                    + Formatting.percent(row.needlessRatio()) + " of the ideal movement";
        }

        /**
         * Explains that no stateless placement (one without a stored map) meets the thresholds, and how close the best
         * one comes.
         */
        private String explainNoIdeal() {
            String none = "no stateless placement with minimal movement is within " + thresholds.maxRatio();
            return comparison.rows().stream()
                    .filter(other -> !other.candidate().isPlanned() && isFast(other) && other.needlessRatio() == 0)
                    .findFirst()
                    .map(other -> none + " (" + other.candidate().name() + " has "
                            + Formatting.ratio(other.maxOverMean()) + ")")
                    .orElse(none);
        }

        String explainBestBalanced(ComparisonRow row) {
            return describeBalance(row) + ", the best among the placements with minimal movement; none is within "
                    + thresholds.maxRatio();
        }

        String describeCopies(ComparisonRow row) {
            return row.copies() == null
                    ? ""
                    : "; stored copies have max/mean "
                            + Formatting.ratio(row.copies().balance().maxOverMean())
                            + (layoutRatio > 1 ? " (uneven zones or weights limit every placement)" : "");
        }

        String describeReplicas() {
            int copies = comparison.scenario().topology().replicas();
            int zones = comparison.scenario().zoneCount();
            if (copies < 2 || zones == 0) {
                return "";
            }
            return zones >= copies
                    ? "; the " + copies + " copies of a key are in different zones"
                    : "; " + copies + " copies of a key share " + Formatting.plural(zones, "zone");
        }

        @Nullable
        Share migrationShare(ComparisonRow choice) {
            ComparisonRow current = currentRow();
            if (current == null || choice.isCurrent()) {
                return null;
            }
            Placement before = comparison.placement(current);
            Placement after = comparison.placement(choice);
            return switch (Movement.bestMethod(before, after)) {
                case EXACT -> ExactMovement.movedShare(before, after).orElseThrow();
                case EXPECTED -> ExpectedMovement.movedShare(before, after);
                case COUNTED -> null; // too many node pairs to compute the movement
            };
        }
    }
}
