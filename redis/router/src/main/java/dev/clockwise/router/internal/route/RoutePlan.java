package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.wire.internal.command.ReplyAggregation;
import io.netty.buffer.ByteBuf;
import java.util.List;
import java.util.function.Function;
import java.util.stream.Stream;

/**
 * The commands that one client request sends to the nodes.
 *
 * @param parts one part per node or slot
 * @param join how the replies are merged; {@link ReplyAggregation#NONE} if the only reply is relayed unchanged
 * @param partOfKey the part index of each key if the request was split; otherwise empty
 * @param partsName the plural noun for the parts in error messages, such as "nodes"
 */
public record RoutePlan(
        List<Part> parts,
        ReplyAggregation join,
        @SuppressWarnings("ArrayRecordComponent") int[] partOfKey,
        String partsName) {
    private static final int[] NOT_SPLIT = {};

    /** Creates a plan that sends the whole request to each of its nodes. */
    RoutePlan(List<Part> parts, ReplyAggregation join) {
        this(parts, join, NOT_SPLIT, "nodes");
    }

    /** Returns this plan with a further action for each node. */
    public RoutePlan withFollowUp(Function<Node, Route.FollowUp> followUpOf) {
        List<Part> extended = parts.stream()
                .map(part -> new Part(
                        part.node,
                        part.frame,
                        Stream.concat(part.followUps.stream(), Stream.of(followUpOf.apply(part.node)))
                                .toList()))
                .toList();
        return new RoutePlan(extended, join, partOfKey, partsName);
    }

    /** Returns the node for the request's key at the given index. */
    public Node nodeOfKey(int key) {
        return parts.get(partOfKey.length == 0 ? 0 : partOfKey[key]).node();
    }

    /**
     * The command for one node.
     *
     * @param node the node
     * @param frame the encoded command; the sender takes ownership of it
     * @param followUps actions that the key policy requires immediately after sending
     */
    public record Part(Node node, ByteBuf frame, List<Route.FollowUp> followUps) {}
}
