package dev.clockwise.server.admin.status;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import java.util.List;

/**
 * The shares of keys that move between pairs of nodes. Immutable.
 *
 * @param moved the fraction of all keys that change owner
 * @param method how the shares were computed
 * @param flows the largest transfers
 */
public record KeyFlows(double moved, Method method, List<Transfer> flows) {

    private static final int MAX_TRANSFERS = 400;

    public record Transfer(String from, String to, double share) {}

    /** Computes the flows between two placements. Returns no flows if they could only be estimated from sample keys. */
    public static KeyFlows between(Placement before, Placement after) {
        if (Movement.bestMethod(before, after) == Method.COUNTED) {
            return new KeyFlows(0, Method.COUNTED, List.of());
        }
        Movement movement =
                Movement.of(before, after).withRenamed(RenamedNodes.of(before.topology(), after.topology()));
        return new KeyFlows(
                movement.moved().toDouble(),
                movement.method(),
                movement.flows().stream()
                        .limit(MAX_TRANSFERS)
                        .map(flow -> new Transfer(
                                flow.from().id(), flow.to().id(), flow.share().toDouble()))
                        .toList());
    }

    /**
     * Returns the flows reported by a Redis Cluster move. The report may list only some flows, but its total covers all
     * slots.
     */
    static KeyFlows of(MoveReport report) {
        List<Transfer> transfers = report.flows().stream()
                .map(slots -> new Transfer(slots.from(), slots.to(), (double) slots.count() / ClusterView.SLOTS))
                .toList();
        return new KeyFlows((double) report.total() / ClusterView.SLOTS, Method.EXACT, transfers);
    }
}
