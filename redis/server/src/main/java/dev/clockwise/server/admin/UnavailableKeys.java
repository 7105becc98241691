package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.topology.document.Replication;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The share of the keys of a replicated topology that have no reachable in-sync copy. Thread-safe. */
final class UnavailableKeys {

    private static final int SAMPLE = 100_000;

    private @Nullable Placement placement;
    private Set<String> lost = Set.of();
    private double share;

    /** 0 without replication. It is counted on made-up keys, once for each set of lost nodes. */
    synchronized double share(RoutingTable table, List<NodeFacts> nodes) {
        Replication section = table.revision().replication().orElse(null);
        if (section == null || section.replicas() == 1) {
            return 0;
        }
        Set<String> now = nodes.stream()
                .filter(NodeFacts::isLostCopy)
                .map(each -> each.node().id())
                .collect(Collectors.toSet());
        if (now.size() <= section.tolerated()) {
            return 0;
        }
        if (placement != table.placement() || !lost.equals(now)) {
            placement = table.placement();
            lost = now;
            share = count(table.placement(), section.replicas(), now);
        }
        return share;
    }

    private static double count(Placement placement, int replicas, Set<String> lost) {
        Node[] holders = new Node[replicas];
        double unavailable = 0;
        for (int i = 0; i < SAMPLE; i++) {
            byte[] key = ("key:" + i).getBytes(StandardCharsets.US_ASCII);
            int copies = placement.owners(key, 0, key.length, holders);
            if (Arrays.stream(holders, 0, copies).allMatch(node -> lost.contains(node.id()))) {
                unavailable++;
            }
        }
        return unavailable / SAMPLE;
    }
}
