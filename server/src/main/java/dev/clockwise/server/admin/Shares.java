package dev.clockwise.server.admin;

import dev.clockwise.Balance;
import dev.clockwise.router.fleet.View;
import org.jspecify.annotations.Nullable;

/** The shares of the nodes of the latest view that was asked for. Safe for any thread. */
final class Shares {

    private @Nullable View view;
    private @Nullable Balance balance;

    /** The shares by a view: computed once, for that may take a while over many points. */
    synchronized Balance of(View asked) {
        if (balance == null || view != asked) {
            balance = Balance.of(asked.placement());
            view = asked;
        }
        return balance;
    }
}
