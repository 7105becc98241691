package dev.clockwise.server.admin;

import dev.clockwise.inspect.OldValues;
import dev.clockwise.router.command.session.Clients;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.front.Refusals;
import dev.clockwise.server.health.HealthMonitor;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.server.hot.HotKeys;
import dev.clockwise.topology.TopologySource;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A cluster that an admin reports about.
 *
 * @param name what it is called
 * @param port where its clients connect
 * @param source where its topology comes from
 * @param router its nodes
 * @param shares the shares of its nodes
 * @param monitor reports its health
 * @param hotKeys its busiest keys
 * @param hotKeyOptions what it does about them
 * @param refusals how many clients were refused or closed
 * @param mostClients so many clients may be there at a time
 * @param oldValues what the last change of the placement brought back
 * @param draining whether no more clients are accepted
 */
record ServedCluster(
        String name,
        int port,
        TopologySource source,
        RedisRouter router,
        Shares shares,
        HealthMonitor monitor,
        HotKeys hotKeys,
        HotKeyOptions hotKeyOptions,
        Refusals refusals,
        int mostClients,
        Supplier<OldValues> oldValues,
        BooleanSupplier draining) {

    /** What a listener serves. */
    static ServedCluster by(RedisListener listener) {
        Shares shares = new Shares();
        return new ServedCluster(
                listener.cluster(),
                listener.address().getPort(),
                listener.source(),
                listener.router(),
                shares,
                new HealthMonitor(listener.router(), listener.source(), shares::of),
                listener.hotKeys(),
                listener.hotKeyOptions(),
                listener.refusals(),
                listener.mostClients(),
                listener::oldValues,
                listener::isDraining);
    }

    Fleet fleet() {
        return router.fleet();
    }

    Clients clients() {
        return router.clients();
    }
}
