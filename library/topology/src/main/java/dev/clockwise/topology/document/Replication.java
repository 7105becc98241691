package dev.clockwise.topology.document;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * The section of a topology document that says which nodes are in sync. Movers and routers write it. A topology is
 * replicated only while its document has this section. Immutable.
 *
 * @param placement the {@linkplain Topology#placementFingerprint fingerprint} of the topology that it describes
 * @param replicas on so many nodes each key is stored; 1 only during the move that begins replication
 * @param members the active nodes, in the order of their ids
 * @param next the active nodes after the move, as they will be at its switch; empty without a move
 */
public record Replication(String placement, int replicas, List<Member> members, List<Member> next) {

    /** Sorts the members. */
    public Replication {
        members = sorted(members);
        next = sorted(next);
    }

    private static List<Member> sorted(List<Member> members) {
        return members.stream().sorted(Comparator.comparing(Member::id)).toList();
    }

    /** The section of a topology whose keys are stored on so many of these members each. */
    public static Replication of(Topology topology, int replicas, List<Member> members) {
        return new Replication(topology.placementFingerprint().toString(), replicas, members, List.of());
    }

    /** The member of that id, if the node is active. */
    public Optional<Member> member(String id) {
        return members.stream().filter(each -> each.id().equals(id)).findFirst();
    }

    /** The members that are not in sync. */
    public List<Member> notInSync() {
        return members.stream().filter(each -> !each.isInSync()).toList();
    }

    /** So many members may be out of sync while each key keeps an in-sync copy. */
    public int tolerated() {
        return Math.min(replicas, members.size()) - 1;
    }

    /** Whether some keys may have no in-sync copy. Only an operator's recovery leads to that. */
    public boolean isRecovering() {
        return notInSync().size() > tolerated();
    }

    /** This section with another state of one member. */
    public Replication with(Member changed) {
        return map(each -> each.id().equals(changed.id()) ? changed : each);
    }

    /** This section with other states of the members that are not in sync. */
    public Replication withNotInSync(UnaryOperator<Member> change) {
        return map(each -> each.isInSync() ? each : change.apply(each));
    }

    /** This section after a member has failed. Hints count only while it is the one member that is not in sync. */
    public Replication withFailed(Member failed, long version) {
        if (!failed.isInSync()) {
            return with(failed.withState(Member.State.OUT_OF_SYNC));
        }
        Member.Missing missing = notInSync().isEmpty() ? Member.Missing.HINTED : Member.Missing.UNKNOWN;
        return map(Member::withoutHints)
                .with(new Member(failed.id(), failed.incarnation(), Member.State.OUT_OF_SYNC, version, missing));
    }

    /** This section during a move to these members. Refills end, and hints no longer count. */
    public Replication movingTo(List<Member> after) {
        UnaryOperator<Member> paused =
                each -> each.isInSync() ? each : each.withoutHints().withState(Member.State.OUT_OF_SYNC);
        return new Replication(
                placement,
                replicas,
                map(paused).members,
                after.stream().map(paused).toList());
    }

    /** The section after a move that ends without a switch; empty if that move would have begun replication. */
    Optional<Replication> withoutMove() {
        return replicas == 1 ? Optional.empty() : Optional.of(new Replication(placement, replicas, members, List.of()));
    }

    /** The section after the switch, which is published as this version; empty if replication ends there. */
    Optional<Replication> switchedTo(Topology after, long version) {
        List<Member> switched = next.stream()
                .map(each -> new Member(each.id(), each.incarnation(), each.state(), version, each.missing()))
                .toList();
        return of(after, after.replicas(), switched).withoutMove();
    }

    private Replication map(UnaryOperator<Member> change) {
        return new Replication(placement, replicas, members.stream().map(change).toList(), next);
    }

    /** Whether it describes these topologies. */
    boolean describes(Topology topology, Optional<Topology> after) {
        return placement.equals(topology.placementFingerprint().toString())
                && (replicas == 1 ? after.isPresent() : replicas == topology.replicas())
                && areActiveIn(members, topology)
                && after.map(each -> areActiveIn(next, each)).orElse(next.isEmpty());
    }

    private static boolean areActiveIn(List<Member> members, Topology topology) {
        return members.stream()
                .map(Member::id)
                .toList()
                .equals(topology.nodes().stream()
                        .filter(Node::isActive)
                        .map(Node::id)
                        .sorted()
                        .toList());
    }
}
