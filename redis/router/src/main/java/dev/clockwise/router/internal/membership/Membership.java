package dev.clockwise.router.internal.membership;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.DisconnectReason;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import java.util.Collection;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/**
 * The servers of one version of a replicated topology, with their sync state and their reachability from this router.
 * Each server is represented by a {@link Holder}. {@code ReplicaSet} selects the servers for one key. Immutable and
 * thread-safe.
 */
public final class Membership {

    public final Placement placement;
    public final @Nullable Placement nextPlacement;
    private final Map<String, Holder> byId;
    private final Map<String, Holder> byNextId;
    public final int replicas;
    public final int nextReplicas;

    private final Revision revision;
    private final Replication replicationState;
    private final Map<String, Holder> byServer;
    private final ReachabilitySnapshot reachability;
    private final long hintsSinceVersion;
    private final int maxCopiesOutOfSync;
    private final boolean healthy;

    private Membership(Revision revision, Placement placement, @Nullable Placement nextPlacement) {
        this.revision = revision;
        this.replicationState = revision.replication().orElseThrow();
        this.placement = placement;
        this.nextPlacement = nextPlacement;
        this.replicas = revision.storedReplicas();
        this.nextReplicas = revision.nextStoredReplicas();
        this.byServer = new LinkedHashMap<>();
        this.byId = index(replicationState.members(), placement.topology(), true);
        this.byNextId =
                nextPlacement == null ? Map.of() : index(replicationState.next(), nextPlacement.topology(), false);
        this.reachability = ReachabilitySnapshot.ALL_REACHABLE;
        this.hintsSinceVersion = replicationState.members().stream()
                .filter(member -> member.missing() == Member.Missing.HINTED)
                .mapToLong(Member::since)
                .findFirst()
                .orElse(0);
        this.healthy = replicationState.notInSync().isEmpty()
                && replicationState.outages().isEmpty();
        this.maxCopiesOutOfSync = replicationState.maxCopiesOn(revision.topology(), replicationState.notInSync());
    }

    private Membership(Membership original, ReachabilitySnapshot reachability) {
        this.revision = original.revision;
        this.replicationState = original.replicationState;
        this.placement = original.placement;
        this.nextPlacement = original.nextPlacement;
        this.replicas = original.replicas;
        this.nextReplicas = original.nextReplicas;
        this.byServer = original.byServer;
        this.byId = original.byId;
        this.byNextId = original.byNextId;
        this.reachability = reachability;
        this.hintsSinceVersion = original.hintsSinceVersion;
        this.maxCopiesOutOfSync = original.maxCopiesOutOfSync;
        this.healthy = !isBehind()
                && !isIsolated()
                && replicationState.notInSync().isEmpty()
                && replicationState.outages().isEmpty()
                && holders().stream().allMatch(this::isReachable);
    }

    private Map<String, Holder> index(List<Member> members, Topology topology, boolean inCurrentTopology) {
        Map<String, Holder> holders = new HashMap<>();
        for (Member member : members) {
            Node node = topology.node(member.id()).orElseThrow();
            String server = MovingKeys.server(node);
            Holder known = byServer.get(server);
            if (known != null && (inCurrentTopology || holders.containsValue(known))) {
                throw new IllegalArgumentException(
                        "nodes " + known.node().quotedId() + " and " + node.quotedId() + " have the same address, "
                                + server + ", and replicas need distinct servers: use a separate server for each node");
            }
            holders.put(
                    member.id(),
                    byServer.computeIfAbsent(server, unused -> new Holder(node, member, server, inCurrentTopology)));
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
        Placement placement = RecentPlacements.of(revision.topology());
        return of(revision, placement, revision.next().map(RecentPlacements::of).orElse(null));
    }

    public static Membership of(Revision revision, Placement placement, @Nullable Placement nextPlacement) {
        revision.requireReplicationFits();
        return new Membership(revision, placement, nextPlacement);
    }

    /** Returns a copy with another version. */
    public Membership withVersion(long other) {
        return new Membership(revision.withVersion(other), placement, nextPlacement);
    }

    public Membership withReachability(ReachabilitySnapshot other) {
        return new Membership(this, other);
    }

    public Revision revision() {
        return revision;
    }

    public long version() {
        return revision.version();
    }

    /** Returns the replication section of the topology document. */
    public Replication replicationState() {
        return replicationState;
    }

    /** Returns the current servers ordered by id, followed by those that the move adds. */
    public Collection<Holder> holders() {
        return Collections.unmodifiableCollection(byServer.values());
    }

    /** Returns the holder of a node of the current topology. */
    public Holder holderOf(Node node) {
        return Objects.requireNonNull(byId.get(node.id()));
    }

    /** Returns the holder of a node of the topology after the move. */
    public Holder nextHolderOf(Node node) {
        return Objects.requireNonNull(byNextId.get(node.id()));
    }

    /** Returns the holder with a {@linkplain MovingKeys#server server address}, or null. */
    public @Nullable Holder holderAt(String server) {
        return byServer.get(server);
    }

    /**
     * Returns the version since which primaries have recorded hints (keys that an out-of-sync node missed), or 0 if
     * hints are not in use.
     */
    public long hintsSinceVersion() {
        return hintsSinceVersion;
    }

    /** Returns whether all nodes are in sync and reachable, in which case each key's owner is its primary. */
    public boolean isHealthy() {
        return healthy;
    }

    /** Returns a lower bound on the number of in-sync copies per key, ignoring keys that have no in-sync copy. */
    public int minCopiesInSync() {
        return Math.max(1, replicationState.tolerated() + 1 - maxCopiesOutOfSync);
    }

    /** Returns whether some keys may have no in-sync copy. */
    public boolean mayLackCopies() {
        return !replicationState.outages().isEmpty() || isInLegacyRecovery();
    }

    /**
     * Returns whether a {@code recover} command from release 1.0 has accepted data loss and has not finished. This
     * state must be inferred, because that release did not record outages (failovers that may have left some keys
     * without an in-sync copy).
     */
    public boolean isInLegacyRecovery() {
        return replicationState.outages().isEmpty() && maxCopiesOutOfSync > replicationState.tolerated();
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
        DisconnectReason reason = reachability.unreachable().get(holder.server());
        return reason == null ? "it is reachable" : reason.text();
    }

    /** Returns whether a server has reported a version that this router cannot read from the store. */
    public boolean isBehind() {
        return reachability.newestSeenVersion() > version();
    }

    /** Returns whether this router cannot rule out a missed failover, so that the values of some keys could be stale. */
    public boolean isIsolated() {
        return !reachability.unconfirmed().isEmpty();
    }

    public Set<String> unconfirmedServers() {
        return reachability.unconfirmed();
    }

    /** Returns whether the last failure is recent enough that commands should wait for a failover or promotion. */
    public boolean isAwaitingFailover() {
        return reachability.awaitingFailover();
    }

    public long reachabilityChanges() {
        return reachability.changeCount();
    }

    /** Returns the reachable in-sync nodes, or all in-sync nodes if the reachable ones may not cover every key. */
    public List<Node> servingNodes() {
        List<Holder> inSync = holders().stream().filter(Holder::isInSync).toList();
        List<Holder> reachable = inSync.stream().filter(this::isReachable).toList();
        List<Member> unavailable = byId.values().stream()
                .filter(holder -> !holder.isInSync() || !isReachable(holder))
                .map(Holder::member)
                .toList();
        return (replicationState.mayHoldAllCopies(revision.topology(), unavailable) ? inSync : reachable)
                .stream().map(Holder::node).toList();
    }
}
