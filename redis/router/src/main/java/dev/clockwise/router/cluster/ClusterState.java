package dev.clockwise.router.cluster;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.node.NodeAddress;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * What routers take from a view. Immutable.
 *
 * @param primaries by each address that a redirect may name
 * @param members the servers that have not failed
 * @param failing the primaries that have failed, and have a replica to take their place
 * @param replaced the primaries whose replica has taken their place, and that do not know it yet
 */
record ClusterState(
        ClusterView view,
        Topology topology,
        Map<String, Node> primaries,
        Set<String> members,
        Set<String> failing,
        Set<String> replaced) {

    /** The state by a view that follows another state. */
    static ClusterState of(ClusterView view, ClusterAddress address, @Nullable ClusterState before) {
        Topology topology =
                before != null && owners(before.view).equals(owners(view)) ? before.topology : view.topology(address);
        Map<String, Node> primaries = new HashMap<>();
        Set<String> failing = new HashSet<>();
        for (ClusterMember member : view.primaries()) {
            topology.node(member.server()).filter(node -> member.hasAddress()).ifPresent(node -> {
                primaries.put(NodeAddress.of(node).host() + ":" + member.port(), node);
                primaries.put(member.ip() + ":" + member.port(), node);
                primaries.put(member.hostname() + ":" + member.port(), node);
            });
            // Nodes can disagree for long on whether an entry without an address has failed.
            if (member.hasAddress()
                    && member.hasFailed()
                    && view.members().stream()
                            .anyMatch(other -> other.primaryId().equals(member.id()) && !other.isSuspected())) {
                failing.add(member.server());
            }
        }
        Set<String> members = view.members().stream()
                .filter(member ->
                        member.hasAddress() && !member.hasFailed() && (member.isPrimary() || member.isReplica()))
                .map(ClusterMember::server)
                .collect(Collectors.toSet());
        return new ClusterState(
                view, topology, primaries, members, failing, before == null ? Set.of() : before.replacedIn(view));
    }

    private static Map<String, Object> owners(ClusterView view) {
        return view.primaries().stream()
                .collect(Collectors.toMap(member -> member.id() + member.server(), ClusterMember::slots));
    }

    private Set<String> replacedIn(ClusterView later) {
        Set<String> successors = later.primaries().stream()
                .filter(member -> !member.slots().isEmpty())
                .map(ClusterMember::id)
                .collect(Collectors.toSet());
        Set<String> succeeded = view.members().stream()
                .filter(member -> successors.contains(member.id()))
                .map(ClusterMember::primaryId)
                .collect(Collectors.toSet());
        return later.members().stream()
                .filter(member -> member.isPrimary() && member.slots().isEmpty())
                .filter(member -> succeeded.contains(member.id()) || replaced.contains(member.server()))
                .map(ClusterMember::server)
                .collect(Collectors.toSet());
    }

    /** Returns a later view with the known replicas kept. Other nodes list a demoted primary as an empty one for seconds. */
    static ClusterView withKnownReplicas(ClusterView view, ClusterView later) {
        List<ClusterMember> corrected = later.members().stream()
                .map(member -> member.isPrimary()
                                && member.slots().isEmpty()
                                && !member.isSuspected()
                                && !member.equals(later.self())
                        ? view.withId(member.id())
                                .filter(ClusterMember::isReplica)
                                .orElse(member)
                        : member)
                .toList();
        return new ClusterView(later.self(), corrected, later.open(), later.endpointType());
    }

    /**
     * Returns a live owner that has no slots in another node's view, yet does not replicate a successor there. After a
     * failover, gossip can show either the old or the new primary like that for seconds. Its own view decides.
     */
    Optional<String> disputedOwnerIn(ClusterView later) {
        for (ClusterMember owner : view.primaries()) {
            ClusterMember now = later.withId(owner.id()).orElse(owner);
            boolean lostSlots = !owner.slots().isEmpty() && now.slots().isEmpty();
            boolean hasSuccessor = later.withId(now.primaryId())
                    .filter(next -> !next.slots().isEmpty() && next.epoch() > owner.epoch())
                    .isPresent();
            if (lostSlots && !hasSuccessor && !owner.hasFailed() && !now.isSuspected() && !now.equals(later.self())) {
                return Optional.of(owner.server());
            }
        }
        return Optional.empty();
    }

    /** Returns whether another view of this cluster misses a failover that this one has. */
    boolean isNewerThan(ClusterView other) {
        return other.epoch() < view.epoch();
    }

    /** Whether routers would do anything else under another state. */
    boolean differsFrom(ClusterState other) {
        return !(topology.equals(other.topology)
                && members.equals(other.members)
                && failing.equals(other.failing)
                && replaced.equals(other.replaced));
    }

    /** Whether a failover may be under way. */
    boolean isTroubled() {
        return view.primaries().stream().anyMatch(ClusterMember::isSuspected);
    }
}
