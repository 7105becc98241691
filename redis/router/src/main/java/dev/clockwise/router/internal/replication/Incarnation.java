package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.identity.IncarnationNames;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.ConnectionRole;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.CompletableFuture;
import java.util.random.RandomGenerator;

/**
 * Identifies one continuous lifetime of a server's data. The name starts with a hash of the server's run id and is
 * stored on the server, so both a restart (even with persistence) and a flush invalidate it. A server is used only
 * while its incarnation matches the topology document (rule K1 in specs/design/replication.md).
 *
 * @param name the incarnation as recorded in the topology document
 * @param previous the incarnation that the server had loaded from disk, or an empty string
 */
public record Incarnation(String name, String previous) {

    /**
     * Returns a server's incarnation, assigning a new one if it has none for its current run id. This makes the
     * server's data count as the node's, so its identity must have been checked. The client must not reconnect.
     *
     * @param published the incarnation in the topology document, or an empty string; it stays valid after eviction
     * @param obsoleteState a replication state that is discarded if the server still has it, or an empty string
     */
    public static CompletableFuture<Incarnation> claim(
            NodeClient client, String published, String obsoleteState, RandomGenerator random) {
        return runId(client)
                .thenCompose(runId -> ReplicationScript.claim(
                        client, IncarnationNames.next(runId, published, random), published, obsoleteState))
                .thenApply(reply -> {
                    List<Value> names = ((Value.Values) reply).values();
                    return new Incarnation(names.get(0).toString(), names.get(1).toString());
                });
    }

    /**
     * Records the topology version on a server, and fails if its incarnation does not match. The client must not
     * reconnect.
     */
    public static CompletableFuture<ReplicationScript.Report> verify(
            NodeClient client, Membership membership, Holder holder) {
        return runId(client)
                .thenCompose(runId -> IncarnationNames.matchesRunId(holder.member(), runId)
                        ? ReplicationScript.recordVersion(client, membership, holder)
                        : CompletableFuture.failedFuture(ReplicationException.dataLost()))
                .exceptionally(error -> {
                    throw ReplicationException.withHolder(holder, error);
                });
    }

    /** Rejects a router's new channel if the server's incarnation does not match, or the server rejects writes. */
    public static void check(Handshake handshake, RoutingTable table) {
        Membership membership = table.membership();
        Holder holder = membership == null || handshake.role() != ConnectionRole.ROUTER
                ? null
                : membership.holderAt(handshake.address().toString().toLowerCase(Locale.ROOT));
        if (membership == null || holder == null) {
            return;
        }
        CompletableFuture<?> unused = ReplicationScript.recordVersion(handshake.client(), membership, holder)
                .whenComplete((report, error) -> {
                    ReplicationException failed = error == null ? null : ReplicationException.of(error);
                    if (failed != null && failed.kind() == ReplicationException.Kind.UNANSWERED) {
                        return; // the connection reports why it was lost
                    }
                    if (failed != null && failed.text().startsWith("BUSY ")) {
                        handshake.rejectAsBusy();
                    } else if (failed != null && failed.text().startsWith("NOAUTH ")) {
                        return; // the fence check fails too, with a more helpful message
                    } else if (failed != null && !failed.serverRejectsOlderCopies()) {
                        boolean lost = failed.kind() == ReplicationException.Kind.DATA_LOST;
                        handshake.reject(
                                lost ? DisconnectReason.Kind.DATA_LOST : DisconnectReason.Kind.REFUSED, failed.text());
                    } else if (!IncarnationNames.matchesRunId(holder.member(), handshake.runId())) {
                        handshake.reject(
                                DisconnectReason.Kind.DATA_LOST,
                                ReplicationException.dataLost().text());
                    }
                });
    }

    private static CompletableFuture<String> runId(NodeClient client) {
        return client.info("server")
                .thenApply(info -> info.runId()
                        .orElseThrow(() -> new ReplicationException(
                                ReplicationException.Kind.REFUSED,
                                "INFO reports no run_id, so a restart would go unnoticed")));
    }
}
