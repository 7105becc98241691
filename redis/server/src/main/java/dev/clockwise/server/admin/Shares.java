package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.router.fleet.RoutingTable;
import org.jspecify.annotations.Nullable;

/** The shares of the nodes of the latest view that was asked for. Thread-safe. */
final class Shares {

    private @Nullable RoutingTable table;
    private @Nullable Balance balance;

    /** The shares by a view: computed once, for that may take a while over many points. */
    synchronized Balance of(RoutingTable asked) {
        if (balance == null || table != asked) {
            balance = Balance.of(asked.placement());
            table = asked;
        }
        return balance;
    }
}
