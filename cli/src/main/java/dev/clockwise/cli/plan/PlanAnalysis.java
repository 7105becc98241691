package dev.clockwise.cli.plan;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.cli.change.TopologyChanges;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.CountedFlow;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.internal.movement.Arc;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.placement.JumpBackRule;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** Builds a {@link PlanReport} from a movement, and decides whether the change needs a warning. */
final class PlanAnalysis {

    /** Higher than the limit of {@code check}, because zones are uneven while nodes are added one at a time. */
    private static final Share MAX_COPY_RATIO = Share.of(2, 1);

    private final Movement movement;
    private final @Nullable MovedKeyCounts counts;
    private final TopologyChanges.Changes changes;
    private final UnshardedKeys unsharded;
    private final List<String> examples;

    PlanAnalysis(Movement movement, @Nullable MovedKeyCounts counts, TopologyChanges.Changes changes) {
        this.movement = movement;
        this.counts = counts == null || counts.keys() == 0 ? null : counts;
        this.examples = counts == null ? List.of() : counts.examples();
        this.unsharded = new UnshardedKeys(movement.before(), movement.after(), counts);
        this.changes = changes;
    }

    PlanReport report(
            NamedTopology before, NamedTopology after, CopyChange.ReplicationFactors factors, StaleValues staleValues) {
        // First, because it computes all preference lists, of which the stored copies may need only a sample.
        CopyChange copyChange = CopyChange.of(movement, factors);
        boolean replicated = factors.before() > 1 || factors.after() > 1;
        StoredCopies oldCopies = replicated ? StoredCopies.of(movement.before(), factors.before()) : null;
        StoredCopies newCopies = replicated ? StoredCopies.of(movement.after(), factors.after()) : null;
        return new PlanReport(
                new Side(before.name(), before.topology(), Balance.of(movement.before()), oldCopies),
                new Side(after.name(), after.topology(), Balance.of(movement.after()), newCopies),
                changes,
                movement.method(),
                new Amount(movement.moved(), counts == null ? null : counts.moved()),
                movement.ideal(),
                movement.modulo()
                        .map(share -> new Amount(share, counts == null ? null : counts.movedByModulo()))
                        .orElse(null),
                new Amount(movement.needless(), counts == null ? null : counts.needless()),
                flows(),
                movement.arcs().size(),
                Arc.countMoved(movement.arcs()),
                copyChange,
                counts == null ? 0 : counts.keys(),
                examples,
                unsharded,
                staleValues,
                warning(),
                factors.after() > 1 && oldCopies != null && newCopies != null
                        ? copyWarning(
                                oldCopies,
                                newCopies,
                                Math.min(factors.before(), before.topology().replicas()) > 1)
                        : null);
    }

    /** Warns only about problems that the change introduces or worsens, so that they can be repaired in steps. */
    private @Nullable String copyWarning(StoredCopies before, StoredCopies after, boolean wasReplicated) {
        Topology old = movement.before().topology();
        List<Node> nodes = movement.after().topology().nodes();
        boolean zoned = nodes.stream().anyMatch(node -> node.isActive() && node.zone() != null);
        Predicate<Node> lacksZone = node -> node.isActive() && node.zone() == null;
        for (Node node : nodes) {
            if (zoned
                    && lacksZone.test(node)
                    && (!wasReplicated || old.node(node.id()).filter(lacksZone).isEmpty())) {
                return "warning: node " + node.quotedId() + " has no zone, but other nodes do, so copies of a key may"
                        + " share a zone: set one with --zone " + Formatting.shellQuote(node.id() + "=ZONE");
            }
        }
        return after.above(MAX_COPY_RATIO)
                .filter(node -> node.ratio().compareTo(before.balance().maxOverMean()) > 0)
                .filter(node -> after.storedBy(node).compareTo(before.storedBy(node)) > 0)
                .map(node -> "warning: after the change, " + after.describe(node) + ", and the limit is "
                        + Formatting.ratio(MAX_COPY_RATIO) + ": " + after.remedy(MAX_COPY_RATIO, "clockwise compare"))
                .findFirst()
                .orElse(null);
    }

    private List<CountedFlow> flows() {
        Map<List<String>, Long> byPair = counts == null ? Map.of() : counts.byNodePair();
        List<CountedFlow> flows = new ArrayList<>();
        for (Flow flow : movement.flows()) {
            Long keys = counts == null ? null : byPair.getOrDefault(MovedKeyCounts.nodePair(flow), 0L);
            flows.add(new CountedFlow(flow.from(), flow.to(), new Amount(flow.share(), keys)));
        }
        return flows;
    }

    private @Nullable String warning() {
        if (!hasOwners(movement.after()) && hasOwners(movement.before())) {
            return "warning: no node with a positive weight remains, so no key has an owner";
        }
        if (unsharded.mayChangeOwner()) {
            return "warning: unsharded keys change owner, and only clockwise move takes their data along";
        }
        return movement.needless().isZero() ? null : needlessMovementWarning();
    }

    private static boolean hasOwners(Placement placement) {
        return !Ownership.of(placement).nodes().isEmpty();
    }

    private String needlessMovementWarning() {
        String keys = counts == null ? "" : "; " + Formatting.count(counts.needless()) + " of your keys";
        return "warning: " + Formatting.percent(movement.needless())
                + " of keys move between nodes that did not change (" + movement.method() + keys + "): "
                + explainNeedlessMovement();
    }

    private String explainNeedlessMovement() {
        PlacementRule oldRule = movement.before().topology().rule();
        PlacementRule newRule = movement.after().topology().rule();
        PositionHash oldHash = movement.before().advanced().keyHash();
        PositionHash newHash = movement.after().advanced().keyHash();
        if (!oldHash.equals(newHash)) {
            boolean isUpperBound = movement.method() == Method.EXPECTED
                    && oldHash.withTag(newHash.tag())
                            .withTagPrefixes(newHash.tagPrefixes())
                            .equals(newHash);
            return isUpperBound
                    ? "this is an upper bound, which assumes that the changed tags or tag prefixes match every key"
                    : "the key hash changes";
        }
        if (oldRule.equals(newRule) && newRule instanceof JumpBackRule) {
            return "jumpback renumbers the later nodes, so remove only the last node, or give a new node the vacated order";
        }
        if (oldRule.isPlanned() && oldRule.type().equals(newRule.type())) {
            return changes.fromOptions()
                    ? "the planner also corrects existing imbalance between weights and zones"
                    : "the two documents assign different " + TopologyChanges.pointFieldName(newRule)
                            + " to these nodes";
        }
        return oldRule.equals(newRule)
                ? "the " + newRule.type() + " placement does not guarantee minimal movement"
                : "the placement rule changes";
    }
}
