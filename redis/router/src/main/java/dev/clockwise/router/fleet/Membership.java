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
 * The servers of one version of a replicated topology: which are in sync, and which this router reaches. A {@link ReplicaSet}
 * applies it to a key. Immutable, and thread-safe.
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
    private final Reach reach;
    private final long hintsSince;
    private final int maxCopiesOutOfSync;
    private final boolean calm;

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
        this.reach = Reach.ALL;
        this.hintsSince = section.members().stream()
                .filter(member -> member.missing() == Member.Missing.HINTED)
                .mapToLong(Member::since)
                .findFirst()
                .orElse(0);
        this.calm = section.notInSync().isEmpty() && section.outages().isEmpty();
        this.maxCopiesOutOfSync = section.maxCopiesOn(revision.topology(), section.notInSync());
    }

    private Membership(Membership same, Reach reach) {
        this.revision = same.revision;
        this.section = same.section;
        this.placement = same.placement;
        this.next = same.next;
        this.replicas = same.replicas;
        this.nextReplicas = same.nextReplicas;
        this.byServer = same.byServer;
        this.byId = same.byId;
        this.byNextId = same.byNextId;
        this.reach = reach;
        this.hintsSince = same.hintsSince;
        this.maxCopiesOutOfSync = same.maxCopiesOutOfSync;
        this.calm = !isBehind()
                && section.notInSync().isEmpty()
                && section.outages().isEmpty()
                && holders().stream().allMatch(this::reaches);
    }

    private Map<String, Holder> index(List<Member> members, Topology topology, boolean present) {
        Map<String, Holder> holders = new HashMap<>();
        for (Member member : members) {
            Node node = topology.node(member.id()).orElseThrow();
            String server = MovingKeys.server(node);
            Holder known = byServer.get(server);
            if (known != null && (present || holders.containsValue(known))) {
                throw new IllegalArgumentException(
                        "nodes " + known.node().quotedId() + " and " + node.quotedId() + " have one address, " + server
                                + ", and replicas need distinct servers: give each node its own");
            }
            holders.put(
                    member.id(), byServer.computeIfAbsent(server, none -> new Holder(node, member, server, present)));
        }
        return holders;
    }

    /**
     * The membership of a revision that has a replication section. It reaches every server.
     *
     * @throws IllegalArgumentException if the section does not fit, or two nodes share a server
     */
    public static Membership of(Revision revision) {
        Placement placed = Placement.of(revision.topology());
        return of(revision, placed, revision.next().map(placed::changedTo).orElse(null));
    }

    static Membership of(Revision revision, Placement placement, @Nullable Placement next) {
        revision.requireReplicationFits();
        return new Membership(revision, placement, next);
    }

    /** The same servers under another version. */
    public Membership withVersion(long other) {
        return new Membership(revision.withVersion(other), placement, next);
    }

    Membership with(Reach other) {
        return new Membership(this, other);
    }

    /** The document. */
    public Revision revision() {
        return revision;
    }

    /** Its version. */
    public long version() {
        return revision.version();
    }

    /** Its replication section. */
    public Replication section() {
        return section;
    }

    /** The present servers in the order of their ids, and then those that the move brings. */
    public Collection<Holder> holders() {
        return Collections.unmodifiableCollection(byServer.values());
    }

    /** The holder at a {@linkplain MovingKeys#server server}; null if there is none. */
    public @Nullable Holder at(String server) {
        return byServer.get(server);
    }

    /** The version from which primaries note hints; 0 while hints do not count. */
    public long hintsSince() {
        return hintsSince;
    }

    /** Whether all nodes are in sync and reachable. Then each key's owner is its primary. */
    public boolean isCalm() {
        return calm;
    }

    /** Returns a lower bound on the in-sync copies of any key that has one. */
    public int minCopiesInSync() {
        return Math.max(1, section.tolerated() + 1 - maxCopiesOutOfSync);
    }

    /** Returns whether some keys may have no in-sync copy. */
    public boolean mayLackCopies() {
        return !section.outages().isEmpty() || isInLegacyRecovery();
    }

    /** Returns whether {@code recover} of release 1.0 has accepted a loss and not ended. It recorded no outage. */
    public boolean isInLegacyRecovery() {
        return section.outages().isEmpty() && maxCopiesOutOfSync > section.tolerated();
    }

    /** Returns the servers that this router cannot connect to, sorted. */
    public List<String> unreachableServers() {
        return reach.unreachable().keySet().stream().sorted().toList();
    }

    /** Whether this router can connect to a server. */
    public boolean reaches(Holder holder) {
        return !reach.unreachable().containsKey(holder.server());
    }

    /** Why it cannot. */
    public String cause(Holder holder) {
        return reach.unreachable().getOrDefault(holder.server(), "it is reachable");
    }

    /** Whether a server has reported a version that this router cannot read from the store. */
    public boolean isBehind() {
        return reach.newest() > version();
    }

    /** Whether commands should wait for a failover or a promotion, because the trouble is recent. */
    public boolean isPatient() {
        return reach.patient();
    }

    long changes() {
        return reach.changes();
    }

    /** The nodes that serve reads. If those that are reachable lack some keys, the unreachable ones count too. */
    List<Node> serving() {
        List<Holder> inSync = holders().stream().filter(Holder::isInSync).toList();
        List<Holder> reached = inSync.stream().filter(this::reaches).toList();
        List<Member> others = byId.values().stream()
                .filter(holder -> !holder.isInSync() || !reaches(holder))
                .map(Holder::member)
                .toList();
        return (section.mayHoldAllCopies(revision.topology(), others) ? inSync : reached)
                .stream().map(Holder::node).toList();
    }
}
