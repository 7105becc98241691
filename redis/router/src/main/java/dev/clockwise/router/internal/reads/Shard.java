package dev.clockwise.router.internal.reads;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.CompletableFuture;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A node's primary and its Redis replicas. Each poll records the primary's replication offset, which the replicas must
 * then reach. With ring replication, only the node's zone is tracked. Runs in the control loop; the public methods are
 * thread-safe.
 */
public final class Shard {
    private static final Pattern REPLICA_ENTRY = Pattern.compile("ip=([\\w.:-]+),port=([1-9][0-9]{0,4}),.*");

    private static final Logger LOG = LoggerFactory.getLogger(Shard.class);

    private final Fleet fleet;
    private final Node node;
    private final NodeAddress address;
    private final ReadPolicy policy;
    private volatile List<RedisReplica> replicas = List.of();
    private volatile @Nullable String configuredZone;
    private volatile String reportedZone = "";
    private boolean replicatesMigrations;
    private String loggedError = "";
    private boolean polling;
    private boolean closed;

    Shard(Fleet fleet, Node node) {
        this.fleet = fleet;
        this.node = node;
        this.address = NodeAddress.of(node);
        this.policy = fleet.options().readPolicy();
        // A Sentinel node's zone in the topology is ignored, because a failover can move the primary to another zone.
        if (address.sentinelAddress() == null) {
            configuredZone = policy.zoneOf(address.host(), address.port()).orElse(node.zone());
        }
    }

    /** Returns the primary's zone, or "" if it is unknown. */
    public String primaryZone() {
        return Objects.requireNonNullElse(configuredZone, reportedZone);
    }

    /** Returns all known replicas, including those that serve no reads. */
    public List<RedisReplica> replicas() {
        return replicas;
    }

    boolean isIn(RoutingTable table) {
        return table.isActive(node)
                && Objects.equals(table.topology().node(node.id()).orElseThrow().zone(), node.zone());
    }

    void poll(RoutingTable table) {
        FleetLoop loop = fleet.controlLoop();
        long nowNanos = loop.nanoTime();
        replicas.forEach(replica -> replica.expireLease(nowNanos));
        if (polling) {
            return;
        }
        polling = true;
        // This connection is fenced, so a router with an outdated topology cannot renew any lease.
        NodeClient primary = loop.connections().shared(node).client();
        CompletableFuture<?> done = configuredZone != null && !table.isCluster()
                ? CompletableFuture.completedFuture(null)
                : primary.info("server").thenAccept(info -> {
                    reportedZone = info.text("availability_zone");
                    replicatesMigrations = info.number("valkey_version") >= 8;
                });
        if (table.membership() != null) {
            setReplicas(List.of());
        } else {
            done = primary.info("replication").thenAccept(info -> checkReplicas(table, info, nowNanos));
        }
        CompletableFuture<?> unused = done.whenComplete((result, error) -> onPollDone(error));
    }

    /** Logs an error reply once. The health checks report a primary that does not reply. */
    private void onPollDone(@Nullable Throwable error) {
        polling = false;
        NodeClient.CommandFailure failure = error == null ? null : NodeClient.CommandFailure.of(error);
        if (failure != null && failure.isErrorReply() && !failure.error().equals(loggedError)) {
            loggedError = failure.error();
            LOG.warn(
                    "cannot read the zone and replicas of node {}: {}",
                    node.quotedId(),
                    ServerText.sanitize(loggedError));
        }
    }

    private void checkReplicas(RoutingTable table, InfoReply primaryInfo, long polledAtNanos) {
        if (closed || !primaryInfo.text("role").equals("master")) {
            return;
        }
        setReplicas(discoverReplicas(table, primaryInfo));
        RedisReplica.Checkpoint checkpoint = new RedisReplica.Checkpoint(
                primaryInfo.text("master_replid"),
                primaryInfo.number("master_repl_offset"),
                table.generation(),
                polledAtNanos);
        replicas.forEach(replica -> replica.check(checkpoint, replicatesMigrations, this::locatePrimary));
    }

    /** Returns a node for each replica. It has the primary's id, under which its requests are counted. */
    private List<Node> discoverReplicas(RoutingTable table, InfoReply primaryInfo) {
        ClusterFeed cluster = table.cluster();
        Stream<String> uris = cluster != null
                ? cluster.replicasOf(node).stream().map(Node::address)
                : primaryInfo.fields().values().stream()
                        .map(REPLICA_ENTRY::matcher)
                        .filter(Matcher::matches)
                        .map(entry -> address.uriOf(entry.group(1), Integer.parseInt(entry.group(2))));
        return uris.distinct().map(Node.of(node.id())::withAddress).toList();
    }

    /** Looks up the zone of a Sentinel node's current primary, by the address that an in-sync replica follows. */
    private void locatePrimary(InfoReply replicaInfo) {
        if (address.sentinelAddress() != null) {
            configuredZone = policy.zoneOf(replicaInfo.text("master_host"), (int) replicaInfo.number("master_port"))
                    .orElse(null);
        }
    }

    private void setReplicas(List<Node> servers) {
        Map<Node, RedisReplica> previous = new HashMap<>();
        replicas.forEach(replica -> previous.put(replica.node(), replica));
        replicas = servers.stream()
                .map(server ->
                        Objects.requireNonNullElseGet(previous.remove(server), () -> new RedisReplica(fleet, server)))
                .toList();
        previous.values().forEach(RedisReplica::close);
    }

    void close() {
        closed = true;
        setReplicas(List.of());
    }
}
