package dev.clockwise.server;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.server.front.ClientOptions;
import dev.clockwise.server.hot.HotKeyOptions;
import java.net.InetSocketAddress;
import java.time.Duration;

/**
 * The configuration of a {@link RedisListener}.
 *
 * @param clusterName the name used in logs and in the {@code cluster} metric label
 * @param address the address to bind; port 0 picks a free port
 * @param threads the number of event loops
 * @param fleet the options for connections to nodes
 * @param rerouteTtl the maximum TTL of keys written to a fallback node while their owner is down
 * @param clients the access control and limits for clients
 * @param hotKeys the options for hot key detection and caching
 */
public record RedisListenerOptions(
        String clusterName,
        InetSocketAddress address,
        int threads,
        FleetOptions fleet,
        Duration rerouteTtl,
        ClientOptions clients,
        HotKeyOptions hotKeys) {

    /** Creates default options, with the name {@code redis} and no authentication. */
    public RedisListenerOptions(InetSocketAddress address, int threads, FleetOptions fleet) {
        this("redis", address, threads, fleet, FailurePolicy.STAND_IN_LIFE, ClientOptions.OPEN, HotKeyOptions.DEFAULT);
    }

    /** Returns a copy with different hot key options. */
    public RedisListenerOptions withHotKeys(HotKeyOptions options) {
        return new RedisListenerOptions(clusterName, address, threads, fleet, rerouteTtl, clients, options);
    }

    /** Returns a copy with different client options. */
    public RedisListenerOptions withClients(ClientOptions options) {
        return new RedisListenerOptions(clusterName, address, threads, fleet, rerouteTtl, options, hotKeys);
    }
}
