package dev.clockwise.router.internal.monitor;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.internal.connection.ConnectionProbe;
import dev.clockwise.router.internal.connection.ConnectionProbe.Rejection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.secret.Reloadable;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.Stream;

/** Finds passwords and certificates with which new connections, or a restarted router, would fail. Thread-safe unless noted. */
final class CredentialMonitor {

    private final Fleet fleet;
    private final FleetLoop loop;
    private final List<Reloadable<?>> otherFiles = new CopyOnWriteArrayList<>();
    private volatile Map<Endpoint, ConnectionProbe> probes = Map.of();

    CredentialMonitor(Fleet fleet) {
        this.fleet = fleet;
        this.loop = fleet.controlLoop();
    }

    void add(Reloadable<?> file) {
        otherFiles.add(file);
    }

    Stream<Reloadable<?>> files() {
        ClusterFeed cluster = fleet.table().cluster();
        NodeOptions nodes = fleet.options().nodes();
        return Stream.concat(
                        otherFiles.stream(),
                        (cluster == null ? nodes : cluster.secured(nodes))
                                .credentials()
                                .files())
                .distinct();
    }

    /** Probes the nodes that are not already known to refuse connections. Call this in the control event loop. */
    void probeAll() {
        files().forEach(Reloadable::logChanges);
        Map<Endpoint, ConnectionProbe> next = new LinkedHashMap<>();
        for (Node node : loop.isClosed() ? List.<Node>of() : servers(loop.table())) {
            if (loop.connectFailure(node) == null) {
                next.put(
                        Endpoint.of(node),
                        Objects.requireNonNullElseGet(probes.get(Endpoint.of(node)), () -> newProbe(node)));
            }
        }
        probes = next;
        next.values().forEach(ConnectionProbe::runIfDue);
    }

    /** Returns the active nodes, and the replicas of a Redis Cluster, which a failover may promote. */
    private static List<Node> servers(RoutingTable table) {
        List<Node> servers = new ArrayList<>(table.active());
        if (table.isCluster() && !servers.isEmpty() && table.cluster() instanceof ClusterSource cluster) {
            NodeAddress login = NodeAddress.of(servers.get(0));
            cluster.view().members().stream()
                    .filter(member -> member.slots().isEmpty() && member.hasAddress() && !member.hasFailed())
                    .map(member -> NodeAddress.of(Node.of(member.server())))
                    .forEach(replica -> servers.add(
                            Node.of(replica.toString()).withAddress(login.uriOf(replica.host(), replica.port()))));
        }
        return servers;
    }

    private ConnectionProbe newProbe(Node node) {
        return new ConnectionProbe(
                node.id(),
                loop.eventLoop(),
                loop.options().nodes(),
                () -> loop.connections().openExclusive(node, RedisProtocol.CONTROL));
    }

    void addProblems(RoutingTable table, List<HealthProblem> problems) {
        for (Node node : servers(table)) {
            Stream<Rejection> own = Stream.ofNullable(probes.get(Endpoint.of(node)))
                    .flatMap(probe -> Stream.ofNullable(probe.rejection()));
            Stream.concat(own, loop.sentinelStatus(node).rejections().stream())
                    .forEach(rejection -> problems.add(new HealthProblem(
                            rejection.atClientLimit() ? HealthCause.NODE_REFUSES : HealthCause.CREDENTIALS,
                            node,
                            rejection.text())));
        }
        files().flatMap(Reloadable::problems)
                .forEach(detail -> problems.add(new HealthProblem(HealthCause.CREDENTIALS, Node.NONE, detail)));
    }
}
