package dev.clockwise.router.fleet;

import java.util.concurrent.CompletableFuture;

/** Hears of routing tables in one event loop, before commands go by them. */
public interface TableWatcher {

    /** A table is on its way. It waits for the result, but for a second at most. */
    default CompletableFuture<Void> prepare(RoutingTable next) {
        return CompletableFuture.completedFuture(null);
    }

    /** A table holds from now on. */
    void changed(RoutingTable now);
}
