package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import java.util.concurrent.CompletableFuture;

/**
 * Hears of routing tables in one event loop, before commands go by them.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public interface TableWatcher {

    /**
     * A table is on its way. It waits for the result, but for a second at most. Of a move only the first table comes here:
     * prepare for {@link RoutingTable#afterMove} too. If that table holds commands, it is published already.
     */
    default CompletableFuture<Void> prepare(RoutingTable next) {
        return CompletableFuture.completedFuture(null);
    }

    /** A table holds from now on. Be quick: during a move clients wait. */
    void changed(RoutingTable now);

    /** A shared connection of this loop has reached a node, perhaps after a restart. Send nothing on it now. */
    default void connected(Node node) {}
}
