package dev.clockwise.difference.internal;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.dialect.DialectRule;
import dev.clockwise.difference.internal.Change.Aspect;
import dev.clockwise.difference.internal.Change.Side;
import dev.clockwise.difference.internal.TopologyComparer.Disagreement;
import dev.clockwise.internal.placement.InternalPlacement;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Function;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Explains why two topologies disagree, by trying one change at a time to their nodes, dialect parameters and rule
 * settings.
 *
 * <p>A change counts as a cause if it removes at least half of the remaining difference. The difference is computed
 * exactly if both sides use the same key hash, and measured on sample keys otherwise. Immutable and thread-safe.
 *
 * @param causes the changes that explain the difference, applied cumulatively
 * @param setting a dialect parameter change with the same effect, if there is exactly one cause
 * @param parts the settings that still differ after the causes, each with the difference that it produces alone
 * @param leftKind a description of the left rule's algorithm family; empty if both are in the same family
 * @param rightKind the corresponding description of the right rule
 */
public record Diagnosis(
        List<Cause> causes, Optional<Change> setting, List<Cause> parts, String leftKind, String rightKind) {

    /**
     * The minimum number of keys with recorded owners that a diagnosis needs. With fewer keys, a rule could match by
     * chance.
     */
    public static final int LEAST_OWNERS = 30;

    private static final int MAX_CAUSES = 3;

    private static final int SAMPLE_KEYS = 2_000;

    /**
     * Aspects that users can change directly. The search for an equivalent dialect parameter is skipped for these
     * aspects.
     */
    private static final Set<Aspect> DIRECTLY_CONFIGURABLE =
            Set.of(Aspect.NODES, Aspect.WEIGHTS, Aspect.ATTRIBUTE, Aspect.NAMED_POINTS, Aspect.PARAMETER);

    /** Returns whether the causes explain the entire difference. */
    public boolean isWhole() {
        return !causes.isEmpty() && causes.get(causes.size() - 1).isWhole();
    }

    /** Returns whether the two rules use different algorithm families, so that their settings are not comparable. */
    public boolean isOfDifferentKinds() {
        return !leftKind.isEmpty();
    }

    /** Diagnoses two topologies, using {@link TrialKeys} if they cannot be compared exactly. */
    public static Diagnosis of(Topology left, Topology right) {
        Placement leftPlacement = InternalPlacement.build(left);
        Placement rightPlacement = InternalPlacement.build(right);
        List<byte[]> keys = new ArrayList<>(TrialKeys.plain().keys().subList(0, SAMPLE_KEYS));
        TrialKeys.telling(leftPlacement, rightPlacement).forEach(sample -> keys.addAll(sample.keys()));
        return of(leftPlacement, rightPlacement, keys);
    }

    /**
     * Diagnoses two placements. Tries a few dozen changes, each in time linear in the number of points.
     *
     * @param keys hundreds or thousands of sample keys, used if an exact comparison is impossible
     */
    public static Diagnosis of(Placement leftPlacement, Placement rightPlacement, List<byte[]> keys) {
        Topology left = leftPlacement.topology();
        Topology right = rightPlacement.topology();
        if (left.sharding().equals(right.sharding())) {
            return new Search(
                            InternalPlacement.of(leftPlacement).fullySharded(),
                            InternalPlacement.of(rightPlacement).fullySharded(),
                            keys)
                    .run();
        }
        Function<Topology, String> describe =
                side -> side.sharding().map(Sharding::toString).orElse("all keys");
        Topology changed = left.withSharding(right.sharding().orElse(null));
        Change change = new Change(
                Aspect.SHARDING, "sharding", describe.apply(left), describe.apply(right), Change.Side.LEFT, changed);
        TopologyComparer comparer = new TopologyComparer(keys);
        comparer.cache(leftPlacement);
        comparer.cache(rightPlacement);
        List<Cause> causes = comparer.compare(changed, right).stream()
                .map(remaining -> new Trial(change, remaining).cause())
                .toList();
        return new Diagnosis(causes, Optional.empty(), List.of(), "", "");
    }

    /**
     * Finds the dialect that produces the recorded owners for the nodes of {@code left}. May build a few hundred
     * placements.
     *
     * <p>It first varies one parameter of the current dialect, then tries every dialect with each key type and at most one other non-default
     * parameter, and then modulo over each hash. The first rule that matches all owners is the cause.
     *
     * @param keys hundreds or thousands of keys; with fewer than {@value #LEAST_OWNERS}, no cause is reported
     * @param owners the id of each key's recorded owner
     */
    public static Diagnosis of(Topology left, List<byte[]> keys, List<String> owners) {
        List<Cause> causes = List.of();
        if (keys.size() >= LEAST_OWNERS && !matchesOwners(left, keys, owners)) {
            causes = Stream.of(
                            ParameterChanges.alternativeValues(left),
                            ParameterChanges.alternativeDialects(left),
                            ParameterChanges.moduloRules(left, keys, owners))
                    .flatMap(List::stream)
                    .filter(change -> matchesOwners(change.changed(), keys, owners))
                    .limit(1)
                    .map(change -> new Cause(change, Share.of(0, keys.size()), false))
                    .toList();
        }
        return new Diagnosis(causes, Optional.empty(), List.of(), "", "");
    }

    private static boolean matchesOwners(Topology topology, List<byte[]> keys, List<String> owners) {
        try {
            Placement placement = InternalPlacement.build(topology);
            return IntStream.range(0, keys.size())
                    .allMatch(i -> placement.owner(keys.get(i)).id().equals(owners.get(i)));
        } catch (IllegalArgumentException e) {
            return false; // this dialect cannot place these nodes
        }
    }

    /**
     * Returns the nodes whose id is hashed because they lack the {@code server} attribute, and whose address differs
     * from that id. Returns an empty list if hashing the addresses instead would not change any key's owner. May build
     * two placements.
     */
    public static List<Node> hashedById(Topology topology) {
        List<Node> nodes = topology.nodes().stream()
                .filter(node -> node.isActive() && NodeMatch.hasOtherAddress(node))
                .toList();
        boolean usesServer =
                topology.rule() instanceof DialectRule rule && rule.attributes().contains(NodeChanges.SERVER);
        if (!usesServer || nodes.isEmpty()) {
            return List.of();
        }
        boolean identical = new TopologyComparer(TrialKeys.plain().keys().subList(0, SAMPLE_KEYS))
                .compare(topology, NodeChanges.withServersFromAddresses(topology))
                .filter(remaining -> remaining.share().isZero())
                .isPresent();
        return identical ? List.of() : nodes;
    }

    /** A change that was tried, and the disagreement that remains with it. */
    private record Trial(Change change, Disagreement remaining) {
        Cause cause() {
            return new Cause(change, remaining.share(), remaining.exact());
        }

        boolean isExactMatch() {
            return remaining.exact() && remaining.share().isZero();
        }
    }

    /** A greedy search for causes. Not thread-safe. */
    private static final class Search {
        private final TopologyComparer comparer;
        private Topology left;
        private Topology right;
        private final List<Cause> causes = new ArrayList<>();

        Search(Placement left, Placement right, List<byte[]> keys) {
            this.comparer = new TopologyComparer(keys);
            this.left = left.topology();
            this.right = right.topology();
            comparer.cache(left);
            comparer.cache(right);
        }

        Diagnosis run() {
            Topology originalLeft = left;
            Topology originalRight = right;
            Disagreement remaining = comparer.compare(left, right).orElse(new Disagreement(Share.of(1, 1), false));
            boolean searching = true;
            while (searching && causes.size() < MAX_CAUSES) {
                Trial best = findBestTrial(remaining);
                if (best != null) {
                    causes.add(best.cause());
                    apply(best.change);
                    remaining = best.remaining;
                }
                searching = best != null && !remaining.share().isZero();
            }
            boolean fullyExplained = !causes.isEmpty() && remaining.share().isZero();
            Optional<Change> setting = fullyExplained && causes.size() == 1
                    ? findEquivalentParameterChange(causes.get(0).change(), originalLeft, originalRight)
                    : Optional.empty();
            String leftKind = ChangeText.kind(left.rule().resolve(left));
            String rightKind = ChangeText.kind(right.rule().resolve(right));
            boolean sameKind = fullyExplained || leftKind.equals(rightKind);
            return new Diagnosis(
                    causes,
                    setting,
                    fullyExplained ? List.of() : measureRemainingDifferences(),
                    sameKind ? "" : leftKind,
                    sameKind ? "" : rightKind);
        }

        private void apply(Change change) {
            if (change.side() == Side.LEFT) {
                left = change.changed();
            } else {
                right = change.changed();
                comparer.cache(comparer.placement(right));
            }
        }

        private @Nullable Trial findBestTrial(Disagreement before) {
            Trial trial = findBestTrial(candidateChanges(left, right), before);
            if (trial != null && trial.remaining.share().isZero()) {
                return trial;
            }
            Trial parameterTrial = findBestTrial(parameterChanges(left, right), before);
            return parameterTrial == null
                            || (trial != null
                                    && trial.remaining.share().compareTo(parameterTrial.remaining.share()) <= 0)
                    ? trial
                    : parameterTrial;
        }

        /**
         * Returns the first change that gives an exact match, or else the best change that at least halves the
         * disagreement, or null.
         */
        private @Nullable Trial findBestTrial(List<Change> changes, Disagreement before) {
            Trial best = null;
            for (Change change : changes) {
                Trial trial = evaluate(change);
                if (trial == null || !before.isHalvedBy(trial.remaining)) {
                    continue;
                }
                if (trial.isExactMatch()) {
                    return trial;
                }
                if (best == null || trial.remaining.share().compareTo(best.remaining.share()) < 0) {
                    best = trial;
                }
            }
            return best;
        }

        private @Nullable Trial evaluate(Change change) {
            boolean onLeft = change.side() == Side.LEFT;
            return comparer.compare(onLeft ? change.changed() : left, onLeft ? right : change.changed())
                    .map(remaining -> new Trial(change, remaining))
                    .orElse(null);
        }

        private Optional<Change> findEquivalentParameterChange(
                Change cause, Topology originalLeft, Topology originalRight) {
            if (DIRECTLY_CONFIGURABLE.contains(cause.aspect())) {
                return Optional.empty();
            }
            left = originalLeft;
            right = originalRight;
            Disagreement before = new Disagreement(Share.of(1, 1), false);
            return Optional.ofNullable(findBestTrial(parameterChanges(left, right), before))
                    .filter(trial -> trial.remaining.share().isZero())
                    .map(Trial::change);
        }

        /**
         * Measures each remaining difference in isolation, by applying it to the right topology and comparing with the
         * original.
         */
        private List<Cause> measureRemainingDifferences() {
            List<Cause> parts = new ArrayList<>();
            Set<String> names = new HashSet<>();
            for (Change change : candidateChanges(right, left)) {
                boolean isCombined =
                        change.aspect() == Aspect.HASH; // the key hash and point hash are also listed separately
                // Skip changes that apply to the other side, and duplicates.
                if (isCombined || change.side() == Side.RIGHT || !names.add(change.name())) {
                    continue;
                }
                comparer.compare(change.changed(), right)
                        .filter(remaining -> !remaining.share().isZero())
                        .ifPresent(remaining ->
                                parts.add(new Cause(change.flipped(), remaining.share(), remaining.exact())));
            }
            return parts;
        }

        private static List<Change> candidateChanges(Topology from, Topology to) {
            List<Change> changes = new ArrayList<>(NodeChanges.of(from, to));
            changes.addAll(
                    ParameterChanges.haveSameDialect(from, to)
                            ? ParameterChanges.of(from, to)
                            : RuleChanges.of(from, to));
            return changes;
        }

        private static List<Change> parameterChanges(Topology from, Topology to) {
            List<Change> changes = new ArrayList<>(ParameterChanges.towardOtherRule(from, to));
            ParameterChanges.towardOtherRule(to, from).forEach(change -> changes.add(change.flipped()));
            return changes;
        }
    }
}
