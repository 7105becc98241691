package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one version of a replicated topology, with their sync state and their reachability from this router.
 * {@link ReplicaSet} resolves a key against it. Immutable and thread-safe.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class Membership {

    final Placement placement;
    final @Nullable Placement next;
    final Map<String, Holder> byId;
    final Map<String, Holder> byNextId;
    final int replicas;
    final int nextReplicas;

    private final Revision revision;
    private final Replication section;
    private final Map<String, Holder> byServer;
    private final ReachabilitySnapshot reachability;
    private final long hintsSince;
    private final int maxCopiesOutOfSync;
    private final boolean healthy;

    private Membership(Revision revision, Placement placement, @Nullable Placement next) {
        this.revision = revision;
        this.section = revision.replication().orElseThrow();
        this.placement = placement;
        this.next = next;
        this.replicas = revision.storedReplicas();
        this.nextReplicas = revision.nextStoredReplicas();
        this.byServer = new LinkedHashMap<>();
        this.byId = index(section.members(), placement.topology(), true);
        this.byNextId = next == null ? Map.of() : index(section.next(), next.topology(), false);
        this.reachability = ReachabilitySnapshot.ALL_REACHABLE;
        this.hintsSince = section.members().stream()
                .filter(member -> member.missing() == Member.Missing.HINTED)
                .mapToLong(Member::since)
                .findFirst()
                .orElse(0);
        this.healthy = section.notInSync().isEmpty() && section.outages().isEmpty();
        this.maxCopiesOutOfSync = section.maxCopiesOn(revision.topology(), section.notInSync());
    }

    private Membership(Membership original, ReachabilitySnapshot reachability) {
        this.revision = original.revision;
        this.section = original.section;
        this.placement = original.placement;
        this.next = original.next;
        this.replicas = original.replicas;
        this.nextReplicas = original.nextReplicas;
        this.byServer = original.byServer;
        this.byId = original.byId;
        this.byNextId = original.byNextId;
        this.reachability = reachability;
        this.hintsSince = original.hintsSince;
        this.maxCopiesOutOfSync = original.maxCopiesOutOfSync;
        this.healthy = !isBehind()
                && section.notInSync().isEmpty()
                && section.outages().isEmpty()
                && holders().stream().allMatch(this::isReachable);
    }

    private Map<String, Holder> index(List<Member> members, Topology topology, boolean current) {
        Map<String, Holder> holders = new HashMap<>();
        for (Member member : members) {
            Node node = topology.node(member.id()).orElseThrow();
            String server = MovingKeys.server(node);
            Holder known = byServer.get(server);
            if (known != null && (current || holders.containsValue(known))) {
                throw new IllegalArgumentException(
                        "nodes " + known.node().quotedId() + " and " + node.quotedId() + " have one address, " + server
                                + ", and replicas need distinct servers: give each node its own");
            }
            holders.put(
                    member.id(), byServer.computeIfAbsent(server, none -> new Holder(node, member, server, current)));
        }
        return holders;
    }

    /**
     * Returns the membership of a replicated revision, with every server considered reachable.
     *
     * @throws IllegalArgumentException if the replication section does not match the topology, or two nodes share a
     *     server
     */
    public static Membership of(Revision revision) {
        Placement placement = Placement.of(revision.topology());
        return of(revision, placement, revision.next().map(placement::changedTo).orElse(null));
    }

    static Membership of(Revision revision, Placement placement, @Nullable Placement next) {
        revision.requireReplicationFits();
        return new Membership(revision, placement, next);
    }

    /** Returns a copy with another version. */
    public Membership withVersion(long other) {
        return new Membership(revision.withVersion(other), placement, next);
    }

    Membership with(ReachabilitySnapshot other) {
        return new Membership(this, other);
    }

    public Revision revision() {
        return revision;
    }

    public long version() {
        return revision.version();
    }

    /** Returns the replication section of the topology document. */
    public Replication section() {
        return section;
    }

    /** Returns the current servers ordered by id, followed by those that the move adds. */
    public Collection<Holder> holders() {
        return Collections.unmodifiableCollection(byServer.values());
    }

    /** Returns the holder with a {@linkplain MovingKeys#server server address}, or null. */
    public @Nullable Holder holderAt(String server) {
        return byServer.get(server);
    }

    /**
     * Returns the version since which primaries have recorded hints (keys that an out-of-sync node missed), or 0 if
     * hints are not in use.
     */
    public long hintsSince() {
        return hintsSince;
    }

    /** Returns whether all nodes are in sync and reachable, in which case each key's owner is its primary. */
    public boolean isHealthy() {
        return healthy;
    }

    /** Returns a lower bound on the in-sync copies of any key that has one. */
    public int minCopiesInSync() {
        return Math.max(1, section.tolerated() + 1 - maxCopiesOutOfSync);
    }

    /** Returns whether some keys may have no in-sync copy. */
    public boolean mayLackCopies() {
        return !section.outages().isEmpty() || isInLegacyRecovery();
    }

    /**
     * Returns whether an unfinished {@code recover} of release 1.0 has accepted data loss. That release did not record
     * outages.
     */
    public boolean isInLegacyRecovery() {
        return section.outages().isEmpty() && maxCopiesOutOfSync > section.tolerated();
    }

    /** Returns the servers that this router cannot connect to, sorted. */
    public List<String> unreachableServers() {
        return reachability.unreachable().keySet().stream().sorted().toList();
    }

    /** Returns whether this router can connect to a server. */
    public boolean isReachable(Holder holder) {
        return !reachability.unreachable().containsKey(holder.server());
    }

    public String unreachableReason(Holder holder) {
        return reachability.unreachable().getOrDefault(holder.server(), "it is reachable");
    }

    /** Returns whether a server has reported a version that this router cannot read from the store. */
    public boolean isBehind() {
        return reachability.newestSeenVersion() > version();
    }

    /** Returns whether the last failure is recent enough that commands should wait for a failover or promotion. */
    public boolean isAwaitingFailover() {
        return reachability.awaitingFailover();
    }

    long reachabilityChanges() {
        return reachability.changeCount();
    }

    /** Returns the reachable in-sync nodes, or all in-sync nodes if the reachable ones may not cover every key. */
    List<Node> serving() {
        List<Holder> inSync = holders().stream().filter(Holder::isInSync).toList();
        List<Holder> reachable = inSync.stream().filter(this::isReachable).toList();
        List<Member> others = byId.values().stream()
                .filter(holder -> !holder.isInSync() || !isReachable(holder))
                .map(Holder::member)
                .toList();
        return (section.mayHoldAllCopies(revision.topology(), others) ? inSync : reachable)
                .stream().map(Holder::node).toList();
    }
}
