package dev.clockwise.router.internal.replication;

import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.membership.Holder;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Restores the replication state on servers that have evicted both the state and its backup (rule K17 in
 * specs/design/replication.md). Sets a marker on each server, publishes a new topology version, and restores the state
 * under that version, so that the servers reject older copies that are still in flight. Confined to one event loop.
 */
final class EvictionRepair {
    private final FleetLoop loop;
    private final MembershipPublisher publisher;
    private final Map<Holder, byte[]> markers = new LinkedHashMap<>();

    EvictionRepair(FleetLoop loop, MembershipPublisher publisher) {
        this.loop = loop;
        this.publisher = publisher;
    }

    /** Starts repairing a server. If a step fails, the next poll starts over. */
    void start(Membership membership, Holder holder) {
        byte[] newMarker = RespConversions.toArgument(
                HexFormat.of().toHexDigits(loop.random().nextLong()));
        CompletableFuture<?> unused = ReplicationScript.call(
                        clientFor(holder), "mark", membership, holder, List.of(newMarker))
                .thenAccept(reply -> {
                    // Any other reply means that another router has restored the state meanwhile.
                    if (reply instanceof Value.Text marker) {
                        markers.put(holder, marker.bytes());
                    }
                });
    }

    /** Publishes a new topology version if any servers are marked, and then restores their replication state. */
    void check(Membership membership) {
        Map<Holder, byte[]> marked = new LinkedHashMap<>(markers);
        markers.clear();
        marked.keySet().retainAll(membership.holders());
        if (!marked.isEmpty()) {
            String names = Formatting.list(
                    marked.keySet().stream().map(Holder::toString).toList(), 3);
            publisher.propose(
                    membership, membership.replicationState(), names + " evicted the replication state", () -> {
                        Membership published = membership.withVersion(membership.version() + 1);
                        marked.forEach((holder, marker) -> {
                            CompletableFuture<?> unused = ReplicationScript.call(
                                    clientFor(holder), "restore", published, holder, List.of(marker));
                        });
                    });
        }
    }

    private NodeClient clientFor(Holder holder) {
        return loop.connections().shared(holder.node()).client();
    }
}
