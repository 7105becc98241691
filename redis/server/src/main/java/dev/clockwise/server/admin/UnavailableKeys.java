package dev.clockwise.server.admin;

import dev.clockwise.Placement;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.topology.document.KeyShares;
import dev.clockwise.topology.document.Outage;
import dev.clockwise.topology.document.Replication;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/** The share of the keys of a replicated topology that have no reachable in-sync copy. Thread-safe. */
final class UnavailableKeys {

    private @Nullable Placement placement;
    private Set<String> lost = Set.of();
    private List<Outage> outages = List.of();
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
        if (now.size() <= section.tolerated() && section.outages().isEmpty()) {
            return 0;
        }
        if (placement != table.placement() || !lost.equals(now) || !outages.equals(section.outages())) {
            placement = table.placement();
            lost = now;
            outages = section.outages();
            share = KeyShares.count(
                    table.placement(),
                    section.replicas(),
                    ids -> now.containsAll(ids) || section.outageOf(ids).isPresent());
        }
        return share;
    }
}
