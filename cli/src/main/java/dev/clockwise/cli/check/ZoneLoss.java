package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.topology.document.KeyShares;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.ToLongFunction;
import java.util.stream.Collectors;

/**
 * What the loss of one zone would cost while all other nodes are in sync. The shares are counted on generated keys.
 *
 * @param zone the zone's name
 * @param nodes the number of its active nodes
 * @param unavailable the share of the keys that have all their copies in this zone
 * @param unwritable the share that would lack the default write quorum, including the unavailable keys
 */
record ZoneLoss(String zone, int nodes, double unavailable, double unwritable) {

    /** Returns one entry for each named zone, sorted by name. */
    static List<ZoneLoss> of(Placement placement) {
        Map<String, Set<String>> zones = placement.topology().nodes().stream()
                .filter(node -> node.isActive() && node.zone() != null)
                .collect(Collectors.groupingBy(
                        node -> Objects.requireNonNull(node.zone()),
                        TreeMap::new,
                        Collectors.mapping(Node::id, Collectors.toSet())));
        if (zones.isEmpty()) {
            return List.of();
        }
        Map<List<String>, Integer> lists =
                KeyShares.byList(placement, placement.topology().replicas());
        return zones.entrySet().stream()
                .map(zone -> of(zone.getKey(), zone.getValue(), lists))
                .toList();
    }

    private static ZoneLoss of(String zone, Set<String> lost, Map<List<String>, Integer> lists) {
        ToLongFunction<List<String>> survivors =
                ids -> ids.stream().filter(id -> !lost.contains(id)).count();
        return new ZoneLoss(
                zone,
                lost.size(),
                KeyShares.count(lists, ids -> survivors.applyAsLong(ids) == 0),
                KeyShares.count(
                        lists, ids -> survivors.applyAsLong(ids) < ReplicationOptions.DEFAULT.quorum(ids.size())));
    }
}
