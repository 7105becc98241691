package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.replication.ReplicationMeter;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * The replication state of a node.
 *
 * @param member the node's entry in the topology's replication section
 * @param hints the number of keys that it has recorded as missed by an out-of-sync node
 * @param resyncedKeys the number of keys copied so far by its current resync
 */
record ReplicaSnapshot(Member member, long hints, long resyncedKeys) {

    /** Returns the node's state, or null if the topology is not replicated or the node is drained. */
    static @Nullable ReplicaSnapshot of(Node node, RoutingTable table, ReplicationMeter meter) {
        return table.revision()
                .replication()
                .flatMap(replication -> replication.member(node.id()))
                .map(member -> new ReplicaSnapshot(
                        member, meter.hints(node.id()), member.isJoining() ? meter.resyncedKeys(node.id()) : 0))
                .orElse(null);
    }

    /** Writes the state into the current JSON object. */
    void write(Json document) {
        document.text("state", member.state().word())
                .number("since", member.since())
                .text("missing", member.missing().word())
                .number("hints", hints)
                .number("refilled", resyncedKeys);
    }
}
