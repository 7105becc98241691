package dev.clockwise.mover.copy;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.topology.document.Revision;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The servers that a move touches, with one node for each. A server may be on both sides. Where the movement cannot be
 * computed exactly, or keys have replicas, all active servers are on both.
 *
 * @param sources the servers that may lose keys
 * @param targets the servers that may gain keys
 */
public record Sides(List<Node> sources, List<Node> targets) {

    /** The sides of a move. */
    public static Sides of(MovingKeys moving) {
        Topology before = moving.before().topology();
        Topology after = moving.after().topology();
        if (moving.isReplicated()) {
            return new Sides(servers(before.nodes()), servers(after.nodes()));
        }
        List<Node> sources = new ArrayList<>();
        List<Node> targets = new ArrayList<>();
        if (!before.placementFingerprint().equals(after.placementFingerprint())) {
            if (!Movement.isExact(moving.before(), moving.after())) {
                return new Sides(servers(before.nodes()), servers(after.nodes()));
            }
            for (Flow flow : Movement.between(moving.before(), moving.after()).flows()) {
                before.node(flow.from().id()).ifPresent(sources::add);
                after.node(flow.to().id()).ifPresent(targets::add);
            }
        }
        for (Node old : before.nodes()) {
            Node heir = after.node(old.id()).orElse(old);
            if (!MovingKeys.server(old).equals(MovingKeys.server(heir))) {
                sources.add(old);
                targets.add(heir);
            }
        }
        return new Sides(servers(sources), servers(targets));
    }

    /** These sides without the servers that are not in sync by a document. They may be dead, and a refill follows anyway. */
    public Sides inSyncBy(Revision revision) {
        Set<String> out = revision.replication().stream()
                .flatMap(section -> section.notInSync().stream())
                .flatMap(member -> revision.topology().node(member.id()).stream())
                .map(MovingKeys::server)
                .collect(Collectors.toSet());
        Predicate<Node> inSync = node -> !out.contains(MovingKeys.server(node));
        return new Sides(
                sources.stream().filter(inSync).toList(),
                targets.stream().filter(inSync).toList());
    }

    /** The servers of both sides. */
    public List<Node> all() {
        return servers(Stream.concat(sources.stream(), targets.stream()).toList());
    }

    private static List<Node> servers(List<Node> nodes) {
        Map<String, Node> servers = new LinkedHashMap<>();
        nodes.stream().filter(Node::isActive).forEach(node -> servers.putIfAbsent(MovingKeys.server(node), node));
        return List.copyOf(servers.values());
    }
}
