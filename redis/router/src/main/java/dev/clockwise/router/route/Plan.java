package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.wire.command.Gather;
import io.netty.buffer.ByteBuf;
import java.util.List;

/**
 * What one request asks of which nodes.
 *
 * @param parts one for each node
 * @param join how their replies become one; {@link Gather#NONE} if the only reply is passed on as it is
 * @param partOfKey the part of each key, if the request was cut by its keys; else empty
 * @param partsName what errors call the parts, such as "nodes"
 */
public record Plan(
        List<Part> parts,
        Gather join,
        @SuppressWarnings("ArrayRecordComponent") int[] partOfKey,
        String partsName) {
    private static final int[] UNCUT = {};

    /** Creates a plan that sends the whole request to each of its nodes. */
    Plan(List<Part> parts, Gather join) {
        this(parts, join, UNCUT, "nodes");
    }

    /** The node that gets the request's key of this index. */
    public Node nodeOfKey(int key) {
        return parts.get(partOfKey.length == 0 ? 0 : partOfKey[key]).node();
    }

    /**
     * What one node is sent.
     *
     * @param node the node
     * @param frame the command; whoever sends it owns it
     * @param followUps what the key policy wants done right after it is sent
     */
    public record Part(Node node, ByteBuf frame, List<Route.FollowUp> followUps) {}
}
