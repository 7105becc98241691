package dev.clockwise.router.identity;

import dev.clockwise.Node;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.topology.text.Formatting;

/**
 * The result of checking the server at a node's address.
 *
 * @param otherNode the other node that the server has been used for, or {@link Node#NONE}
 */
public record Verdict(Status status, Node node, Node otherNode, ServerIdentity identity) {

    /** The prefix of every {@link #problem}. */
    public static final String PROBLEM_PREFIX = "unexpected data: ";

    /** The command in {@link #problemAndRemedy}. Callers that know the topology's location replace it. */
    public static final String ACCEPT_COMMAND = "clockwise accept -t TOPOLOGY";

    /** What to do if a server's ACL denies access to its mark. */
    public static final String ACL_REMEDY = "allow +hgetall +hset +hdel on clockwise:replication";

    /** How the server's data relates to the node. */
    public enum Status {
        /** The server is empty, or its data is known to be the fleet's. */
        VERIFIED,
        /** The server is the first one seen for the node, and has not been verified or rejected yet. */
        UNDECIDED,
        /** The server has keys of unknown origin. Nothing may be deleted from it automatically. */
        UNVERIFIED,
        /** A joining server has keys of unknown origin that no other fleet claims. The preflight judges them. */
        UNCLAIMED,
        /** The server has the data of another node, which is configured at another address. It must not be used. */
        MISPLACED
    }

    /** Returns whether keys may be copied from, overwritten on and deleted from the server. */
    public boolean isTrusted() {
        return status == Status.VERIFIED || status == Status.UNDECIDED;
    }

    /** Returns the replication state that a claim must discard because it is another node's, or an empty string. */
    public String obsoleteState() {
        return otherNode.isNone() ? "" : identity.replicationState();
    }

    /** Describes why the server is not trusted. */
    public String problem() {
        NodeAddress address = NodeAddress.of(node);
        return PROBLEM_PREFIX
                + (address.sentinelAddress() == null ? "the server at " : "the primary of ")
                + address
                + (status == Status.MISPLACED
                        ? " has the data of node " + otherNode.quotedId() + ", whose address is "
                                + NodeAddress.of(otherNode)
                        : " has keys that are not known to belong to this fleet");
    }

    /** Describes why the server is not trusted, and what to do. */
    public String problemAndRemedy() {
        if (status == Status.MISPLACED) {
            // Accepting the server is not suggested, because that could delete the other node's only copy.
            return problem() + ": correct the DNS record or the data files, or give node " + otherNode.quotedId()
                    + " this address with clockwise plan --address";
        }
        return problem() + ": correct the address, the DNS record or the data files of node "
                + node.quotedId()
                + ", or, if this server is right, " + (identity.markReadable() ? "" : ACL_REMEDY + " and ") + "run "
                + ACCEPT_COMMAND + " " + Formatting.shellQuote(node.id());
    }
}
