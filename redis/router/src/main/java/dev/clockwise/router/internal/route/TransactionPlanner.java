package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.wire.internal.command.CommandId;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Selects the nodes of transactions under one routing table. Its methods throw like those of {@link RoutePlanner}. This
 * class implements the rules for standalone servers. Not thread-safe.
 */
public class TransactionPlanner {
    private final RoutePlanner planner;

    protected TransactionPlanner(RoutePlanner planner) {
        this.planner = planner;
    }

    /**
     * Returns the node for a command of a transaction.
     *
     * @param pinned the transaction's node so far, or null
     * @return {@code pinned} if the command has no key
     */
    public @Nullable Node nodeOf(CommandSpec spec, Request request, @Nullable Node pinned, List<byte[]> earlierKeys) {
        if (runsOnAnyNode(spec)) {
            return pinned;
        }
        List<Route.To> routes = planner.routes(spec, request, KeyPolicy.Use.PINNED);
        if (routes.isEmpty() && !planner.defaultsToUnshardedNode(spec)) {
            return pinned;
        }
        planner.requireTogether(spec, request, routes, MultiKeyRule.SAME_NODE);
        Node node = routes.isEmpty() ? planner.keylessNode(spec) : routes.get(0).node();
        if (pinned != null && !pinned.id().equals(node.id())) {
            throw CrossNodeErrors.inTransaction(
                    planner.table(),
                    spec,
                    pinned,
                    node,
                    Stream.concat(earlierKeys.stream().limit(1), planner.keys().copyAll(spec, request).stream()));
        }
        return node;
    }

    /** Returns the node for all keys of a transaction, or null if they are not on one node. */
    public @Nullable Node nodeOf(List<byte[]> transactionKeys) {
        List<Route.To> routes = new ArrayList<>(transactionKeys.size());
        for (byte[] key : transactionKeys) {
            routes.add(planner.pinnedRoute(key));
        }
        return RoutePlanner.areOnSameNode(routes) ? routes.get(0).node() : null;
    }

    /** Plans one command of a split transaction, or returns null if any node can execute it. */
    public final @Nullable RoutePlan planPart(CommandSpec spec, Request request) {
        List<Route.To> routes = planner.routes(spec, request, KeyPolicy.Use.PINNED);
        return routes.isEmpty() ? null : planner.plan(spec, request, routes, MultiKeyRule.SAME_NODE);
    }

    /** Called with the watched and queued keys of each transaction that is sent. */
    public void onSent(List<byte[]> transactionKeys) {}

    /** Returns whether a transaction may be split into one transaction for each node. */
    public boolean maySplit() {
        return true;
    }

    /**
     * Returns whether the command is a PUBLISH that any node can execute, because messages are broadcast to all nodes.
     */
    protected final boolean runsOnAnyNode(CommandSpec spec) {
        return planner.table().broadcastsMessages() && spec.id() == CommandId.PUBLISH;
    }

    /**
     * Rejects a command that cannot share a transaction with {@code firstKey}, even if its keys are on the same node.
     * This implementation accepts every command.
     */
    public void requireCompatible(byte[] firstKey, CommandSpec spec, Request request) {}

    /** Returns the keys or channels by which a command binds its transaction to a node. */
    public final List<byte[]> keysOf(CommandSpec spec, Request request) {
        if (runsOnAnyNode(spec)) {
            return List.of();
        }
        List<byte[]> declared = planner.keys().copyAll(spec, request);
        return declared.isEmpty() && planner.defaultsToUnshardedNode(spec)
                ? List.of(Sharding.unshardedKey())
                : declared;
    }

    /**
     * Returns the node that a command selects for a transaction without keys, or null if any node will do. Messages to one
     * channel use one node, which keeps them in order. Releases the request if it obtains one.
     */
    public final @Nullable Node preferredNode(CommandSpec spec, Supplier<Request> parser) {
        if (planner.defaultsToUnshardedNode(spec)) { // queued before the topology had an unsharded node
            return planner.keylessNode(spec);
        }
        if (!runsOnAnyNode(spec)) {
            return null;
        }
        Request request = parser.get();
        Node channelNode = planner.channelNode(spec, request);
        request.release();
        return channelNode.isNone() ? planner.anyNode() : channelNode;
    }
}
