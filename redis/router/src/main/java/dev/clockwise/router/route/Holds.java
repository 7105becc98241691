package dev.clockwise.router.route;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.RoutingTable;

/**
 * The key policy for moves. During the switch all commands on moving keys wait: reads too, because another router may have
 * switched already. While a big key is copied, only its writes wait. Thread-safe.
 */
public final class Holds implements KeyPolicy {
    static final String OVERDUE = "TRYAGAIN a move holds these keys past its deadline, and this router cannot end it:"
            + " nothing was done; try again, or run clockwise move --cancel";

    private static final Route HELD = new Route.Held(null);

    private final KeyPolicy others;

    /** {@code others} answers for the keys that need not wait. */
    public Holds(KeyPolicy others) {
        this.others = others;
    }

    @Override
    public boolean ownerServes(RoutingTable table, Node owner, byte[] key, int length) {
        return !(table.holds() && table.moves(key, length)) && others.ownerServes(table, owner, key, length);
    }

    @Override
    public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
        if ((table.isSwitching() || (use != Use.READ && table.revision().isHeld(key))) && table.moves(key)) {
            return table.isOverdue() ? new Route.Refused(HealthCause.MOVE_STUCK, Node.NONE, OVERDUE) : HELD;
        }
        return others.route(table, owner, key, use);
    }
}
