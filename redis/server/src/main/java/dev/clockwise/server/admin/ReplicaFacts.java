package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.replication.ReplicationMeter;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.json.Json;
import org.jspecify.annotations.Nullable;

/**
 * How current the data of a node is.
 *
 * @param member its entry in the document
 * @param hints so many hints it keeps for another node
 * @param refilled so many keys its running refill has brought
 */
record ReplicaFacts(Member member, long hints, long refilled) {

    /** Null if the topology is not replicated, or the node is drained. */
    static @Nullable ReplicaFacts of(Node node, RoutingTable table, ReplicationMeter meter) {
        return table.revision()
                .replication()
                .flatMap(section -> section.member(node.id()))
                .map(member -> new ReplicaFacts(
                        member, meter.hints(node.id()), member.isJoining() ? meter.refilled(node.id()) : 0))
                .orElse(null);
    }

    /** Writes the facts as fields of the object that is open. */
    void write(Json document) {
        document.text("state", member.state().word())
                .number("since", member.since())
                .text("missing", member.missing().word())
                .number("hints", hints)
                .number("refilled", refilled);
    }
}
