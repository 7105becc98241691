package dev.clockwise.router.catalog;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.NodeConnection;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** What a backend adds to the loading of scripts and functions. The defaults describe standalone servers. Thread-safe. */
public interface ScriptPolicy {
    ScriptPolicy DEFAULT = new ScriptPolicy() {};

    /** Returns whether all nodes need the scripts again before this backend takes over from a table. */
    default boolean needsFullLoad(RoutingTable before) {
        return false;
    }

    /** Returns the nodes that need the scripts again after a table change, although they are not new. */
    default Set<Node> staleNodes(RoutingTable before, RoutingTable now) {
        return Set.of();
    }

    /** Returns whether a node has received the function libraries without the router. */
    default boolean inheritsFunctions(RoutingTable before, RoutingTable now, Node node) {
        return false;
    }

    /** Loads the form of a script that the backend runs in place of the original, if it has one. */
    default CompletableFuture<?> loadRewritten(NodeConnection connection, byte[] script) {
        return CompletableFuture.completedFuture(null);
    }
}
