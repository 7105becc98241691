package dev.clockwise.router.internal.resharding;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.NodeAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;

/** Finds servers whose node id differs between two topologies. Ignores an address that several nodes share. */
public final class RenamedNodes {
    private RenamedNodes() {}

    /** Maps the id of each removed node to that of the added node with the same address. */
    public static Map<String, String> of(Topology before, Topology after) {
        Map<String, String> newIds = includingReusedIds(before, after);
        newIds.keySet().removeIf(id -> after.node(id).isPresent());
        newIds.values().removeIf(id -> before.node(id).isPresent());
        return newIds;
    }

    /** Like {@link #of}, but either id may be in both topologies. */
    public static Map<String, String> includingReusedIds(Topology before, Topology after) {
        Map<String, String> newIds = new TreeMap<>();
        Map<String, List<String>> idsAfter = idsByServer(after);
        idsByServer(before).forEach((server, oldIds) -> {
            List<String> ids = idsAfter.getOrDefault(server, List.of());
            if (oldIds.size() == 1 && ids.size() == 1 && !ids.equals(oldIds)) {
                newIds.put(oldIds.get(0), ids.get(0));
            }
        });
        return newIds;
    }

    /** Returns the nodes of {@code before} that keep their id, but get another host or port. */
    public static List<Node> readdressed(Topology before, Topology after) {
        return before.nodes().stream()
                .filter(node -> after.node(node.id())
                        .filter(next -> !server(next).equals(server(node)))
                        .isPresent())
                .toList();
    }

    private static Map<String, List<String>> idsByServer(Topology topology) {
        return topology.nodes().stream()
                .filter(node -> !NodeAddress.EMBEDDED.equals(node.address()))
                .collect(
                        Collectors.groupingBy(RenamedNodes::server, Collectors.mapping(Node::id, Collectors.toList())));
    }

    private static String server(Node node) {
        try {
            return node.address() == null ? node.id() : MovingKeys.server(node);
        } catch (IllegalArgumentException e) {
            return String.valueOf(node.address()); // not a Redis address
        }
    }
}
