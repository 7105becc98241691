package dev.clockwise.router.internal.catalog;

import dev.clockwise.Node;
import dev.clockwise.router.internal.table.RoutingTable;
import java.util.Set;

/**
 * Backend-specific rules for loading scripts and functions. The default methods suit standalone servers. Thread-safe.
 */
public interface ScriptPolicy {
    ScriptPolicy DEFAULT = new ScriptPolicy() {};

    /** Returns the existing nodes that must reload the scripts after a routing table change. */
    default Set<Node> staleNodes(RoutingTable previous, RoutingTable current) {
        return Set.of();
    }

    /** Returns whether a node already has the function libraries through Redis replication. */
    default boolean inheritsFunctions(RoutingTable previous, RoutingTable current, Node node) {
        return false;
    }
}
