package dev.clockwise.mover.cluster;

import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.router.cluster.ClusterMember;
import dev.clockwise.router.cluster.ClusterView;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.stream.Collectors;

/** Lets servers join and leave. Each method does the next step that a snapshot calls for, so it may be called again. */
final class Membership {
    private final Cluster cluster;

    /** The joiners that this process has begun to introduce. */
    private final Set<String> met = new HashSet<>();

    Membership(Cluster cluster) {
        this.cluster = cluster;
    }

    /** Whether a server owns slots, or all members know it as a primary. */
    static boolean isPrimary(String server, ClusterSnapshot now) {
        return now.member(server)
                .filter(ClusterMember::isPrimary)
                .filter(member -> member.slotCount() > 0
                        || now.views().stream()
                                .allMatch(view -> view.withId(member.id())
                                        .filter(ClusterMember::isPrimary)
                                        .isPresent()))
                .isPresent();
    }

    /** Whether a member knows the server, or the server knows a member. */
    static boolean isKnown(String server, ClusterSnapshot now) {
        return !ids(server, now).isEmpty()
                || now.answerOf(server).filter(now::knowsMembers).isPresent();
    }

    /** The ids under which members list a server. One that was started anew without its files has two. */
    private static Set<String> ids(String server, ClusterSnapshot now) {
        String own = now.answerOf(server).map(view -> view.self().id()).orElse("");
        return now.views().stream()
                .flatMap(view -> view.members().stream())
                .filter(member -> member.server().equals(server) || member.id().equals(own))
                .map(ClusterMember::id)
                .collect(Collectors.toSet());
    }

    /** Makes a server without slots a primary that all members know. */
    void join(String server, ClusterSnapshot now) {
        ClusterView view = now.answerOf(server).orElseThrow(() -> MoveException.retryable(now.whySilent(server)));
        if (!met.contains(server) && isKnown(server, now)) {
            leave(server, now);
            return;
        }
        met.add(server);
        for (ClusterView other : now.views()) {
            ClusterMember member = other.self();
            if (other.withId(view.self().id()).isEmpty()) {
                cluster.ask(
                        server,
                        "CLUSTER MEET " + cluster.peerHost(member) + " " + member.port() + " " + member.busPort());
            }
        }
        throw MoveException.retryable(
                "not all nodes know " + server + " yet, and each must reach its cluster bus port");
    }

    /** Takes a server without slots out. It gets a new id, because members ignore a forgotten one for a minute. */
    void leave(String server, ClusterSnapshot now) {
        Set<String> ids = ids(server, now);
        if (now.primaries().stream().anyMatch(primary -> ids.contains(primary.id()) && primary.slotCount() > 0)) {
            throw new MoveException(server + " has got slots meanwhile, so it stays");
        }
        List<ClusterView> others = now.views().stream()
                .filter(view -> !ids.contains(view.self().id()))
                .toList();
        for (ClusterView view : others) {
            if (ids.contains(view.self().primaryId())) {
                String neediest = Collections.min(
                        now.owners(),
                        Comparator.comparing(owner -> now.replicasOf(owner).size()));
                cluster.ask(
                        view.self().server(),
                        "CLUSTER REPLICATE "
                                + now.member(neediest).orElseThrow().id());
                return;
            }
        }
        for (ClusterView view : others) {
            ids.stream()
                    .filter(id -> view.withId(id).isPresent())
                    .forEach(id -> cluster.ask(view.self().server(), "CLUSTER FORGET " + id));
        }
        if (now.answerOf(server).filter(now::knowsMembers).isPresent()) {
            cluster.ask(server, "CLUSTER RESET HARD");
        }
    }
}
