package dev.clockwise.router.internal.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.route.HeldException;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.route.RefusedException;
import dev.clockwise.router.internal.route.ReplicaSet;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.route.RoutePlan;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.command.RoutingMode;
import dev.clockwise.wire.internal.resp.Request;
import java.nio.ByteBuffer;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.BiFunction;

/** Plans requests for a replicated topology. {@link ReplicaPolicy} routes the individual keys. Not thread-safe. */
public final class ReplicaPlanner extends RoutePlanner {
    private final Membership membership;
    private final boolean quorumReads;
    private final MultiKeyRule rule;

    public ReplicaPlanner(FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule) {
        super(loop, table, policy, rule);
        this.rule = rule;
        this.membership = Objects.requireNonNull(table.membership());
        this.quorumReads = loop.options().replication().reads() == ReplicationOptions.Reads.QUORUM;
    }

    Membership membership() {
        return membership;
    }

    /** Returns true for writes and quorum reads, whose keys are copied from the primary to the replicas. */
    @Override
    public boolean requiresReplication(CommandSpec spec) {
        return switch (spec.kind()) {
            case KEYLESS -> false;
            case READ -> quorumReads && spec.routingMode() != RoutingMode.ELEMENT_SCAN;
            case OVERWRITE, MODIFY, DELETE -> true;
        };
    }

    /** Plans a read. {@code selector} maps a primary, and keys that must stay together, to the node that serves them. */
    RoutePlan planRead(CommandSpec spec, Request request, BiFunction<Node, List<byte[]>, Node> selector) {
        List<byte[]> keys = keys().copyAll(spec, request);
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.READ);
        if (spec.routingMode() == RoutingMode.SPLIT) {
            // Keys with the same hash tag are read from the same node, so that the read stays atomic for them.
            Map<ByteBuffer, Node> nodeByTag = new HashMap<>();
            for (int i = 0; i < routes.size(); i++) {
                Node primary = routes.get(i).node();
                byte[] key = keys.get(i);
                Node node = nodeByTag.computeIfAbsent(
                        ByteBuffer.wrap(
                                InternalPlacement.of(table().placement()).affinity(key)),
                        tag -> selector.apply(primary, List.of(key)));
                routes.set(i, new Route.To(node, null));
            }
        } else if (!routes.isEmpty()) {
            requireTogether(spec, request, routes, rule);
            Collections.fill(routes, new Route.To(selector.apply(routes.get(0).node(), keys), null));
        }
        return plan(spec, request, routes, MultiKeyRule.SAME_NODE);
    }

    /**
     * Plans the retry of a read that failed on a node. That node's keys are read from another in-sync copy if one
     * exists.
     */
    RoutePlan planAvoiding(CommandSpec spec, Request request, Node failed) {
        List<byte[]> keys = keys().copyAll(spec, request);
        List<Route.To> routes = routes(spec, request, KeyPolicy.Use.READ);
        for (int i = 0; i < routes.size(); i++) {
            if (routes.get(i).node().equals(failed)) {
                Holder other =
                        ReplicaSet.threadLocal().load(membership, keys.get(i)).selectReadNode(membership, failed);
                routes.set(i, new Route.To(other == null ? failed : other.node(), null));
            }
        }
        return plan(spec, request, routes, MultiKeyRule.SAME_NODE);
    }

    /** Returns false after a version change, because a blocked write must be resent under the new version. */
    @Override
    public boolean mayStayBlocked(Node node, List<byte[]> blockedKeys, long sentVersion) {
        return sentVersion >= table().version() && super.mayStayBlocked(node, blockedKeys, sentVersion);
    }

    @Override
    public List<Node> allNodes() {
        List<Node> nodes = super.allNodes();
        if (nodes.isEmpty() || membership.isBehind()) {
            throw new RefusedException(ErrorPrefix.TRYAGAIN
                    .error("this router has no in-sync node: the command was not executed")
                    .withRemedy("see the router's log")
                    .withOutage(!membership.isBehind()));
        }
        return nodes;
    }

    @Override
    public List<Node> nodesWithAllKeys() {
        if (membership.mayLackCopies()) {
            throw new RefusedException(ErrorPrefix.TRYAGAIN
                    .error("some keys may have no in-sync copy, and this command needs all keys: it was not executed")
                    .withRemedy("see clockwise topology show")
                    .withOutage(true));
        }
        requireNotIsolated();
        return allNodes();
    }

    /** Holds or rejects a command that may read any key if some keys could be stale. */
    void requireNotIsolated() {
        if (membership.isIsolated()) {
            throw membership.isAwaitingFailover()
                    ? new HeldException()
                    : new RefusedException(ReplicaPolicy.ISOLATED_ERROR);
        }
    }
}
