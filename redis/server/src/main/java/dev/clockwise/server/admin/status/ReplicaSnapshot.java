package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.router.internal.replication.ReplicationMeter;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.topology.internal.document.Member;
import org.jspecify.annotations.Nullable;

/**
 * The replication state of a node.
 *
 * @param member the node's entry in the replication section of the topology document
 * @param hintedKeys the number of keys that this node has recorded for hinted handoff, because an out-of-sync node
 *     missed writes to them
 * @param resyncedKeys the number of keys copied to this node so far by the resync in progress
 */
public record ReplicaSnapshot(Member member, long hintedKeys, long resyncedKeys) {

    /** Returns the node's state, or null if the topology is not replicated or the node is drained. */
    static @Nullable ReplicaSnapshot of(Node node, RoutingTable table, ReplicationMeter meter) {
        return table.revision()
                .replication()
                .flatMap(replication -> replication.member(node.id()))
                .map(member -> new ReplicaSnapshot(
                        member, meter.hints(node.id()), member.isJoining() ? meter.resyncedKeys(node.id()) : 0))
                .orElse(null);
    }
}
