package dev.clockwise.router.internal.route;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.internal.error.ErrorPrefix;
import dev.clockwise.router.internal.error.RouterError;
import dev.clockwise.router.internal.table.RoutingTable;

/**
 * The key policy that briefly holds commands during resharding. During the cutover, all commands on moving
 * keys wait. This includes reads, because another router may already be using the new topology. While a big key is
 * being copied, only its writes wait. Thread-safe.
 */
public final class HoldPolicy implements KeyPolicy {
    static final RouterError OVERDUE_ERROR = ErrorPrefix.TRYAGAIN
            .error("a move has paused these keys past its deadline, and this router cannot abort it: the"
                    + " command was not executed")
            .withRemedy("try again, or run clockwise move --cancel");

    private static final Route HELD = new Route.Held(null);

    private final KeyPolicy delegate;

    /** Creates the policy. {@code delegate} routes the keys that are not held. */
    public HoldPolicy(KeyPolicy delegate) {
        this.delegate = delegate;
    }

    @Override
    public boolean isServedByOwner(RoutingTable table, Node owner, byte[] key, int length) {
        return !(table.holds() && table.isSubjectToHold(key, length))
                && delegate.isServedByOwner(table, owner, key, length);
    }

    @Override
    public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
        if ((table.isSwitching() || (use != Use.READ && table.revision().isHeld(key)))
                && table.isSubjectToHold(key, key.length)) {
            return table.isOverdue() ? new Route.Refused(HealthCause.MOVE_STUCK, Node.NONE, OVERDUE_ERROR) : HELD;
        }
        return delegate.route(table, owner, key, use);
    }
}
