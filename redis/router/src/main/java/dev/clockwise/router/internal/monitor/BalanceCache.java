package dev.clockwise.router.internal.monitor;

import dev.clockwise.Balance;
import dev.clockwise.Placement;
import dev.clockwise.router.internal.table.RoutingTable;
import org.jspecify.annotations.Nullable;

/**
 * Keeps the node shares of the latest placement. They can take a second to compute, and each change of a node's health
 * creates a new routing table. Not thread-safe.
 */
public final class BalanceCache {
    private @Nullable Placement placement;
    private @Nullable Balance balance;

    /** Returns the node shares of a table's placement. */
    @SuppressWarnings("ReferenceEquality") // tables share a placement until the topology changes
    public Balance shares(RoutingTable table) {
        if (balance == null || placement != table.placement()) {
            balance = Balance.of(table.placement());
            placement = table.placement();
        }
        return balance;
    }
}
