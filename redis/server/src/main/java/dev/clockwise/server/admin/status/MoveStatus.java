package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.text.RedactedAddress;
import java.util.List;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A move that has not ended. Its progress is the last one that the mover reported.
 *
 * @param joining the servers that own no keys until the cutover
 * @param leaving the ids of the nodes that own no keys after it
 * @param movement the keys that change their owner; null after the cutover
 */
public record MoveStatus(
        MoveState state,
        String step,
        long done,
        long total,
        List<JoiningNode> joining,
        List<String> leaving,
        @Nullable KeyFlows movement) {

    public record JoiningNode(
            String id, @Nullable String address, @Nullable String zone) {}

    /** Returns the unfinished move, or null. */
    static @Nullable MoveStatus of(FleetSnapshot fleet, int maxNodes) {
        RoutingTable table = fleet.table();
        MoverWatch.Observation mover = fleet.mover();
        if (mover == null) {
            return null;
        }
        MoveReport report = Objects.requireNonNullElse(
                mover.report(), new MoveReport(table.isSwitching() ? "hold" : "copy", 0, 0, List.of()));
        List<JoiningNode> joining = table.joining().stream()
                .limit(maxNodes)
                .map(node -> new JoiningNode(node.id(), RedactedAddress.of(node), node.zone()))
                .toList();
        List<String> leaving =
                leavingNodes(table).stream().limit(maxNodes).map(Node::id).toList();
        return new MoveStatus(
                mover.state(), report.step(), report.done(), report.total(), joining, leaving, fleet.flows());
    }

    static List<Node> leavingNodes(RoutingTable table) {
        Set<String> staying = table.afterMove().active().stream().map(Node::id).collect(Collectors.toSet());
        return table.active().stream()
                .filter(node -> !staying.contains(node.id()))
                .toList();
    }
}
