package dev.clockwise.router.replication.routing;

import dev.clockwise.Node;
import dev.clockwise.router.catalog.ScriptPolicy;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.replication.ReplicationScript;
import dev.clockwise.router.replication.ScriptCatalog;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;

/** Keeps the wrapped form of each script loaded at the nodes of a replicated ring. Thread-safe. */
public record ReplicatedScriptPolicy(ScriptCatalog catalog) implements ScriptPolicy {

    /** All nodes lack the wrapped scripts when replication begins. */
    @Override
    public boolean needsFullLoad(RoutingTable previous) {
        return previous.membership() == null;
    }

    /** A node misses loads while it is out of sync. */
    @Override
    public Set<Node> staleNodes(RoutingTable previous, RoutingTable current) {
        if (needsFullLoad(previous)) {
            return Set.copyOf(current.activeOrJoining());
        }
        Set<Node> returned = new HashSet<>(current.serving());
        previous.serving().forEach(returned::remove);
        return returned;
    }

    /** Also registers the script for other routers. The load of the original script reports any error. */
    @Override
    public CompletableFuture<?> loadRewritten(NodeConnection connection, byte[] script) {
        ScriptCatalog.Wrapped wrapped = catalog.wrap(script);
        return CompletableFuture.allOf(
                        NodeClient.over(connection).execute("SCRIPT", "LOAD", wrapped.text()),
                        ReplicationScript.registerScript(
                                NodeClient.over(connection), wrapped.clientSha(), wrapped.sha()))
                .handle((done, error) -> error == null);
    }
}
