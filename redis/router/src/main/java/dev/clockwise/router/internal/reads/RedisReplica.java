package dev.clockwise.router.internal.reads;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.ServerText;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server that follows a primary through Redis replication. It serves reads only under a lease, which it obtains by
 * reaching a recent offset of that primary. Checks run in the control loop; the public methods are thread-safe.
 */
public final class RedisReplica {
    private static final Logger LOG = LoggerFactory.getLogger(RedisReplica.class);
    private static final int MAX_LAG_SECONDS = 2;

    /**
     * A replication offset that covers every write that the primary acknowledged before {@code atNanos}.
     *
     * @param generation the routing table generation. The offset says nothing about keys that the node gains later.
     */
    record Checkpoint(String replicationId, long offset, long generation, long atNanos) {
        boolean isExpired(long nowNanos) {
            return nowNanos - atNanos > TimeUnit.SECONDS.toNanos(MAX_LAG_SECONDS);
        }
    }

    /** The newest checkpoint that the server process with this run id has reached. */
    private record Lease(Checkpoint checkpoint, String runId) {}

    private final FleetLoop controlLoop;
    private final Node node;
    private final Optional<String> configuredZone;

    /** Each inner map is confined to its event loop. */
    private final Map<FleetLoop, Map<RedisProtocol, NodeConnection>> connections = new LinkedHashMap<>();

    /** The recent checkpoints, newest first. */
    private final Deque<Checkpoint> checkpoints = new ArrayDeque<>();

    private volatile @Nullable Lease lease;
    private volatile String reportedZone = "";
    private volatile boolean redirectsMigratedKeys;
    private volatile boolean suspended;
    private String loggedProblem = "";
    private boolean checking;
    private boolean closed;

    RedisReplica(Fleet fleet, Node node) {
        this.controlLoop = fleet.controlLoop();
        this.node = node;
        NodeAddress address = NodeAddress.of(node);
        this.configuredZone = fleet.options().readPolicy().zoneOf(address.host(), address.port());
        fleet.loops().forEach(loop -> connections.put(loop, new HashMap<>()));
    }

    /** Returns a node with the primary's id and this replica's address. */
    Node node() {
        return node;
    }

    /** Returns the zone, or "" if it is unknown. */
    public String zone() {
        return configuredZone.orElse(reportedZone);
    }

    /** Returns whether this replica knows of its primary's slot migrations, which requires Valkey 8 on both. */
    public boolean redirectsMigratedKeys() {
        return redirectsMigratedKeys;
    }

    /** Returns whether this replica may serve reads under a routing table. */
    public boolean isReadable(RoutingTable table) {
        Lease current = lease;
        return current != null
                && !suspended
                && current.checkpoint().generation() == table.generation()
                && !current.checkpoint().isExpired(controlLoop.nanoTime());
    }

    /** Returns whether a connection reaches the process that holds the lease. A restarted replica may be empty. */
    public boolean holdsLease(NodeConnection connection) {
        Lease current = lease;
        return current != null && current.runId().equals(connection.runId());
    }

    /** Stops reads until the next successful check. */
    public void suspend() {
        suspended = true;
    }

    /** Returns the calling event loop's connection, which its clients share. */
    public NodeConnection connection(FleetLoop loop, RedisProtocol protocol) {
        Map<RedisProtocol, NodeConnection> open = Objects.requireNonNull(connections.get(loop));
        NodeConnection connection = open.get(protocol);
        if (connection != null && connection.isReady() && lease != null && !holdsLease(connection)) {
            connection.close(); // its handshake saw another process, or could not identify the server
        }
        if (connection == null || connection.isClosed()) {
            connection = loop.connections()
                    .openExclusive(node, protocol)
                    .asReplicaReader()
                    .forClient();
            open.put(protocol, connection);
        }
        return connection;
    }

    /** Renews or revokes the lease. After a renewal, {@code onInSync} receives the reply to INFO replication. */
    void check(Checkpoint latest, boolean primaryReplicatesMigrations, Consumer<InfoReply> onInSync) {
        checkpoints.removeIf(
                old -> old.isExpired(latest.atNanos()) || !old.replicationId().equals(latest.replicationId()));
        checkpoints.addFirst(latest);
        if (checking) {
            return;
        }
        checking = true;
        NodeConnection connection = connection(controlLoop, RedisProtocol.RESP2);
        NodeClient client = connection.client();
        CompletableFuture<?> unused = client.info("server")
                .thenAcceptBoth(client.info("replication"), (server, replication) -> {
                    reportedZone = server.text("availability_zone");
                    redirectsMigratedKeys = primaryReplicatesMigrations && server.number("valkey_version") >= 8;
                    if (!closed && updateLease(server.runId().orElse(Handshake.UNKNOWN_RUN_ID), replication)) {
                        onInSync.accept(replication);
                    }
                })
                .whenComplete((done, error) -> {
                    checking = false;
                    if (error != null && !closed && !controlLoop.isClosed()) {
                        NodeClient.CommandFailure failure = NodeClient.CommandFailure.of(error);
                        revokeLease(
                                failure.isErrorReply()
                                        ? ServerText.sanitize(failure.error())
                                        : connection.isClosed()
                                                ? connection.status().cause()
                                                : "it does not reply");
                    }
                });
    }

    private boolean updateLease(String runId, InfoReply info) {
        Optional<Checkpoint> reached = checkpoints.stream()
                .filter(checkpoint -> checkpoint.offset() <= info.number("slave_repl_offset")
                        && !checkpoint.isExpired(controlLoop.nanoTime()))
                .findFirst();
        // The link is also reported as down while the replica is loading.
        if (!info.text("master_link_status").equals("up")
                || !info.text("master_replid").equals(checkpoints.getFirst().replicationId())) {
            revokeLease("it is loading, or is not connected to the primary");
        } else if (info.text("replica_announced").equals("0")) {
            revokeLease("it has \"replica-announced no\"");
        } else if (reached.isEmpty()) {
            revokeLease("it lags behind the primary");
        } else {
            if (lease == null) {
                LOG.info("replica {} of node {} is in sync and can serve reads", NodeAddress.of(node), node.quotedId());
            }
            lease = new Lease(reached.get(), runId);
            suspended = false;
            loggedProblem = "";
        }
        return lease != null;
    }

    void expireLease(long nowNanos) {
        Lease current = lease;
        if (current != null && current.checkpoint().isExpired(nowNanos)) {
            revokeLease("it has not been confirmed in sync for " + MAX_LAG_SECONDS + " s");
        }
    }

    private void revokeLease(String problem) {
        if (!problem.equals(loggedProblem)) {
            loggedProblem = problem;
            LOG.warn("replica {} of node {} serves no reads: {}", NodeAddress.of(node), node.quotedId(), problem);
        }
        if (lease != null || closed) {
            lease = null;
            // Reads that are waiting for this replica fall back to the primary at once.
            connections.forEach((loop, open) ->
                    loop.schedule(0, () -> List.copyOf(open.values()).forEach(NodeConnection::abort)));
        }
    }

    void close() {
        closed = true;
        revokeLease("it is no longer listed as a replica of that node");
    }
}
