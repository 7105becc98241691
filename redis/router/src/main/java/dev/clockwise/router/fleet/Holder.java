package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.topology.document.Member;

/**
 * A server that stores keys of a replicated topology, now or after the move.
 *
 * @param node its node
 * @param member its entry in the document
 * @param server its {@linkplain MovingKeys#server address}
 * @param present false if only the topology after the move has it
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public record Holder(Node node, Member member, String server, boolean present) {

    /** Whether it gets new writes. */
    public boolean takesWrites() {
        return member.state() != Member.State.OUT_OF_SYNC;
    }

    /** Whether it may serve keys now. */
    public boolean isInSync() {
        return present && member.isInSync();
    }

    /** The node and its server, for people. */
    @Override
    public String toString() {
        return "node " + node.quotedId() + " (" + server + ")";
    }
}
