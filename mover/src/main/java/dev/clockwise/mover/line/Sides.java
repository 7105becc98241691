package dev.clockwise.mover.line;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.MovingKeys;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Stream;

/**
 * The servers that a move touches, with one node for each. A server may be on both sides. Where the movement cannot be
 * computed exactly, all active servers are on both.
 *
 * @param givers the servers that may lose keys
 * @param takers the servers that may gain keys
 */
public record Sides(List<Node> givers, List<Node> takers) {

    /** The sides of a move. */
    public static Sides of(MovingKeys moving) {
        Topology before = moving.before().topology();
        Topology after = moving.after().topology();
        List<Node> givers = new ArrayList<>();
        List<Node> takers = new ArrayList<>();
        if (!before.placementFingerprint().equals(after.placementFingerprint())) {
            if (!Movement.isExact(moving.before(), moving.after())) {
                return new Sides(servers(before.nodes()), servers(after.nodes()));
            }
            for (Flow flow : Movement.between(moving.before(), moving.after()).flows()) {
                before.node(flow.from().id()).ifPresent(givers::add);
                after.node(flow.to().id()).ifPresent(takers::add);
            }
        }
        for (Node old : before.nodes()) {
            Node heir = after.node(old.id()).orElse(old);
            if (!MovingKeys.server(old).equals(MovingKeys.server(heir))) {
                givers.add(old);
                takers.add(heir);
            }
        }
        return new Sides(servers(givers), servers(takers));
    }

    /** The servers of both sides. */
    public List<Node> all() {
        return servers(Stream.concat(givers.stream(), takers.stream()).toList());
    }

    private static List<Node> servers(List<Node> nodes) {
        Map<String, Node> servers = new LinkedHashMap<>();
        nodes.stream().filter(Node::isActive).forEach(node -> servers.putIfAbsent(MovingKeys.server(node), node));
        return List.copyOf(servers.values());
    }
}
