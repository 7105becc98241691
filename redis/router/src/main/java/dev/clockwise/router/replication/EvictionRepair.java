package dev.clockwise.router.replication;

import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.Holder;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.topology.text.Wording;
import dev.clockwise.wire.reply.Words;
import dev.clockwise.wire.resp.Value;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;

/**
 * Restores the replication state of servers that have evicted both it and its backup (K17). It sets a marker at each, then
 * publishes a new version, and restores the state under that. So no copy that was in flight can arrive. Used in one event loop.
 */
final class EvictionRepair {
    private final FleetLoop loop;
    private final Proposals proposals;
    private final Map<Holder, byte[]> markers = new LinkedHashMap<>();

    EvictionRepair(FleetLoop loop, Proposals proposals) {
        this.loop = loop;
        this.proposals = proposals;
    }

    /** Begins the repair of a server. If a step fails, the next poll begins it again. */
    void start(Membership under, Holder holder) {
        byte[] wanted = Words.word(HexFormat.of().toHexDigits(loop.random().nextLong()));
        CompletableFuture<?> unused = NodeScript.call(link(holder), "mark", under, holder, List.of(wanted))
                .thenAccept(reply -> {
                    // Any other reply means that another router has restored the state meanwhile.
                    if (reply instanceof Value.Text marker) {
                        markers.put(holder, marker.bytes());
                    }
                });
    }

    void check(Membership under) {
        Map<Holder, byte[]> marked = new LinkedHashMap<>(markers);
        markers.clear();
        marked.keySet().retainAll(under.holders());
        if (!marked.isEmpty()) {
            String names =
                    Wording.list(marked.keySet().stream().map(Holder::toString).toList(), 3);
            proposals.propose(under, under.section(), names + " evicted the state of replication", () -> {
                Membership published = under.withVersion(under.version() + 1);
                marked.forEach((holder, marker) -> {
                    CompletableFuture<?> unused =
                            NodeScript.call(link(holder), "restore", published, holder, List.of(marker));
                });
            });
        }
    }

    private NodeClient link(Holder holder) {
        return NodeClient.over(loop.to(holder.node()));
    }
}
