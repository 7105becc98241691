package dev.clockwise.router.internal.membership;

import dev.clockwise.Node;
import dev.clockwise.topology.internal.document.Member;

/**
 * A server that stores copies of keys in a replicated topology, either now or after the current move.
 *
 * @param node the node
 * @param member the node's entry in the replication section of the topology document
 * @param server the {@linkplain dev.clockwise.router.internal.resharding.MovingKeys#server server address}
 * @param inCurrentTopology false if the server is only in the topology after the move
 */
public record Holder(Node node, Member member, String server, boolean inCurrentTopology) {

    /** Returns whether new writes are replicated to this server. */
    public boolean receivesWrites() {
        return member.state() != Member.State.OUT_OF_SYNC;
    }

    /** Returns whether this server has all acknowledged writes and may serve keys. */
    public boolean isInSync() {
        return inCurrentTopology && member.isInSync();
    }

    @Override
    public String toString() {
        return "node " + node.quotedId() + " (" + server + ")";
    }
}
