package dev.clockwise.topology.document;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The section of a topology document that says which nodes are in sync. Movers and routers write it. A topology is
 * replicated only while its document has this section. Immutable.
 *
 * @param placement the {@linkplain Topology#placementFingerprint fingerprint} of the topology that it describes
 * @param replicas on so many nodes each key is stored; 1 only during the move that begins replication
 * @param members the active nodes, in the order of their ids
 * @param next the active nodes after the move, as they will be at its switch; empty without a move
 * @param outages the failovers that may have left keys without an in-sync copy, oldest first; empty if every key has one
 */
public record Replication(
        String placement, int replicas, List<Member> members, List<Member> next, List<Outage> outages) {
    /** Sorts the members and the outages. */
    public Replication {
        members = sorted(members);
        next = sorted(next);
        outages =
                outages.stream().sorted(Comparator.comparingLong(Outage::since)).toList();
    }

    /** Creates a section without outages. */
    public Replication(String placement, int replicas, List<Member> members, List<Member> next) {
        this(placement, replicas, members, next, List.of());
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

    /** Returns how many members may be out of sync, whichever they are, while each key keeps an in-sync copy. */
    public int tolerated() {
        return Math.min(replicas, members.size()) - 1;
    }

    /** Returns whether some keys may have no in-sync copy, without regard to zones. See {@link #mayLackCopies}. */
    public boolean isRecovering() {
        return notInSync().size() > tolerated() || !outages.isEmpty();
    }

    /** Returns whether some keys may have no in-sync copy. {@code topology} is the one that this section describes. */
    public boolean mayLackCopies(Topology topology) {
        return !outages.isEmpty() || mayHoldAllCopies(topology, notInSync());
    }

    /** Returns whether some preference list may consist of these members only. */
    public boolean mayHoldAllCopies(Topology topology, List<Member> some) {
        return maxCopiesOn(topology, some) > tolerated();
    }

    /** Returns an upper bound on the copies of one key that these members hold. Copies lie in distinct zones first. */
    public int maxCopiesOn(Topology topology, List<Member> some) {
        long inRepeatedZones = Math.max(0, tolerated() + 1 - zones(topology, members));
        return (int) Math.min(Math.min(some.size(), tolerated() + 1), zones(topology, some) + inRepeatedZones);
    }

    /** A node without a zone counts as a zone of its own. */
    private static long zones(Topology topology, List<Member> some) {
        return some.stream()
                .map(member -> topology.node(member.id())
                        .map(Node::zone)
                        .map(zone -> "zone " + zone)
                        .orElse("node " + member.id()))
                .distinct()
                .count();
    }

    /** Returns the outage that makes the keys of a preference list unavailable, if there is one. */
    public Optional<Outage> outageOf(List<String> holderIds) {
        long restoredAt = 0;
        for (Outage outage : outages) {
            List<Member> entries =
                    holderIds.stream().flatMap(id -> outage.member(id).stream()).toList();
            // An outage that began while the keys were already unavailable says nothing about them.
            if (outage.since() > restoredAt && entries.size() == holderIds.size()) {
                OptionalLong restored = entries.stream()
                        .filter(Member::isInSync)
                        .mapToLong(Member::since)
                        .min();
                if (restored.isEmpty()) {
                    return Optional.of(outage);
                }
                restoredAt = restored.getAsLong();
            }
        }
        return Optional.empty();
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
        Member.Missing missing =
                notInSync().isEmpty() && outages.isEmpty() ? Member.Missing.HINTED : Member.Missing.UNKNOWN;
        return map(Member::withoutHints)
                .with(new Member(failed.id(), failed.incarnation(), Member.State.OUT_OF_SYNC, version, missing));
    }

    /** Returns this section after members have failed in one version, with an outage if keys may lose their last copy. */
    public Replication withFailed(Topology topology, List<Member> failed, long version) {
        Replication after = this;
        for (Member member : failed) {
            after = after.withFailed(after.member(member.id()).orElseThrow(), version);
        }
        if (failed.stream().noneMatch(Member::isInSync) || !mayHoldAllCopies(topology, after.notInSync())) {
            return after;
        }
        Outage outage = new Outage(version, after.notInSync()).map(each -> each.withState(Member.State.OUT_OF_SYNC));
        return after.withOutages(
                Stream.concat(outages.stream(), Stream.of(outage)).toList());
    }

    /**
     * Returns this section after the server of a member that is not in sync has restarted or was flushed.
     *
     * @param incarnation the server's new incarnation
     * @param loaded the incarnation of the data that the server loaded from disk; empty if it loaded none
     */
    public Replication withRestarted(String id, String incarnation, String loaded) {
        Member before = member(id).orElseThrow();
        // A server that came back empty may have saved that emptiness, and loaded it again.
        Predicate<Member> isEmpty = entry ->
                loaded.isEmpty() || (entry.missing() == Member.Missing.ALL && loaded.equals(before.incarnation()));
        UnaryOperator<Member> update = entry -> entry.id().equals(id) && !entry.isInSync()
                ? entry.withIncarnation(entry.incarnation(), isEmpty.test(entry))
                : entry;
        return with(before.withIncarnation(incarnation, isEmpty.test(before)))
                .withOutages(outages.stream().map(outage -> outage.map(update)).toList());
    }

    /**
     * Returns this section after a complete refill: the joining members are in sync, and so are the keys that it restored.
     *
     * @param lossAccepted whether the refill also settled the keys whose last holders are down or have lost their data
     */
    public Replication withPromoted(Topology topology, long version, boolean lossAccepted) {
        Replication promoted =
                withNotInSync(each -> each.isJoining() ? Member.inSync(each.id(), each.incarnation(), version) : each);
        List<Outage> updated = outages.stream()
                .map(outage -> outage.map(entry -> promoted.member(entry.id())
                        .filter(now ->
                                now.isInSync() && !entry.isInSync() && (lossAccepted || outage.hasCompleteCopy(now)))
                        .map(now -> Member.inSync(entry.id(), entry.incarnation(), version))
                        .orElse(entry)))
                .toList();
        return promoted.withOutages(withoutEnded(topology, updated));
    }

    /** Keeps the outages that still affect keys, and those that {@link #outageOf} needs to skip one of them. */
    private List<Outage> withoutEnded(Topology topology, List<Outage> all) {
        Deque<Outage> kept = new ArrayDeque<>();
        for (int i = all.size() - 1; i >= 0; i--) {
            Outage outage = all.get(i);
            boolean open = outage.members().stream().anyMatch(outage::isLastHolder)
                    && mayHoldAllCopies(topology, outage.unresolved());
            Outage later = kept.peekFirst();
            if (open || (later != null && outage.members().stream().anyMatch(each -> each.since() > later.since()))) {
                kept.addFirst(outage);
            }
        }
        return List.copyOf(kept);
    }

    private Replication withOutages(List<Outage> other) {
        return new Replication(placement, replicas, members, next, other);
    }

    /** This section during a move to these members. Refills end, and hints no longer count. */
    public Replication movingTo(List<Member> after) {
        UnaryOperator<Member> paused =
                each -> each.isInSync() ? each : each.withoutHints().withState(Member.State.OUT_OF_SYNC);
        return new Replication(
                placement,
                replicas,
                map(paused).members,
                after.stream().map(paused).toList(),
                outages);
    }

    /** The section after a move that ends without a switch; empty if that move would have begun replication. */
    Optional<Replication> withoutMove() {
        return replicas == 1
                ? Optional.empty()
                : Optional.of(new Replication(placement, replicas, members, List.of(), outages));
    }

    /** The section after the switch, which is published as this version; empty if replication ends there. */
    Optional<Replication> switchedTo(Topology after, long version) {
        List<Member> switched = next.stream()
                .map(each -> new Member(each.id(), each.incarnation(), each.state(), version, each.missing()))
                .toList();
        return of(after, after.replicas(), switched).withoutMove();
    }

    private Replication map(UnaryOperator<Member> change) {
        return new Replication(placement, replicas, members.stream().map(change).toList(), next, outages);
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
