package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.NodeStatus;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.ConnectionStatus;
import dev.clockwise.topology.json.Json;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * How a node stands for all event loops together.
 *
 * @param status how it serves, as the whole router sees it
 * @param isUp whether a command for one of its keys can be sent now
 * @param connections those that clients share
 * @param replica how current its data is; null unless it is an active node of a replicated topology
 */
record NodeFacts(
        NodeStatus status,
        boolean isUp,
        List<ConnectionStatus> connections,
        @Nullable ReplicaFacts replica) {

    /** The nodes of a router, in the order of their ids. */
    static List<NodeFacts> of(ServedCluster cluster, RoutingTable table) throws InterruptedException {
        return of(cluster, table, LoopAnswer.of(cluster.fleet()));
    }

    /** The nodes of a router whose loops have answered so, in the order of their ids. */
    static List<NodeFacts> of(ServedCluster cluster, RoutingTable table, List<LoopAnswer> answers) {
        Map<String, List<ConnectionStatus>> byNode = new HashMap<>();
        for (LoopAnswer answer : answers) {
            List<ConnectionStatus> standings = answer.standings();
            if (standings != null) {
                for (ConnectionStatus each : standings) {
                    byNode.computeIfAbsent(each.node(), any -> new ArrayList<>())
                            .add(each);
                }
            }
        }
        return cluster.fleet().statuses().stream()
                .map(status -> new NodeFacts(
                        status,
                        byNode.getOrDefault(status.node().id(), List.of()).stream()
                                        .anyMatch(ConnectionStatus::isReady)
                                && isRoutable(cluster, table, status),
                        byNode.getOrDefault(status.node().id(), List.of()),
                        ReplicaFacts.of(status.node(), table, cluster.router().replication())))
                .toList();
    }

    /** The nodes as the health checks know them. That takes no time from an event loop, and shows no connections. */
    static List<NodeFacts> byHealth(ServedCluster cluster, RoutingTable table) {
        return cluster.fleet().statuses().stream()
                .map(status -> new NodeFacts(
                        status,
                        status.state() != NodeState.DOWN
                                && status.state() != NodeState.RETURNING
                                && isRoutable(cluster, table, status),
                        List.of(),
                        ReplicaFacts.of(status.node(), table, cluster.router().replication())))
                .toList();
    }

    /** Under replication, a node that refuses new connections gets no commands. A flush leaves the old ones open. */
    private static boolean isRoutable(ServedCluster cluster, RoutingTable table, NodeStatus status) {
        return table.membership() == null || cluster.fleet().controlLoop().connectFailure(status.node()) == null;
    }

    Node node() {
        return status.node();
    }

    /**
     * {@code up}, {@code suspect}, {@code down}, {@code returning}, {@code drained} where it owns no key; {@code
     * connecting} for one that is not known to fail, and that no loop is connected to.
     */
    String word() {
        return status.state() == NodeState.UP && !isUp()
                ? "connecting"
                : status.state().name().toLowerCase(Locale.ROOT);
    }

    int waiting() {
        return connections.stream().mapToInt(ConnectionStatus::waiting).sum();
    }

    int unanswered() {
        return connections.stream().mapToInt(ConnectionStatus::unanswered).sum();
    }

    /** Why it is not up; empty where it is. */
    String cause() {
        return status.state() == NodeState.UP && isUp() ? "" : status.why();
    }

    /** Writes the facts as fields of the object that is open. */
    void write(Json document) {
        document.text("state", word()).text("cause", cause().isEmpty() ? null : cause());
        Map<String, Integer> counts = new TreeMap<>();
        connections.forEach(each -> counts.merge(each.state(), 1, Integer::sum));
        document.object("connections", () -> counts.forEach((state, count) -> document.number(state, count)))
                .number("waiting", waiting())
                .number("unanswered", unanswered());
        document.objectOrNull("replication", replica, facts -> facts.write(document));
    }
}
