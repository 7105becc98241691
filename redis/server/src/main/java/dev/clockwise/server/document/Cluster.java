package dev.clockwise.server.document;

import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.route.MultiKeyRule;
import dev.clockwise.server.front.ClientLimits;
import dev.clockwise.server.front.Subnet;
import dev.clockwise.server.front.User;
import dev.clockwise.server.hot.HotKeyOptions;
import java.net.InetSocketAddress;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A cluster of Redis servers that is served.
 *
 * @param name what it is called, in messages and metrics
 * @param listen where its clients come; any free port for port 0
 * @param topology the file or the store of its topology; the name of a store may hold a password
 * @param policy what becomes of commands for a node that is down
 * @param rerouteTtl how long values live that another node keeps for one that is down
 * @param replication what is promised while the topology is replicated
 * @param hotKeys what is done about hot keys
 * @param checks how nodes are watched
 * @param timeouts how long nodes are waited for
 * @param together which keys one command may have that is not cut by its keys
 * @param splitTransactions whether a transaction without WATCH is split by node
 * @param exactSubscribers whether each subscriber has its own connections to the nodes
 * @param limits what each client may ask
 * @param users who may log in; none to serve whoever comes
 * @param slowlogUsers the names of the users that may run SLOWLOG
 * @param allow the networks from which clients may come; none for all
 * @param tls by what files clients are spoken TLS with; null for none
 * @param insecure whether clients from beyond this machine may come without TLS or users
 * @param nodesCa the file of certificates, in PEM, by which nodes are trusted that speak TLS; null for those of the JDK
 * @param nodesCertificate the client certificate that those nodes are shown; null for none
 */
public record Cluster(
        String name,
        InetSocketAddress listen,
        String topology,
        FailurePolicy policy,
        Duration rerouteTtl,
        ReplicationOptions replication,
        HotKeyOptions hotKeys,
        Checks checks,
        Timeouts timeouts,
        MultiKeyRule together,
        boolean splitTransactions,
        boolean exactSubscribers,
        ClientLimits limits,
        List<User> users,
        List<String> slowlogUsers,
        List<Subnet> allow,
        @Nullable Pem tls,
        boolean insecure,
        @Nullable Path nodesCa,
        @Nullable Pem nodesCertificate) {

    /** Whether clients from beyond this machine may come that show no password, or whose traffic can be read. */
    public boolean isExposed() {
        return !listen.getAddress().isLoopbackAddress() && (users.isEmpty() || tls == null);
    }
}
