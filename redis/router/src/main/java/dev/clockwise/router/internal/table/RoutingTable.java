package dev.clockwise.router.internal.table;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.internal.membership.ReachabilitySnapshot;
import dev.clockwise.router.internal.node.Endpoint;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A snapshot of the topology, node health and resharding state from which commands are routed. Each attempt of a
 * command is planned with a single table. Immutable and thread-safe.
 */
public final class RoutingTable {

    /** The number of low bits of a {@link #generation} that only the topology version determines. */
    private static final int VERSION_BITS = 40;

    private final Revision revision;
    private final Topology topology;
    private final Placement placement;
    private final List<Node> active;

    /**
     * The ids of the nodes whose keys go to fallback nodes. Empty unless the failure policy is
     * {@code FailurePolicy.REROUTE}.
     */
    private final Set<String> ejected;

    private final Set<String> returning;

    private final @Nullable MovingKeys movingKeys;
    private final @Nullable Membership membership;
    private final List<Node> serving;
    private final List<Node> activeAfterMove;
    private final boolean holds;
    private final boolean overdue;
    private final ResolvedRevision resolved;

    /** Built on first use, because it parses every address and most tables never need it. */
    private volatile @Nullable SharedServers sharedServers;

    private RoutingTable(
            ResolvedRevision resolved,
            Placement placement,
            @Nullable MovingKeys movingKeys,
            @Nullable Membership membership,
            Set<String> ejected,
            Set<String> returning,
            boolean overdue) {
        this.resolved = resolved;
        this.topology = placement.topology();
        this.revision = resolved.revision();
        this.placement = placement;
        this.active = activeIn(topology);
        this.ejected = ejected;
        this.returning = returning;
        this.movingKeys = movingKeys;
        this.membership = membership;
        // A cluster primary can receive its first keys before the router sees its slots.
        List<Node> routable = isCluster() ? topology.nodes() : active;
        this.serving = membership == null ? routable : membership.servingNodes();
        this.activeAfterMove =
                movingKeys == null ? routable : activeIn(movingKeys.after().topology());
        this.holds = revision.deadline().isPresent();
        this.overdue = overdue;
    }

    private static List<Node> activeIn(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).toList();
    }

    /** Returns a table in which no node is ejected. */
    public static RoutingTable of(ResolvedRevision resolved) {
        return withoutMove(
                        resolved.revision().version(),
                        Placement.of(resolved.revision().topology()),
                        null)
                .advanceTo(resolved);
    }

    private static RoutingTable withoutMove(long version, Placement placement, @Nullable ClusterFeed cluster) {
        return new RoutingTable(
                ResolvedRevision.of(Revision.of(version, placement.topology()), cluster),
                placement,
                null,
                null,
                Set.of(),
                Set.of(),
                false);
    }

    /** Returns the table for a newer revision, reusing placements that are already built. */
    public RoutingTable advanceTo(ResolvedRevision next) {
        Revision newer = next.revision();
        Placement newPlacement = placement;
        MovingKeys keys = movingKeys;
        if (!newer.topology().equals(topology)
                || !newer.next().equals(revision.next())
                || newer.nextStoredReplicas() != revision.nextStoredReplicas()) {
            newPlacement = placementFor(newer.topology());
            keys = newer.next().isEmpty()
                    ? null
                    : MovingKeys.of(newPlacement, placementFor(newer.next().get()))
                            .withCopies(newer.storedReplicas(), newer.nextStoredReplicas());
        }
        Membership members = newer.replication().isEmpty()
                ? null
                : Membership.of(newer, newPlacement, keys == null ? null : keys.after());
        return new RoutingTable(next, newPlacement, keys, members, Set.of(), Set.of(), false);
    }

    private Placement placementFor(Topology target) {
        Placement closest = movingKeys != null && movingKeys.after().topology().equalsIgnoringEpoch(target)
                ? movingKeys.after()
                : placement;
        return closest.topology().equals(target) ? closest : closest.changedTo(target);
    }

    /**
     * Returns whether a newer revision only continues or ends this table's move, or changes sync states, and so needs
     * no new connections.
     */
    public boolean isPreparedFor(Revision newer) {
        if (movingKeys == null) {
            return membership != null
                    && newer.next().isEmpty()
                    && newer.topology().equals(topology);
        }
        Topology after = movingKeys.after().topology();
        return newer.next().isEmpty()
                ? after.equalsIgnoringEpoch(newer.topology()) || topology.equalsIgnoringEpoch(newer.topology())
                : topology.equalsIgnoringEpoch(newer.topology())
                        && after.equalsIgnoringEpoch(newer.next().get());
    }

    /** Returns a copy with the given ejected and returning nodes. */
    public RoutingTable withNodeHealth(Set<String> ejectedIds, Set<String> returningIds) {
        return new RoutingTable(
                resolved, placement, movingKeys, membership, Set.copyOf(ejectedIds), Set.copyOf(returningIds), overdue);
    }

    /** Returns a copy with the given reachability. */
    public RoutingTable withReachability(ReachabilitySnapshot reachability) {
        return new RoutingTable(
                resolved,
                placement,
                movingKeys,
                membership == null ? null : membership.withReachability(reachability),
                ejected,
                returning,
                overdue);
    }

    /** Returns the replication state, or null if the topology is not replicated. */
    public @Nullable Membership membership() {
        return membership;
    }

    /** Returns the active nodes, excluding those whose replicas are serving in their place. */
    public List<Node> serving() {
        return serving;
    }

    /** Returns one of the {@link #serving} nodes for each server address. */
    public List<Node> oneNodePerServer() {
        return sharedServers().representativesIn(serving);
    }

    /** Returns the nodes that share servers. Active nodes take precedence as representatives. */
    public SharedServers sharedServers() {
        SharedServers shared = sharedServers;
        if (shared == null) {
            Stream<Node> nodes = Stream.of(active, joining(), topology.nodes()).flatMap(List::stream);
            shared = new SharedServers(isCluster() ? List.of() : nodes.toList());
            sharedServers = shared;
        }
        return shared;
    }

    /** Returns a value that differs between two tables if they may route a key to different connections. */
    public long generation() {
        // Routes can change within a topology version. The count of those changes goes above the bits of the version.
        long routeChanges = membership == null ? resolved.viewNumber() : membership.reachabilityChanges();
        return version() ^ (routeChanges << VERSION_BITS);
    }

    /** Returns whether this table has a later topology version, or a later view of the document's cluster. */
    public boolean isNewerThan(RoutingTable other) {
        return resolved.isNewerThan(other.resolved);
    }

    /** Returns a copy in which the hold has timed out. */
    public RoutingTable asOverdue() {
        return new RoutingTable(resolved, placement, movingKeys, membership, ejected, returning, true);
    }

    /** Returns the table as it will be after the cutover, or this table if no move is in progress. */
    public RoutingTable afterMove() {
        return movingKeys == null ? this : withoutMove(version(), movingKeys.after(), resolved.cluster());
    }

    /** Returns whether the nodes are the primaries of a Redis Cluster. */
    public boolean isCluster() {
        return cluster() != null;
    }

    /** Returns the Redis Cluster that this table describes; null for standalone servers. */
    public @Nullable ClusterFeed cluster() {
        return movingKeys == null ? resolved.cluster() : null;
    }

    /** Returns whether every node delivers every published message, so that subscribers must choose one source. */
    public boolean broadcastsMessages() {
        return isCluster();
    }

    /** Returns whether a server receives the messages that this table's nodes broadcast. */
    public boolean receivesBroadcasts(Node node) {
        ClusterFeed cluster = cluster();
        return cluster != null && cluster.isMember(node);
    }

    /** Returns whether a move is in progress. */
    public boolean isMoving() {
        return movingKeys != null;
    }

    /** Returns whether the current move transfers this key to another server. */
    public boolean moves(byte[] key) {
        return moves(key, key.length);
    }

    /** Like {@link #moves(byte[])}, for the key in the first {@code length} bytes of an array. */
    public boolean moves(byte[] key, int length) {
        return movingKeys != null && movingKeys.moves(key, length);
    }

    /** Returns whether a hold can apply to a key. A move that lowers the number of databases holds every key. */
    public boolean isSubjectToHold(byte[] key, int length) {
        return movingKeys != null
                && (movingKeys.after().topology().databases() < topology.databases() || movingKeys.moves(key, length));
    }

    /** Returns whether the current topology includes the database with this number. */
    public boolean hasDatabase(int database) {
        return database < topology.databases();
    }

    /** Returns whether some commands must wait, either for the cutover or for a big key to be copied. */
    public boolean holds() {
        return holds;
    }

    /** Returns whether the cutover is in progress, during which all commands on moving keys wait. */
    public boolean isSwitching() {
        return revision.state() == Revision.State.HOLDING;
    }

    /**
     * Returns whether the hold of commands on moving keys has timed out, so that those commands fail instead of
     * waiting.
     */
    public boolean isOverdue() {
        return overdue;
    }

    /** Returns whether the topology contains this node id and address, now or after the move. */
    public boolean has(Endpoint endpoint) {
        return endpoint.isIn(topology)
                || (movingKeys != null && endpoint.isIn(movingKeys.after().topology()));
    }

    /** Returns whether this node owns keys now or after the move. */
    public boolean uses(Node node) {
        return isActive(node) || activeAfterMove.stream().map(Endpoint::of).anyMatch(Endpoint.of(node)::equals);
    }

    /** Returns whether a node with this id and address currently owns keys. */
    public boolean isActive(Node node) {
        return Endpoint.of(node).isIn(topology)
                && topology.node(node.id()).orElseThrow().isActive();
    }

    /** Returns the nodes that own no keys now but will after the move. */
    public List<Node> joining() {
        return activeAfterMove.stream().filter(node -> !isActive(node)).toList();
    }

    /** Returns the nodes that own keys now or after the move. */
    public List<Node> activeOrJoining() {
        return Stream.concat(active.stream(), joining().stream()).toList();
    }

    /** Returns the revision from which this table was built. */
    public Revision revision() {
        return revision;
    }

    /** Returns the revision as it is stored. If it has a {@code cluster://} node, {@link #revision} has that cluster's primaries instead. */
    public Revision document() {
        return resolved.document();
    }

    /** Returns the topology version of this table's revision. */
    public long version() {
        return revision.version();
    }

    /** Returns the current topology. */
    public Topology topology() {
        return topology;
    }

    /** Returns the placement of the current topology. */
    public Placement placement() {
        return placement;
    }

    /** Returns the nodes that own keys, ordered by id. */
    public List<Node> active() {
        return active;
    }

    /** Returns whether any node is ejected or returning under {@code FailurePolicy.REROUTE}. */
    public boolean isRerouting() {
        return !ejected.isEmpty() || !returning.isEmpty();
    }

    /** Returns whether a node is ejected, so that fallback nodes serve its keys. */
    public boolean isOut(Node node) {
        return ejected.contains(node.id());
    }

    /** Returns whether a node is returning, during which its keys are briefly not served. */
    public boolean isReturning(Node node) {
        return returning.contains(node.id());
    }
}
