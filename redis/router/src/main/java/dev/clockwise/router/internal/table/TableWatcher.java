package dev.clockwise.router.internal.table;

import dev.clockwise.Node;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;

/**
 * A listener for routing table changes in one event loop. It is notified before any command uses the new table.
 */
public interface TableWatcher {

    /**
     * Prepares for an upcoming table. The router waits up to one second for the returned future before it uses the
     * table. As an exception, a table that holds commands takes effect before this method is called. During a move,
     * this method is called only for the first table, so implementations must also prepare for {@link
     * RoutingTable#afterMove}.
     */
    default CompletableFuture<Void> prepare(RoutingTable next) {
        return CompletableFuture.completedFuture(null);
    }

    /** Called when a table takes effect. Must return quickly, because clients wait during a cutover. */
    void onTableChanged(RoutingTable table);

    /** Called when a shared connection of this loop connects or reconnects. Must not send on that connection. */
    default void onConnected(Node node) {}

    /** Returns a watcher for {@link #onConnected} only. After each call, the node's address may lead to another server. */
    static TableWatcher ofConnects(Consumer<Node> listener) {
        return new TableWatcher() {
            @Override
            public void onTableChanged(RoutingTable table) {}

            @Override
            public void onConnected(Node node) {
                listener.accept(node);
            }
        };
    }
}
