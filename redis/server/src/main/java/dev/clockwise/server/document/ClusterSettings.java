package dev.clockwise.server.document;

import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.server.front.ClientLimits;
import dev.clockwise.server.front.Subnet;
import dev.clockwise.server.front.User;
import dev.clockwise.server.hot.HotKeyOptions;
import java.net.InetSocketAddress;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * One entry under {@code clusters} in a server document: a fleet of Redis nodes and the listener that serves it.
 *
 * @param name the name used in logs and metrics
 * @param listenAddress the address for clients; port 0 picks a free port
 * @param topology the topology file or store URL, which may contain a password
 * @param policy how to handle commands for a node that is down
 * @param rerouteTtl the maximum TTL of keys written to a fallback node
 * @param replication the consistency options for a replicated topology
 * @param readPolicy the servers that serve reads
 * @param hotKeys the options for hot key detection and caching
 * @param healthChecks the health check options
 * @param timeouts the timeouts for node connections
 * @param multiKeyRule which keys may be combined in a command that cannot be split across nodes
 * @param scriptGuard what to do about a script that uses keys which may be on another node
 * @param splitTransactions whether a transaction without WATCH is split by node
 * @param exactSubscribers whether each subscriber has its own connections to the nodes
 * @param partialMget whether MGET returns an error in place of each value of a failed node
 * @param deniedCommands the lowercase names of commands to refuse, such as {@code keys} or {@code script|flush}
 * @param limits the limits for clients
 * @param users the users who may authenticate; empty to disable authentication
 * @param slowlogUsers the names of the users who may run SLOWLOG
 * @param allowedNetworks the networks from which clients may connect; empty to allow all
 * @param tls the certificate and key for client connections; null to disable TLS
 * @param insecure whether to allow a non-loopback address without TLS or users
 * @param nodes the credentials for connections to nodes
 */
public record ClusterSettings(
        String name,
        InetSocketAddress listenAddress,
        String topology,
        FailurePolicy policy,
        Duration rerouteTtl,
        ReplicationOptions replication,
        ReadPolicy readPolicy,
        HotKeyOptions hotKeys,
        Checks healthChecks,
        Timeouts timeouts,
        MultiKeyRule multiKeyRule,
        GuardMode scriptGuard,
        boolean splitTransactions,
        boolean exactSubscribers,
        boolean partialMget,
        Set<String> deniedCommands,
        ClientLimits limits,
        List<User> users,
        List<String> slowlogUsers,
        List<Subnet> allowedNetworks,
        @Nullable PemFiles tls,
        boolean insecure,
        NodeSettings nodes) {

    /** The environment variable with the router's default zone, which lets all zones share one configuration. */
    public static final String ZONE_VARIABLE = "CLOCKWISE_ZONE";

    /** Returns whether the listener accepts remote clients without authentication or without encryption. */
    public boolean isExposed() {
        return !listenAddress.getAddress().isLoopbackAddress() && (users.isEmpty() || tls == null);
    }
}
