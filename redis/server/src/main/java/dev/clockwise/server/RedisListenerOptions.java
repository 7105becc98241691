package dev.clockwise.server;

import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.server.front.FrontOptions;
import dev.clockwise.server.hot.HotKeyOptions;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * How a listener serves and routes.
 *
 * @param cluster what it is called
 * @param address where it listens; any free port for port 0
 * @param threads how many event loops serve
 * @param fleet how the nodes are reached
 * @param standInLife how long what is written at nodes that stand in for others lives there at most, if it reroutes
 * @param front who may come, and how much each client may ask
 * @param hotKeys what it does about hot keys
 */
public record RedisListenerOptions(
        String cluster,
        InetSocketAddress address,
        int threads,
        FleetOptions fleet,
        Duration standInLife,
        FrontOptions front,
        HotKeyOptions hotKeys) {

    /** A listener of the cluster {@code redis}, for whoever comes. */
    public RedisListenerOptions(InetSocketAddress address, int threads, FleetOptions fleet) {
        this("redis", address, threads, fleet, FailurePolicy.STAND_IN_LIFE, FrontOptions.OPEN, HotKeyOptions.DEFAULT);
    }

    /** These with another life of what is written at stand-ins. */
    public RedisListenerOptions withStandInLife(Duration life) {
        return new RedisListenerOptions(cluster, address, threads, fleet, life, front, hotKeys);
    }

    /** These with other options for hot keys. */
    public RedisListenerOptions withHotKeys(HotKeyOptions options) {
        return new RedisListenerOptions(cluster, address, threads, fleet, standInLife, front, options);
    }

    /** Returns a copy with other options for clients. */
    public RedisListenerOptions withFront(FrontOptions options) {
        return new RedisListenerOptions(cluster, address, threads, fleet, standInLife, options, hotKeys);
    }
}
