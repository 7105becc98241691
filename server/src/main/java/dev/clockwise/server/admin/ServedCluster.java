package dev.clockwise.server.admin;

import dev.clockwise.mover.OldValues;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.redis.Clients;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.front.Refusals;
import java.util.function.BooleanSupplier;
import java.util.function.Supplier;

/**
 * A cluster that an admin tells about.
 *
 * @param name what it is called
 * @param port where its clients connect
 * @param fleet its nodes
 * @param shares the shares of its nodes
 * @param clients who sends commands to its router
 * @param refusals how many clients were refused or closed
 * @param mostClients so many clients may be there at a time
 * @param oldValues what the last change of the placement brought back
 * @param draining whether no more clients are accepted
 */
record ServedCluster(
        String name,
        int port,
        Fleet fleet,
        Shares shares,
        Clients clients,
        Refusals refusals,
        int mostClients,
        Supplier<OldValues> oldValues,
        BooleanSupplier draining) {

    /** What a listener serves. */
    static ServedCluster by(RedisListener listener) {
        return new ServedCluster(
                listener.cluster(),
                listener.address().getPort(),
                listener.fleet(),
                new Shares(),
                listener.clients(),
                listener.refusals(),
                listener.mostClients(),
                listener::oldValues,
                listener::isDraining);
    }
}
