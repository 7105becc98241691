package dev.clockwise.topology.internal.document;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Deque;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.function.Predicate;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * The section of a topology document that records which nodes are in sync. Movers and routers maintain it. A topology
 * is replicated only while its document has this section. Immutable.
 *
 * @param placement the {@linkplain Topology#placementFingerprint fingerprint} of the topology that this section
 *     describes
 * @param replicas the replication factor; 1 only during the move that enables replication
 * @param members the state of each active node, sorted by id
 * @param next the members as they will be at the cutover of the current move; empty if no move is in progress
 * @param outages the failovers that may have left keys without an in-sync copy, oldest first; empty if every key has
 *     one
 */
public record Replication(
        String placement, int replicas, List<Member> members, List<Member> next, List<Outage> outages) {
    /** The problem of a document whose replication section does not {@linkplain #describes describe} its topology. */
    public static final String MISMATCH_MESSAGE =
            "the replication section does not match the topology's nodes, weights, zones or replicas, so"
                    + " routers reject this document";

    /** The remedy for {@link #MISMATCH_MESSAGE}. */
    public static final String MISMATCH_REMEDY = "undo the edit, and make the change with clockwise move";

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

    /** Creates the section for a topology with the given replication factor and members. */
    public static Replication of(Topology topology, int replicas, List<Member> members) {
        return new Replication(topology.placementFingerprint().toString(), replicas, members, List.of());
    }

    /** Returns the member with the given id, or empty if there is no such active node. */
    public Optional<Member> member(String id) {
        return members.stream().filter(member -> member.id().equals(id)).findFirst();
    }

    /** Returns the members that are not in sync. */
    public List<Member> notInSync() {
        return members.stream().filter(member -> !member.isInSync()).toList();
    }

    /**
     * Returns the maximum number of members that can be out of sync while every key is still guaranteed an in-sync
     * copy.
     */
    public int tolerated() {
        return Math.min(replicas, members.size()) - 1;
    }

    /** Returns whether some keys may have no in-sync copy. {@code topology} is the one that this section describes. */
    public boolean mayLackCopies(Topology topology) {
        return !outages.isEmpty() || mayHoldAllCopies(topology, notInSync());
    }

    /** Returns whether the given members might store every copy of some key. */
    public boolean mayHoldAllCopies(Topology topology, List<Member> subset) {
        return maxCopiesOn(topology, subset) > tolerated();
    }

    /**
     * Returns an upper bound on how many copies of one key the given members store, given that copies are spread across
     * zones first.
     */
    public int maxCopiesOn(Topology topology, List<Member> subset) {
        long copiesInRepeatedZones = Math.max(0, tolerated() + 1 - countZones(topology, members));
        return (int) Math.min(
                Math.min(subset.size(), tolerated() + 1), countZones(topology, subset) + copiesInRepeatedZones);
    }

    /** Counts the distinct zones of the given members. A node without a zone counts as a zone of its own. */
    private static long countZones(Topology topology, List<Member> subset) {
        return subset.stream()
                .map(member -> topology.node(member.id())
                        .map(Node::zone)
                        .map(zone -> "zone " + zone)
                        .orElse("node " + member.id()))
                .distinct()
                .count();
    }

    /**
     * Returns the outage, if any, that makes the keys of a preference list (the nodes that store a key) unavailable.
     */
    public Optional<Outage> outageOf(List<String> nodeIds) {
        long restoredAt = 0;
        for (Outage outage : outages) {
            List<Member> entries = new ArrayList<>(); // no streams: during an outage, this runs for every key
            for (String id : nodeIds) {
                outage.member(id).ifPresent(entries::add);
            }
            // Skip outages that started while these keys were already unavailable.
            if (outage.since() > restoredAt && entries.size() == nodeIds.size()) {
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

    /** Returns a copy in which the member with the same id is replaced. */
    public Replication with(Member changed) {
        return mapMembers(member -> member.id().equals(changed.id()) ? changed : member);
    }

    /** Returns a copy with {@code change} applied to every member that is not in sync. */
    public Replication withNotInSync(UnaryOperator<Member> change) {
        return mapMembers(member -> member.isInSync() ? member : change.apply(member));
    }

    /**
     * Returns a copy in which a member is marked as failed. Hints (records of missed writes) are valid only while a
     * single member is out of sync.
     */
    public Replication withFailed(Member failed, long version) {
        if (!failed.isInSync()) {
            return with(failed.withState(Member.State.OUT_OF_SYNC));
        }
        Member.Missing missing =
                notInSync().isEmpty() && outages.isEmpty() ? Member.Missing.HINTED : Member.Missing.UNKNOWN;
        return mapMembers(Member::withoutHints)
                .with(new Member(failed.id(), failed.incarnation(), Member.State.OUT_OF_SYNC, version, missing));
    }

    /**
     * Returns a copy in which several members fail in the same version. Adds an outage if keys may lose their last
     * in-sync copy.
     */
    public Replication withFailed(Topology topology, List<Member> failed, long version) {
        Replication after = this;
        for (Member member : failed) {
            after = after.withFailed(after.member(member.id()).orElseThrow(), version);
        }
        if (failed.stream().noneMatch(Member::isInSync) || !mayHoldAllCopies(topology, after.notInSync())) {
            return after;
        }
        Outage outage = new Outage(version, after.notInSync()).map(entry -> entry.withState(Member.State.OUT_OF_SYNC));
        return after.withOutages(
                Stream.concat(outages.stream(), Stream.of(outage)).toList());
    }

    /**
     * Returns a copy that records a restart or flush of a member that is not in sync.
     *
     * @param incarnation the server's new incarnation (the id of its data set)
     * @param loadedIncarnation the incarnation of the data that the server loaded from disk; empty if it loaded none
     */
    public Replication withRestarted(String id, String incarnation, String loadedIncarnation) {
        Member before = member(id).orElseThrow();
        // A server that came back empty may since have saved and reloaded that empty data set.
        Predicate<Member> isEmpty = entry -> loadedIncarnation.isEmpty()
                || (entry.missing() == Member.Missing.ALL && loadedIncarnation.equals(before.incarnation()));
        UnaryOperator<Member> update = entry -> entry.id().equals(id) && !entry.isInSync()
                ? entry.withIncarnation(entry.incarnation(), isEmpty.test(entry))
                : entry;
        return with(before.withIncarnation(incarnation, isEmpty.test(before)))
                .withOutages(outages.stream().map(outage -> outage.map(update)).toList());
    }

    /**
     * Returns a copy that records a completed resync: joining members become in sync, and restored keys become
     * available.
     *
     * @param lossAccepted whether the resync also resolved the keys whose last in-sync nodes are down or have lost
     *     their data
     */
    public Replication withPromoted(Topology topology, long version, boolean lossAccepted) {
        Replication promoted = withNotInSync(
                member -> member.isJoining() ? Member.inSync(member.id(), member.incarnation(), version) : member);
        List<Outage> updated = outages.stream()
                .map(outage -> outage.map(entry -> promoted.member(entry.id())
                        .filter(current -> current.isInSync()
                                && !entry.isInSync()
                                && (lossAccepted || outage.hasCompleteCopy(current)))
                        .map(current -> Member.inSync(entry.id(), entry.incarnation(), version))
                        .orElse(entry)))
                .toList();
        return promoted.withOutages(pruneResolved(topology, updated));
    }

    /**
     * Keeps the outages that still affect keys, plus any earlier ones that {@link #outageOf} needs in order to
     * interpret them.
     */
    private List<Outage> pruneResolved(Topology topology, List<Outage> all) {
        Deque<Outage> kept = new ArrayDeque<>();
        for (int i = all.size() - 1; i >= 0; i--) {
            Outage outage = all.get(i);
            boolean affectsKeys = outage.members().stream().anyMatch(outage::isLastHolder)
                    && mayHoldAllCopies(topology, outage.unresolved());
            Outage later = kept.peekFirst();
            if (affectsKeys
                    || (later != null
                            && outage.members().stream().anyMatch(member -> member.since() > later.since()))) {
                kept.addFirst(outage);
            }
        }
        return List.copyOf(kept);
    }

    private Replication withOutages(List<Outage> newOutages) {
        return new Replication(placement, replicas, members, next, newOutages);
    }

    /** Returns a copy for a move to the given members. Running resyncs are canceled and hints are invalidated. */
    public Replication movingTo(List<Member> nextMembers) {
        UnaryOperator<Member> cancelResync =
                member -> member.isInSync() ? member : member.withoutHints().withState(Member.State.OUT_OF_SYNC);
        return new Replication(
                placement,
                replicas,
                mapMembers(cancelResync).members,
                nextMembers.stream().map(cancelResync).toList(),
                outages);
    }

    /** Returns the section after a move is aborted, or empty if that move would have enabled replication. */
    public Optional<Replication> withoutMove() {
        return replicas == 1
                ? Optional.empty()
                : Optional.of(new Replication(placement, replicas, members, List.of(), outages));
    }

    /** Returns the section after a cutover published as {@code version}, or empty if the move disables replication. */
    public Optional<Replication> switchedTo(Topology target, long version) {
        List<Member> switched = next.stream()
                .map(member -> new Member(member.id(), member.incarnation(), member.state(), version, member.missing()))
                .toList();
        return of(target, target.replicas(), switched).withoutMove();
    }

    private Replication mapMembers(UnaryOperator<Member> change) {
        return new Replication(placement, replicas, members.stream().map(change).toList(), next, outages);
    }

    /** Returns whether this section matches the current topology and the move's target topology. */
    public boolean describes(Topology topology, Optional<Topology> target) {
        return placement.equals(topology.placementFingerprint().toString())
                && (replicas == 1 ? target.isPresent() : replicas == topology.replicas())
                && matchesActiveNodes(members, topology)
                && target.map(nextTopology -> matchesActiveNodes(next, nextTopology))
                        .orElse(next.isEmpty());
    }

    private static boolean matchesActiveNodes(List<Member> members, Topology topology) {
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
