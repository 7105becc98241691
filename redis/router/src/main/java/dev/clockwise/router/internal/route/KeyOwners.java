package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.table.RoutingTable;

/** Looks up single keys outside a request. Unlike {@link RoutePlanner}, it rejects no key, and is thread-safe. */
public final class KeyOwners {
    private KeyOwners() {}

    /** Returns the node that currently serves a key, or {@link Node#NONE}. */
    public static Node servingNode(RoutingTable table, KeyPolicy policy, byte[] key, KeyPolicy.Use use) {
        Node owner = table.placement().owner(key);
        if (owner.isNone() || policy.isServedByOwner(table, owner, key, key.length)) {
            return owner;
        }
        return policy.route(table, owner, key, use) instanceof Route.To to ? to.node() : Node.NONE;
    }

    /** Returns the route that a command for a key would take. The table must have an active node. */
    public static Route routeOf(RoutingTable table, KeyPolicy policy, byte[] key, KeyPolicy.Use use) {
        return policy.route(table, table.placement().owner(key), key, use);
    }

    /**
     * Returns the owner of a key or channel, or its primary under replication. The result depends only on the topology
     * document, so that all routers choose the same node.
     */
    public static Node ownerOf(RoutingTable table, byte[] name) {
        Membership membership = table.membership();
        return membership == null || membership.isHealthy()
                ? table.placement().owner(name)
                : ReplicaSet.threadLocal()
                        .load(membership, name)
                        .channelHolder()
                        .node();
    }

    /** Returns the Redis Cluster slot of a key. */
    public static int slot(byte[] key) {
        return (int) PositionHash.REDIS_CLUSTER.positionAsLong(key, 0, key.length);
    }
}
