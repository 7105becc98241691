package dev.clockwise.mover.server;

import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.resharding.MovingKeys;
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
 * The source and target servers of a move, each represented by one node. A server may be both. If the movement cannot
 * be computed exactly, the sharding changes, or keys are replicated, all active servers are included.
 *
 * @param sources the servers that may lose keys
 * @param targets the servers that may gain keys
 */
public record Participants(List<Node> sources, List<Node> targets) {

    /** Returns the participants of a move. */
    public static Participants of(MovingKeys moving) {
        Topology before = moving.before().topology();
        Topology after = moving.after().topology();
        if (moving.isReplicated()) {
            return new Participants(servers(before.nodes()), servers(after.nodes()));
        }
        List<Node> sources = new ArrayList<>();
        List<Node> targets = new ArrayList<>();
        if (!before.placementFingerprint().equals(after.placementFingerprint())) {
            if (!Movement.isExact(moving.before(), moving.after())
                    || !before.sharding().equals(after.sharding())) {
                return new Participants(servers(before.nodes()), servers(after.nodes()));
            }
            for (Flow flow : Movement.between(moving.before(), moving.after()).flows()) {
                before.node(flow.from().id()).ifPresent(sources::add);
                after.node(flow.to().id()).ifPresent(targets::add);
            }
        }
        for (Node old : before.nodes()) {
            Node replacement = after.node(old.id()).orElse(old);
            if (!MovingKeys.server(old).equals(MovingKeys.server(replacement))) {
                sources.add(old);
                targets.add(replacement);
            }
        }
        return new Participants(servers(sources), servers(targets));
    }

    /** Returns all active servers of a topology as sources, and no targets. */
    public static Participants sourcesOf(Topology topology) {
        return new Participants(servers(topology.nodes()), List.of());
    }

    /** Returns a copy without the servers that are out of sync in a revision, because they may be down. */
    public Participants excludingOutOfSync(Revision revision) {
        Set<String> outOfSync = revision.replication().stream()
                .flatMap(replicationState -> replicationState.notInSync().stream())
                .flatMap(member -> revision.topology().node(member.id()).stream())
                .map(MovingKeys::server)
                .collect(Collectors.toSet());
        Predicate<Node> inSync = node -> !outOfSync.contains(MovingKeys.server(node));
        return new Participants(
                sources.stream().filter(inSync).toList(),
                targets.stream().filter(inSync).toList());
    }

    /** Returns the distinct sources and targets. */
    public List<Node> all() {
        return servers(Stream.concat(sources.stream(), targets.stream()).toList());
    }

    private static List<Node> servers(List<Node> nodes) {
        Map<String, Node> servers = new LinkedHashMap<>();
        nodes.stream().filter(Node::isActive).forEach(node -> servers.putIfAbsent(MovingKeys.server(node), node));
        return List.copyOf(servers.values());
    }
}
