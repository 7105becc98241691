package dev.clockwise.server.admin.status;

import dev.clockwise.topology.internal.document.Member;
import java.util.Map;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * A node's state in {@code /ready}, {@code /topology} and {@code /explain}.
 *
 * @param cause why the node is not up
 * @param connections the number of shared connections in each state
 */
public record NodeStateJson(
        String state,
        @Nullable String cause,
        Map<String, Integer> connections,
        int waiting,
        int unanswered,
        @Nullable ReplicationJson replication) {

    record ReplicationJson(String state, long since, String missing, long hints, long refilled) {
        static ReplicationJson of(ReplicaSnapshot replica) {
            Member member = replica.member();
            return new ReplicationJson(
                    member.state().word(),
                    member.since(),
                    member.missing().word(),
                    replica.hintedKeys(),
                    replica.resyncedKeys());
        }
    }

    public static NodeStateJson of(NodeSnapshot node) {
        Map<String, Integer> connections = new TreeMap<>();
        node.connections().forEach(connection -> connections.merge(connection.state(), 1, Integer::sum));
        return new NodeStateJson(
                node.stateName(),
                node.cause().isEmpty() ? null : node.cause(),
                connections,
                node.queuedRequests(),
                node.inFlightRequests(),
                node.replica() == null ? null : ReplicationJson.of(node.replica()));
    }
}
