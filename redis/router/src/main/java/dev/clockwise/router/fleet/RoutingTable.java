package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What a router knows of a topology: where keys belong, and who serves them. A command is planned by one table from its
 * beginning to its end. Immutable, and thread-safe.
 */
public final class RoutingTable {

    private final Revision revision;
    private final Topology topology;
    private final Placement placement;
    private final List<Node> active;

    /** Ids of nodes for which others stand in, and of those that are coming back; none but under a policy that reroutes. */
    private final Set<String> out;

    private final Set<String> returning;

    private final @Nullable MovingKeys moving;
    private final @Nullable Membership membership;
    private final List<Node> serving;
    private final List<Node> activeNext;
    private final boolean holds;
    private final boolean overdue;
    private final @Nullable ClusterFeed cluster;

    private RoutingTable(
            Revision revision,
            Placement placement,
            @Nullable MovingKeys moving,
            @Nullable Membership membership,
            Set<String> out,
            Set<String> returning,
            boolean overdue,
            @Nullable ClusterFeed cluster) {
        this.cluster = cluster;
        this.topology = placement.topology();
        this.revision = revision;
        this.placement = placement;
        this.active = activeIn(topology);
        this.out = out;
        this.returning = returning;
        this.moving = moving;
        this.membership = membership;
        // A primary of a cluster can get its first keys before the router learns of its slots.
        List<Node> reached = isCluster() ? topology.nodes() : active;
        this.serving = membership == null ? reached : membership.serving();
        this.activeNext = moving == null ? reached : activeIn(moving.after().topology());
        this.holds = revision.deadline().isPresent();
        this.overdue = overdue;
    }

    private static List<Node> activeIn(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).toList();
    }

    /** A table in which no node is out. */
    static RoutingTable of(Revision revision, @Nullable ClusterFeed cluster) {
        return plain(revision.version(), Placement.of(revision.topology()), cluster)
                .then(revision);
    }

    private static RoutingTable plain(long version, Placement placement, @Nullable ClusterFeed cluster) {
        return new RoutingTable(
                Revision.of(version, placement.topology()), placement, null, null, Set.of(), Set.of(), false, cluster);
    }

    /** The table of a later document. It shares the placements that are built already. */
    RoutingTable then(Revision later) {
        Placement now = placement;
        MovingKeys keys = moving;
        if (!later.topology().equals(topology)
                || !later.next().equals(revision.next())
                || later.nextStoredReplicas() != revision.nextStoredReplicas()) {
            now = placed(later.topology());
            keys = later.next().isEmpty()
                    ? null
                    : MovingKeys.of(now, placed(later.next().get()))
                            .withCopies(later.storedReplicas(), later.nextStoredReplicas());
        }
        Membership members =
                later.replication().isEmpty() ? null : Membership.of(later, now, keys == null ? null : keys.after());
        return new RoutingTable(later, now, keys, members, Set.of(), Set.of(), false, cluster);
    }

    private Placement placed(Topology wanted) {
        Placement near = moving != null && isSame(moving.after().topology(), wanted) ? moving.after() : placement;
        return near.topology().equals(wanted) ? near : near.changedTo(wanted);
    }

    /** Whether a later document only carries on or ends this table's move, or changes which nodes are in sync. Then nothing more must be prepared. */
    boolean foresees(Revision later) {
        if (moving == null) {
            return membership != null
                    && later.next().isEmpty()
                    && later.topology().equals(topology);
        }
        Topology after = moving.after().topology();
        return later.next().isEmpty()
                ? isSame(after, later.topology()) || isSame(topology, later.topology())
                : isSame(topology, later.topology())
                        && isSame(after, later.next().get());
    }

    private static boolean isSame(Topology one, Topology other) {
        return one.withEpoch(other.epoch()).equals(other);
    }

    /** This table with others standing in for some nodes, and none for those that are coming back. */
    RoutingTable with(Set<String> nodesOut, Set<String> nodesReturning) {
        return new RoutingTable(
                revision,
                placement,
                moving,
                membership,
                Set.copyOf(nodesOut),
                Set.copyOf(nodesReturning),
                overdue,
                cluster);
    }

    /** This table with what the router knows about its replicated fleet. */
    RoutingTable with(Reach reach) {
        return new RoutingTable(
                revision,
                placement,
                moving,
                membership == null ? null : membership.with(reach),
                out,
                returning,
                overdue,
                cluster);
    }

    /**
     * Which nodes are in sync; null if the topology is not replicated.
     *
     * @hidden internal
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
    public @Nullable Membership membership() {
        return membership;
    }

    /** The nodes that serve keys: the active ones, without those whose replicas serve in their place. */
    public List<Node> serving() {
        return serving;
    }

    /** Differs between two tables that may send a key to different connections. */
    public long generation() {
        return membership == null ? version() : version() ^ (membership.changes() << 40);
    }

    /** This table when its hold has lasted too long. */
    RoutingTable asOverdue() {
        return new RoutingTable(revision, placement, moving, membership, out, returning, true, cluster);
    }

    /** The table after the switch, to prepare for it. Without a move it is this table. */
    public RoutingTable afterMove() {
        return moving == null ? this : plain(version(), moving.after(), cluster);
    }

    /** Whether the nodes are the primaries of a Redis Cluster. */
    public boolean isCluster() {
        return cluster != null;
    }

    /**
     * Returns the Redis Cluster that this table describes; null for standalone servers.
     *
     * @hidden internal
     */
    @SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
    public @Nullable ClusterFeed cluster() {
        return cluster;
    }

    /** Whether a move is under way. */
    public boolean isMoving() {
        return moving != null;
    }

    /** Whether a move is under way that takes this key to another server. */
    public boolean moves(byte[] key) {
        return moves(key, key.length);
    }

    /** The same for a key that is the first {@code length} bytes of an array. */
    public boolean moves(byte[] key, int length) {
        return moving != null && moving.moves(key, length);
    }

    /** Whether some commands must wait: for the switch, or for the copy of a big key. */
    public boolean holds() {
        return holds;
    }

    /** Whether all commands on moving keys must wait. */
    public boolean isSwitching() {
        return revision.state() == Revision.State.HOLDING;
    }

    /** Whether the hold has lasted so long that commands fail instead of waiting. */
    public boolean isOverdue() {
        return overdue;
    }

    /** Whether this node is a member at this address, now or after the move. */
    public boolean has(Endpoint endpoint) {
        return endpoint.isIn(topology)
                || (moving != null && endpoint.isIn(moving.after().topology()));
    }

    /** Whether commands may go to this node: it owns keys, or will after the move. */
    public boolean uses(Node node) {
        return isActive(node) || activeNext.stream().map(Endpoint::of).anyMatch(Endpoint.of(node)::equals);
    }

    /** Whether this node owns keys at this address. */
    public boolean isActive(Node node) {
        return Endpoint.of(node).isIn(topology)
                && topology.node(node.id()).orElseThrow().isActive();
    }

    /** The nodes that own no keys now, but will after the move. */
    public List<Node> joining() {
        return activeNext.stream().filter(node -> !isActive(node)).toList();
    }

    /** The nodes that own keys now or after the move. */
    public List<Node> activeOrJoining() {
        return Stream.concat(active.stream(), joining().stream()).toList();
    }

    /** The document that this table was made from. */
    public Revision revision() {
        return revision;
    }

    /** The version of that document. Tables, fences and names of connections go by it. */
    public long version() {
        return revision.version();
    }

    /** The topology. */
    public Topology topology() {
        return topology;
    }

    /** Where keys belong. */
    public Placement placement() {
        return placement;
    }

    /** The nodes that own keys, in the order of their ids. */
    public List<Node> active() {
        return active;
    }

    /** Whether some node is out or coming back. */
    public boolean isRerouting() {
        return !out.isEmpty() || !returning.isEmpty();
    }

    /** Whether others stand in for a node. */
    public boolean isOut(Node node) {
        return out.contains(node.id());
    }

    /** Whether a node is coming back, and neither it nor others serve its keys for a moment. */
    public boolean isReturning(Node node) {
        return returning.contains(node.id());
    }
}
