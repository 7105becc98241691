package dev.clockwise.difference;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.dialect.DialectRule;
import dev.clockwise.difference.Change.Aspect;
import dev.clockwise.difference.Change.Side;
import dev.clockwise.difference.Comparison.Rest;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Why two topologies disagree. It tries one change at a time: of the nodes, of a dialect's parameters, of a rule's parts.
 *
 * <p>A change is a cause if it removes at least half of the difference. The difference is exact where both sides have
 * one key hash. Elsewhere keys are counted. Immutable and thread-safe.
 *
 * @param causes the changes that explain the difference; each builds on those before it
 * @param setting a parameter of a dialect that has the same effect as the only cause
 * @param parts what still differs after the causes, each with the difference that it makes alone
 * @param leftKind how the left rule places keys, in words; empty if both rules are of one kind
 * @param rightKind the same for the right rule
 */
public record Diagnosis(
        List<Cause> causes, Optional<Change> setting, List<Cause> parts, String leftKind, String rightKind) {

    /** How many recorded owners it takes to look for a cause: fewer agree with some rule by chance. */
    public static final int LEAST_OWNERS = 30;

    /** How many changes are made one after the other. */
    private static final int MOST_CAUSES = 3;

    /** How many plain keys are tried. */
    private static final int TRIED = 2_000;

    /** Aspects of nodes and parameters, for which no setting is looked for. */
    private static final Set<Aspect> SETTLED =
            Set.of(Aspect.NODES, Aspect.WEIGHTS, Aspect.ATTRIBUTE, Aspect.NAMED_POINTS, Aspect.PARAMETER);

    /** Whether the causes make the two alike. */
    public boolean isWhole() {
        return !causes.isEmpty() && causes.get(causes.size() - 1).isWhole();
    }

    /**
     * Whether the rules of the two sides place keys by different means, so that no part of one compares with one of the
     * other.
     */
    public boolean isOfDifferentKinds() {
        return !leftKind.isEmpty();
    }

    /** Why two topologies differ, by the keys of {@link TrialKeys} where they do not share the space. */
    public static Diagnosis of(Topology left, Topology right) {
        List<byte[]> keys = new ArrayList<>(TrialKeys.plain().keys().subList(0, TRIED));
        TrialKeys.telling(Placement.of(left), Placement.of(right)).forEach(each -> keys.addAll(each.keys()));
        return of(left, right, keys);
    }

    /**
     * Why two topologies differ. O(points of both) a change tried, of which there are some tens.
     *
     * @param keys keys to try where the two do not share the space, some hundreds or thousands
     */
    public static Diagnosis of(Topology left, Topology right, List<byte[]> keys) {
        return new Search(left, right, keys).diagnosis();
    }

    /**
     * Which dialect gave these owners over the nodes of {@code left}. Builds up to some hundred placements.
     *
     * <p>It tries the dialect of {@code left} with one other choice of a parameter. Then it tries every dialect, with at
     * most one choice that is not the standard. The first that gives all the owners is the cause.
     *
     * @param keys some hundred or thousand keys; fewer than {@value #LEAST_OWNERS} give no cause
     * @param owners for each key, the id of its recorded owner
     */
    public static Diagnosis of(Topology left, List<byte[]> keys, List<String> owners) {
        List<Cause> causes = List.of();
        if (keys.size() >= LEAST_OWNERS && !givesOwners(left, keys, owners)) {
            causes = Stream.concat(ParameterChanges.choices(left).stream(), ParameterChanges.dialects(left).stream())
                    .filter(change -> givesOwners(change.changed(), keys, owners))
                    .limit(1)
                    .map(change -> new Cause(change, Share.of(0, keys.size()), false))
                    .toList();
        }
        return new Diagnosis(causes, Optional.empty(), List.of(), "", "");
    }

    private static boolean givesOwners(Topology topology, List<byte[]> keys, List<String> owners) {
        try {
            Placement placement = Placement.of(topology);
            return IntStream.range(0, keys.size())
                    .allMatch(i -> placement.owner(keys.get(i)).id().equals(owners.get(i)));
        } catch (IllegalArgumentException e) {
            return false; // this dialect cannot place these nodes
        }
    }

    /**
     * The nodes that a dialect places by their id, although their address would give other owners. They lack the
     * attribute {@code server}. May build two placements.
     */
    public static List<Node> hashedById(Topology topology) {
        List<Node> nodes = topology.nodes().stream()
                .filter(node -> node.isActive() && NodeMatch.hasOtherAddress(node))
                .toList();
        boolean asks =
                topology.rule() instanceof DialectRule rule && rule.attributes().contains(NodeChanges.SERVER);
        if (!asks || nodes.isEmpty()) {
            return List.of();
        }
        boolean alike = new Comparison(TrialKeys.plain().keys().subList(0, TRIED))
                .compare(topology, NodeChanges.withServers(topology))
                .filter(rest -> rest.share().isZero())
                .isPresent();
        return alike ? List.of() : nodes;
    }

    /** A change that was tried, and what still differs with it. */
    private record Found(Change change, Rest rest) {
        Cause cause() {
            return new Cause(change, rest.share(), rest.exact());
        }

        boolean isProved() {
            return rest.exact() && rest.share().isZero();
        }
    }

    /** The search. Not thread-safe. */
    private static final class Search {
        private final Comparison comparison;
        private Topology left;
        private Topology right;
        private final List<Cause> causes = new ArrayList<>();

        Search(Topology left, Topology right, List<byte[]> keys) {
            this.comparison = new Comparison(keys);
            this.left = left;
            this.right = right;
            comparison.keep(left);
            comparison.keep(right);
        }

        Diagnosis diagnosis() {
            Topology first = left;
            Topology second = right;
            Rest rest = comparison.compare(left, right).orElse(new Rest(Share.of(1, 1), false));
            boolean open = true;
            while (open && causes.size() < MOST_CAUSES) {
                Found best = best(rest);
                if (best != null) {
                    causes.add(best.cause());
                    take(best.change);
                    rest = best.rest;
                }
                open = best != null && !rest.share().isZero();
            }
            boolean whole = !causes.isEmpty() && rest.share().isZero();
            Optional<Change> setting =
                    whole && causes.size() == 1 ? setting(causes.get(0).change(), first, second) : Optional.empty();
            String leftKind = ChangeText.kind(left.rule().resolve(left));
            String rightKind = ChangeText.kind(right.rule().resolve(right));
            boolean kin = whole || leftKind.equals(rightKind);
            return new Diagnosis(
                    causes, setting, whole ? List.of() : parts(), kin ? "" : leftKind, kin ? "" : rightKind);
        }

        private void take(Change change) {
            if (change.side() == Side.LEFT) {
                left = change.changed();
            } else {
                right = change.changed();
                comparison.keep(right);
            }
        }

        private @Nullable Found best(Rest before) {
            Found found = best(single(left, right), before);
            if (found != null && found.rest.share().isZero()) {
                return found;
            }
            Found set = best(settings(left, right), before);
            return set == null || (found != null && found.rest.share().compareTo(set.rest.share()) <= 0) ? found : set;
        }

        /**
         * The first change that is proved to make the two alike, else the one that leaves least, if that is half or
         * less.
         */
        private @Nullable Found best(List<Change> changes, Rest before) {
            Found best = null;
            for (Change change : changes) {
                Found found = tried(change);
                if (found == null || !before.isHalvedBy(found.rest)) {
                    continue;
                }
                if (found.isProved()) {
                    return found;
                }
                if (best == null || found.rest.share().compareTo(best.rest.share()) < 0) {
                    best = found;
                }
            }
            return best;
        }

        private @Nullable Found tried(Change change) {
            boolean onLeft = change.side() == Side.LEFT;
            return comparison
                    .compare(onLeft ? change.changed() : left, onLeft ? right : change.changed())
                    .map(rest -> new Found(change, rest))
                    .orElse(null);
        }

        private Optional<Change> setting(Change cause, Topology first, Topology second) {
            if (SETTLED.contains(cause.aspect())) {
                return Optional.empty();
            }
            left = first;
            right = second;
            Rest before = new Rest(Share.of(1, 1), false);
            return Optional.ofNullable(best(settings(left, right), before))
                    .filter(found -> found.rest.share().isZero())
                    .map(Found::change);
        }

        /**
         * What each other part that differs makes by itself: the right with that part as the left has it, against the
         * right.
         */
        private List<Cause> parts() {
            List<Cause> parts = new ArrayList<>();
            Set<String> names = new HashSet<>();
            for (Change change : single(right, left)) {
                boolean mixed = change.aspect() == Aspect.HASH; // whose two parts are there by themselves
                // Some change the left, for what it lacks; others say the same in another way.
                if (mixed || change.side() == Side.RIGHT || !names.add(change.name())) {
                    continue;
                }
                comparison
                        .compare(change.changed(), right)
                        .filter(rest -> !rest.share().isZero())
                        .ifPresent(rest -> parts.add(new Cause(change.flipped(), rest.share(), rest.exact())));
            }
            return parts;
        }

        private static List<Change> single(Topology from, Topology to) {
            List<Change> changes = new ArrayList<>(NodeChanges.of(from, to));
            changes.addAll(
                    ParameterChanges.areOfOneDialect(from, to)
                            ? ParameterChanges.of(from, to)
                            : RuleChanges.of(from, to));
            return changes;
        }

        private static List<Change> settings(Topology from, Topology to) {
            List<Change> changes = new ArrayList<>(ParameterChanges.settings(from, to));
            ParameterChanges.settings(to, from).forEach(change -> changes.add(change.flipped()));
            return changes;
        }
    }
}
