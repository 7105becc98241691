package dev.clockwise.router.internal.standalone;

import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.route.KeyOwners;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.route.TransactionPlanner;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import java.util.List;

/** Routes to unreplicated standalone servers, and records the accepted commands whose keys span hash slots. Not thread-safe. */
public class StandalonePlanner extends RoutePlanner {
    private final FleetLoop loop;

    private final TransactionPlanner transactions = new TransactionPlanner(this) {
        @Override
        public void onSent(List<byte[]> keys) {
            for (int i = 1; i < keys.size(); i++) {
                if (KeyOwners.slot(keys.get(i)) != KeyOwners.slot(keys.get(0))) {
                    loop.crossSlotCommands().record("exec", loop.nanoTime());
                    return;
                }
            }
        }
    };

    public StandalonePlanner(FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule) {
        super(loop, table, policy, rule);
        this.loop = loop;
    }

    @Override
    protected void requireTogether(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule rule) {
        super.requireTogether(spec, request, routes, rule);
        if (routes.size() > 1 && !keys().areInOneSlot(request)) {
            loop.crossSlotCommands().record(spec.name(), loop.nanoTime());
        }
    }

    @Override
    public TransactionPlanner transactions() {
        return transactions;
    }
}
