package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.liveness.NodeStatus;
import dev.clockwise.router.internal.node.ConnectionStatus;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The state of a node, aggregated over all event loops.
 *
 * @param status the router-wide health status
 * @param isUp whether commands can currently be sent to the node
 * @param connections the node's shared connections
 * @param replica the replication state; null unless the node is active in a replicated topology
 */
public record NodeSnapshot(
        NodeStatus status,
        boolean isUp,
        List<ConnectionStatus> connections,
        @Nullable ReplicaSnapshot replica) {

    /** Queries the event loops and returns a snapshot of each node, sorted by id. */
    public static List<NodeSnapshot> of(ServedCluster cluster, RoutingTable table) throws InterruptedException {
        return of(cluster, table, EventLoopSample.collect(cluster.fleet()));
    }

    /** Builds a snapshot of each node from event loop samples, sorted by id. */
    public static List<NodeSnapshot> of(ServedCluster cluster, RoutingTable table, List<EventLoopSample> samples) {
        Map<String, List<ConnectionStatus>> byNode = new HashMap<>();
        for (EventLoopSample sample : samples) {
            List<ConnectionStatus> loopConnections = sample.connections();
            if (loopConnections != null) {
                for (ConnectionStatus connection : loopConnections) {
                    byNode.computeIfAbsent(connection.node(), id -> new ArrayList<>())
                            .add(connection);
                }
            }
        }
        return cluster.fleet().statuses().stream()
                .map(status -> new NodeSnapshot(
                        status,
                        byNode.getOrDefault(status.node().id(), List.of()).stream()
                                        .anyMatch(ConnectionStatus::isReady)
                                && isRoutable(cluster, table, status),
                        byNode.getOrDefault(status.node().id(), List.of()),
                        ReplicaSnapshot.of(
                                status.node(), table, cluster.router().replicationMeter())))
                .toList();
    }

    /**
     * Builds snapshots from health check results alone, without querying the event loops. The connection lists are
     * empty.
     */
    public static List<NodeSnapshot> fromHealthChecks(ServedCluster cluster, RoutingTable table) {
        return cluster.fleet().statuses().stream()
                .map(status -> new NodeSnapshot(
                        status,
                        status.state() != NodeState.DOWN
                                && status.state() != NodeState.RETURNING
                                && isRoutable(cluster, table, status),
                        List.of(),
                        ReplicaSnapshot.of(
                                status.node(), table, cluster.router().replicationMeter())))
                .toList();
    }

    /**
     * Returns whether the router is allowed to send commands to the node. With replication, the router stops using a
     * node as soon as a new connection fails (for example, because the handshake detects lost data), even if existing
     * connections are still open.
     */
    private static boolean isRoutable(ServedCluster cluster, RoutingTable table, NodeStatus status) {
        return table.membership() == null || cluster.fleet().controlLoop().connectFailure(status.node()) == null;
    }

    public Node node() {
        return status.node();
    }

    /**
     * Returns {@code up}, {@code suspect}, {@code down}, {@code returning} or {@code drained}, or {@code connecting} if
     * the node is considered healthy but has no connection yet.
     */
    public String stateName() {
        return status.state() == NodeState.UP && !isUp()
                ? "connecting"
                : status.state().name().toLowerCase(Locale.ROOT);
    }

    public int queuedRequests() {
        return connections.stream().mapToInt(ConnectionStatus::waiting).sum();
    }

    public int inFlightRequests() {
        return connections.stream().mapToInt(ConnectionStatus::unanswered).sum();
    }

    /** Returns why the node is not up, or an empty string if it is. */
    public String cause() {
        return status.state() == NodeState.UP && isUp() ? "" : status.why();
    }
}
