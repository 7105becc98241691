package dev.clockwise.cli.compare;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.function.BiFunction;
import java.util.function.BiPredicate;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Which placement to take, and why, by the figures of a comparison.
 *
 * @param choice the placement
 * @param reason why, with the figures that decided
 * @param price the share of keys that changing to it moves; null if nothing changes, or if that is not known
 */
record Advice(Row choice, String reason, @Nullable Share price) {

    /**
     * What advice goes by.
     *
     * @param within the greatest max/mean that will do
     * @param afterLoss how much greater it may be after the loss of a node
     * @param fewNodes up to so many nodes, rendezvous is fast enough
     * @param needless the greatest needless movement, as a part of the ideal movement
     */
    record Thresholds(double within, double afterLoss, int fewNodes, double needless) {

        /** A tenth above the mean, a tenth more after a loss, 16 nodes, and a tenth of the ideal. */
        static final Thresholds DEFAULT = new Thresholds(1.1, 0.1, 16, 0.1);

        /** These, but for the greatest max/mean. */
        Thresholds withWithin(double within) {
            return new Thresholds(within, afterLoss, fewNodes, needless);
        }
    }

    private static final String RENDEZVOUS = "rendezvous";

    /** Ids of numbered shards. */
    private static final Pattern SHARD = Pattern.compile("(?:shard|partition|bucket)[-_.]?([0-9]{1,9})");

    /** The first step that some row satisfies decides; of several rows, the first candidate. */
    private static final List<Step> STEPS = List.of(
            new Step((judge, row) -> judge.nodes() < 2 && row.own(), (judge, row) -> "one node owns every key"),
            new Step((judge, row) -> row.own() && judge.isGood(row), Judge::whyKeep),
            new Step(
                    (judge, row) -> row.candidate().isPlanned() && judge.isOwnKind(row) && judge.isIdeal(row),
                    Judge::whyReplan),
            new Step((judge, row) -> judge.isNumbered() && isA(row, "jump"), Judge::whyJump),
            new Step((judge, row) -> judge.isFew() && isA(row, RENDEZVOUS) && judge.isIdeal(row), Judge::whyRendezvous),
            new Step((judge, row) -> !row.candidate().isPlanned() && judge.isIdeal(row), Judge::whyIdeal),
            new Step((judge, row) -> !row.candidate().isPlanned() && judge.isGood(row), Judge::whyGood),
            new Step((judge, row) -> row.candidate().isPlanned() && judge.isGood(row), Judge::whyPlanned),
            new Step((judge, row) -> row.equals(judge.evenest()), Judge::whyEvenest));

    private record Step(BiPredicate<Judge, Row> suits, BiFunction<Judge, Row, String> because) {}

    /** Whether the topology's own placement is advised. */
    boolean isKept() {
        return choice.own();
    }

    /** The advice that a comparison of at least one row gives. */
    static Advice of(Comparison comparison, Thresholds limits) {
        Judge judge = new Judge(comparison, limits);
        List<Row> rows = comparison.byPreference();
        for (Step step : STEPS) {
            Optional<Row> row =
                    rows.stream().filter(each -> step.suits.test(judge, each)).findFirst();
            if (row.isPresent()) {
                Row choice = row.get();
                return new Advice(choice, step.because.apply(judge, choice) + judge.copies(), judge.price(choice));
            }
        }
        throw new IllegalStateException("the last step suits the most even row");
    }

    /** The advice as a sentence. */
    String sentence() {
        String verb = isKept() ? "keep " : "change to ";
        String cost = price == null ? "" : "; the change itself moves " + Wording.percent(price) + " of keys, once";
        return verb + choice.candidate().name() + ": " + reason + cost;
    }

    private static boolean isA(Row row, String type) {
        return row.type().equals(type);
    }

    private static String shown(Row row) {
        String expected = row.balance().method() == Method.EXPECTED ? " (expected)" : "";
        return "max/mean is " + Wording.ratio(row.maxOverMean()) + expected;
    }

    /** Tests rows against the thresholds, and words the reasons. */
    private static final class Judge {
        private final Comparison comparison;
        private final Thresholds limits;

        Judge(Comparison comparison, Thresholds limits) {
            this.comparison = comparison;
            this.limits = limits;
        }

        int nodes() {
            return comparison.scenario().activeNodes();
        }

        boolean isFew() {
            return nodes() <= limits.fewNodes();
        }

        boolean isEven(Row row) {
            return row.maxOverMean() <= limits.within() && loss(row) <= limits.within() + limits.afterLoss();
        }

        /** The worst max/mean after one loss; 0 where it is not known. */
        private static double loss(Row row) {
            return row.losses() == null
                    ? 0
                    : row.losses().leastEven().maxOverMean().toDouble();
        }

        /** Rendezvous is slow with many nodes. All others are quick. */
        boolean isQuick(Row row) {
            return isFew() || !isA(row, RENDEZVOUS);
        }

        /** Quick and even enough, takes a joiner, and little moves needlessly. */
        boolean isGood(Row row) {
            return isQuick(row) && isEven(row) && row.takesJoiner() && row.needless() <= limits.needless();
        }

        /** Quick and even enough, and nothing moves needlessly. */
        boolean isIdeal(Row row) {
            return isGood(row) && row.needless() == 0;
        }

        Row evenest() {
            List<Row> rows = comparison.rows();
            return rows.stream()
                    .filter(row -> isQuick(row) && row.needless() == 0)
                    .findFirst()
                    .orElseGet(() -> rows.get(0));
        }

        /** Its own row; null where the topology's rule is not compared. */
        private @Nullable Row own() {
            return comparison.rows().stream().filter(Row::own).findFirst().orElse(null);
        }

        String whyKeep(Row row) {
            String needless = row.needless() == 0
                    ? "a change moves nothing needlessly"
                    : "a change moves " + Wording.percent(row.needless()) + " of the ideal needlessly";
            return shown(row) + ", within " + limits.within() + ", " + afterLoss(row) + needless;
        }

        private static String afterLoss(Row row) {
            return loss(row) == 0 ? "and " : "and " + Wording.ratio(loss(row)) + " after the worst loss of a node; ";
        }

        /** Whether a row has the type that the topology has now. */
        boolean isOwnKind(Row row) {
            return row.type().equals(comparison.scenario().topology().rule().type());
        }

        String whyReplan(Row row) {
            return againstOwn(row) + "; the type stays the same";
        }

        /** Whether the ids are of shards, or the like, in unbroken order from 0 or 1, with one weight. */
        boolean isNumbered() {
            List<Long> numbers = new ArrayList<>();
            for (Node node : comparison.scenario().topology().nodes()) {
                Matcher id = SHARD.matcher(node.id());
                if (!id.matches() || !node.isActive()) {
                    return false;
                }
                numbers.add(Long.valueOf(id.group(1)));
            }
            long least = Collections.min(numbers);
            boolean unbroken = Collections.max(numbers) - least == numbers.size() - 1
                    && numbers.stream().distinct().count() == numbers.size();
            return least <= 1
                    && unbroken
                    && comparison.scenario().hasEqualWeights()
                    && comparison.scenario().joiner().scaledWeight()
                            == comparison.scenario().topology().nodes().get(0).scaledWeight();
        }

        String whyJump(Row row) {
            return "the nodes are numbered shards of one weight, of which only the last may leave; " + againstOwn(row);
        }

        String whyRendezvous(Row row) {
            return nodes() + " nodes are few (up to " + limits.fewNodes() + "), so lookups are fast enough; "
                    + againstOwn(row);
        }

        String whyIdeal(Row row) {
            return againstOwn(row) + "; it needs no history, and a change moves nothing needlessly";
        }

        /** How even a row is, and what is wrong with the present placement. */
        private String againstOwn(Row row) {
            Row own = own();
            return own == null || row.own()
                    ? shown(row)
                    : shown(row) + ", while " + own.candidate().name() + " " + fault(own);
        }

        private String fault(Row own) {
            if (own.maxOverMean() > limits.within()) {
                return "has " + Wording.ratio(own.maxOverMean());
            }
            if (!isEven(own)) {
                return "has " + Wording.ratio(loss(own)) + " after the loss of a node";
            }
            if (!own.takesJoiner()) {
                return "takes no joiner as it is";
            }
            if (Double.isInfinite(own.needless())) {
                return "is not known to move nothing needlessly";
            }
            return isQuick(own)
                    ? "moves " + Wording.percent(own.needless()) + " of the ideal needlessly"
                    : "draws for each of " + nodes() + " nodes at every lookup";
        }

        String whyPlanned(Row row) {
            return shown(row) + ", and " + noneIdeal()
                    + "; its map is kept in the document, and a planner moves the minimum";
        }

        String whyGood(Row row) {
            return shown(row) + ", and " + noneIdeal() + "; this one needs none, and moves "
                    + Wording.percent(row.needless()) + " of the ideal needlessly";
        }

        /** That no placement without history does, and how near the best comes. */
        private String noneIdeal() {
            String none = "none that needs no history and moves nothing needlessly is within " + limits.within();
            return comparison.rows().stream()
                    .filter(each -> !each.candidate().isPlanned() && isQuick(each) && each.needless() == 0)
                    .findFirst()
                    .map(each ->
                            none + " (" + each.candidate().name() + " has " + Wording.ratio(each.maxOverMean()) + ")")
                    .orElse(none);
        }

        String whyEvenest(Row row) {
            return shown(row) + ", the least of those that move nothing needlessly; none here is within "
                    + limits.within();
        }

        String copies() {
            int copies = comparison.scenario().topology().replicas();
            int zones = comparison.scenario().zones();
            if (copies < 2 || zones == 0) {
                return "";
            }
            return zones >= copies
                    ? "; the " + copies + " copies of a key lie in different zones"
                    : "; " + copies + " copies of a key share " + Wording.plural(zones, "zone");
        }

        @Nullable
        Share price(Row choice) {
            Row own = own();
            if (own == null || choice.own()) {
                return null;
            }
            Placement before = comparison.placement(own);
            Placement after = comparison.placement(choice);
            try {
                return Movement.of(before, after).moved();
            } catch (IllegalArgumentException e) {
                return null; // too many pairs of nodes to list
            }
        }
    }
}
