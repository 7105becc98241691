package dev.clockwise.router.internal.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.identity.IdentityGuard;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.reply.InfoReply;
import io.netty.channel.EventLoop;
import java.util.Collection;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.function.Predicate;

/**
 * Detects failovers behind a standalone node's address. If the server becomes a replica, stops responding, or reports a
 * new run id, the affected connections are closed in all event loops. Thread-safe.
 */
final class StandaloneConnectionPolicy implements ConnectionPolicy {

    private final Collection<FleetLoop> loops;
    private final IdentityGuard identities;
    private final Function<Handshake, RoutingTable> tables;
    private final BiFunction<EventLoop, Consumer<Handshake>, Handshake.Step> fencing;
    private final Set<Endpoint> checksInFlight = ConcurrentHashMap.newKeySet();

    /** The last run id seen at each address. */
    private final Map<String, String> runIds = new ConcurrentHashMap<>();

    /**
     * Creates the policy.
     *
     * @param loops the router's event loops; the collection may be filled later, but before any loop connects
     * @param tables returns the table that a handshake is checked against
     * @param fencing creates a loop's handshake step, which runs the given role check and then checks the topology
     *     version
     */
    StandaloneConnectionPolicy(
            Collection<FleetLoop> loops,
            IdentityGuard identities,
            Function<Handshake, RoutingTable> tables,
            BiFunction<EventLoop, Consumer<Handshake>, Handshake.Step> fencing) {
        this.loops = loops;
        this.identities = identities;
        this.tables = tables;
        this.fencing = fencing;
    }

    @Override
    public Handshake.Step handshakeStep(EventLoop loop) {
        return fencing.apply(loop, this::verifyPrimary);
    }

    @Override
    public void onHealthCheck(FleetLoop loop, Node node) {
        checkRole(loop.connections().shared(node), false);
        identities.onHealthCheck(loop, node);
    }

    /**
     * Rejects a replica or a server with the wrong data, and compares run ids. A DNS name may resolve to the old
     * primary for a while after a failover.
     */
    private void verifyPrimary(Handshake handshake) {
        CompletableFuture<?> roleChecked = handshake
                .client()
                .info("replication")
                .thenAccept(info -> {
                    if (isReplica(info)) {
                        handshake.reject(DisconnectReason.REPLICA);
                    }
                });
        CompletableFuture<?> unused = CompletableFuture.allOf(
                        roleChecked, identities.check(handshake, tables.apply(handshake)))
                .whenComplete((done, error) -> compareRunId(handshake));
    }

    private void compareRunId(Handshake handshake) {
        String runId = handshake.runId();
        if (handshake.isDone() || handshake.isAddressProbe() || runId.equals(Handshake.UNKNOWN_RUN_ID)) {
            return;
        }
        String previousRunId = runIds.put(handshake.address().toString(), runId);
        if (previousRunId != null && !previousRunId.equals(runId)) {
            for (FleetLoop loop : loops) {
                loop.eventLoop()
                        .execute(() -> loop.connections()
                                .disconnect(
                                        DisconnectReason.of("the node's address now points to another server"),
                                        candidate -> candidate.runId().equals(previousRunId)
                                                && NodeAddress.of(candidate.node())
                                                        .equals(handshake.address())));
            }
        }
    }

    private static boolean isReplica(InfoReply info) {
        return info.text("role").equals("slave");
    }

    /**
     * Checks the server's role over an established connection.
     *
     * @param rejectedWrite whether the server has replied READONLY, which identifies a replica if INFO is not permitted
     */
    private void checkRole(NodeConnection connection, boolean rejectedWrite) {
        Node node = connection.node();
        if (connection.isReady() && checksInFlight.add(Endpoint.of(node))) {
            String runId = connection.runId();
            CompletableFuture<?> unused = connection
                    .client()
                    .info("replication")
                    .whenComplete((info, error) -> {
                        checksInFlight.remove(Endpoint.of(node));
                        if (error == null
                                ? isReplica(info)
                                : rejectedWrite
                                        && NodeClient.CommandFailure.of(error).isErrorReply()) {
                            disconnect(
                                    node,
                                    DisconnectReason.REPLICA.text(),
                                    candidate -> candidate.runId().equals(runId));
                        }
                    });
        }
    }

    private void disconnect(Node node, String reason, Predicate<NodeConnection> filter) {
        for (FleetLoop loop : loops) {
            loop.eventLoop().execute(() -> loop.connections().disconnect(node, reason, filter));
        }
    }

    @Override
    public void onReadOnly(FleetLoop loop, Node node) {
        loop.connections().existingShared(node).forEach(connection -> checkRole(connection, true));
    }

    @Override
    public void onTimeout(Node node) {
        disconnect(node, "the server stopped responding", NodeConnection::isBlocked);
    }
}
