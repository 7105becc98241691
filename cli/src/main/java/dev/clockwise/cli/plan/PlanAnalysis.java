package dev.clockwise.cli.plan;

import dev.clockwise.Arc;
import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.plan.PlanReport.Amount;
import dev.clockwise.cli.plan.PlanReport.CountedFlow;
import dev.clockwise.cli.plan.PlanReport.Side;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.topology.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** Builds a {@link PlanReport} from a movement, and decides whether the change needs a warning. */
final class PlanAnalysis {

    private final Movement movement;
    private final @Nullable MovedKeyCounts counts;
    private final PlanReport.Changes changes;

    PlanAnalysis(Movement movement, @Nullable MovedKeyCounts counts, PlanReport.Changes changes) {
        this.movement = movement;
        this.counts = counts;
        this.changes = changes;
    }

    PlanReport report(
            NamedTopology before, NamedTopology after, CopyChange.ReplicationFactors factors, StaleValues staleValues) {
        return new PlanReport(
                new Side(before.name(), before.topology(), Balance.of(movement.before())),
                new Side(after.name(), after.topology(), Balance.of(movement.after())),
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
                movement.arcs().stream().filter(Arc::isMoved).count(),
                CopyChange.of(movement, factors),
                counts == null ? 0 : counts.keys(),
                counts == null ? List.of() : counts.examples(),
                staleValues,
                warning());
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
        return movement.needless().isZero() ? null : needlessMovementWarning();
    }

    private static boolean hasOwners(Placement placement) {
        return !placement.ownership().nodes().isEmpty();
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
        if (!movement.before().keyHash().equals(movement.after().keyHash())) {
            return "the key hash changes";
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
