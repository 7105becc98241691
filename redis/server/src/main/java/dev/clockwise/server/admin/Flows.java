package dev.clockwise.server.admin;

import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Placement;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.cluster.ClusterView;
import dev.clockwise.topology.json.Json;
import java.util.List;

/**
 * Which share of the keys goes from which node to which. Immutable.
 *
 * @param parts the largest ones
 */
record Flows(double moved, Method method, List<Part> parts) {

    private static final int MOST = 400;

    record Part(String from, String to, double share) {}

    /** Without parts if only a count of keys could find them. */
    static Flows between(Placement before, Placement after) {
        if (Movement.bestMethod(before, after) == Method.COUNTED) {
            return new Flows(0, Method.COUNTED, List.of());
        }
        Movement movement = Movement.of(before, after);
        return new Flows(
                movement.moved().toDouble(),
                movement.method(),
                movement.flows().stream()
                        .limit(MOST)
                        .map(flow -> new Part(
                                flow.from().id(), flow.to().id(), flow.share().toDouble()))
                        .toList());
    }

    /** Those of a cluster, as its mover reports them. A report names only some flows, but counts all slots. */
    static Flows of(MoveReport report) {
        List<Part> parts = report.flows().stream()
                .map(slots -> new Part(slots.from(), slots.to(), (double) slots.count() / ClusterView.SLOTS))
                .toList();
        return new Flows((double) report.total() / ClusterView.SLOTS, Method.EXACT, parts);
    }

    /** Writes them as fields of the object that is open. */
    void write(Json json) {
        json.number("moved", moved)
                .text("method", method.toString())
                .objects(
                        "flows",
                        parts,
                        part -> json.text("from", part.from())
                                .text("to", part.to())
                                .number("share", part.share()));
    }
}
