package dev.clockwise.router.internal.resharding;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.node.NodeAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Determines which keys move between two topologies, and between which servers. Routers and the mover share this class
 * so that they agree.
 *
 * <p>A key moves if its server address changes, regardless of node ids. A replicated key moves if its servers or their
 * order change. Immutable and thread-safe.
 */
public final class MovingKeys {

    private final Placement before;
    private final Placement after;

    /** Server addresses by node id. */
    private final Map<String, String> serversBefore;

    private final Map<String, String> serversAfter;

    /** The replication factor. */
    private final int copiesBefore;

    private final int copiesAfter;

    private MovingKeys(Placement before, int copiesBefore, Placement after, int copiesAfter) {
        this.copiesBefore = copiesBefore;
        this.copiesAfter = copiesAfter;
        this.before = before;
        this.after = after;
        this.serversBefore = serversByNodeId(before.topology());
        this.serversAfter = serversByNodeId(after.topology());
    }

    /**
     * Returns the keys that move between two topologies.
     *
     * @throws IllegalArgumentException if a node has no address
     */
    public static MovingKeys of(Topology before, Topology after) {
        return of(RecentPlacements.of(before), RecentPlacements.of(after));
    }

    /** Returns the keys that move between two placements. */
    public static MovingKeys of(Placement before, Placement after) {
        return new MovingKeys(before, 1, after, 1);
    }

    /** Returns a copy with the given replication factors before and after the move. */
    public MovingKeys withCopies(int beforeMove, int afterMove) {
        return new MovingKeys(before, beforeMove, after, afterMove);
    }

    /** Returns the reverse move. */
    public MovingKeys reversed() {
        return new MovingKeys(after, copiesAfter, before, copiesBefore);
    }

    /** Returns whether keys are replicated before or after the move. */
    public boolean isReplicated() {
        return copiesBefore > 1 || copiesAfter > 1;
    }

    /** Returns the replication factor after the move. */
    public int copiesAfter() {
        return copiesAfter;
    }

    /** Returns the {@linkplain #server servers} that store a key before the move, starting with the owner. */
    public List<String> fromServers(byte[] key) {
        return serversOf(before, copiesBefore, serversBefore, key);
    }

    /** Returns the servers that store a key after the move, starting with the owner. */
    public List<String> toServers(byte[] key) {
        return serversOf(after, copiesAfter, serversAfter, key);
    }

    private static List<String> serversOf(Placement placement, int copies, Map<String, String> servers, byte[] key) {
        List<String> found = new ArrayList<>(copies);
        for (Node node : placement.owners(key, copies)) {
            found.add(servers.getOrDefault(node.id(), ""));
        }
        return found;
    }

    /** Returns whether a server stores a key before the move but not after it. */
    public boolean leaves(byte[] key, String server) {
        return isReplicated()
                ? !toServers(key).contains(server) && fromServers(key).contains(server)
                : !toServer(key).equals(server) && fromServer(key).equals(server);
    }

    private static Map<String, String> serversByNodeId(Topology topology) {
        Map<String, String> servers = new HashMap<>();
        topology.nodes()
                .forEach(node ->
                        servers.put(node.id(), ClusterReference.isCluster(topology) ? "cluster" : server(node)));
        return servers;
    }

    /**
     * Returns a node's server address as lowercase {@code host:port}. Two names for the same host yield different
     * addresses, so compare run ids before deleting keys. Do not call this method per key.
     */
    public static String server(Node node) {
        return NodeAddress.of(node)
                .toString()
                .toLowerCase(Locale.ROOT)
                .intern(); // Interned because it is compared for every key.
    }

    /** Returns the placement before the move. */
    public Placement before() {
        return before;
    }

    /** Returns the placement after the move. */
    public Placement after() {
        return after;
    }

    /** Returns the owner of a key before the move. */
    public Node from(byte[] key) {
        return before.owner(key);
    }

    /** Returns the owner of a key after the move. */
    public Node to(byte[] key) {
        return after.owner(key);
    }

    /** Returns the {@linkplain #server server} of a key before the move, or an empty string if the key has no owner. */
    public String fromServer(byte[] key) {
        return serversBefore.getOrDefault(from(key).id(), "");
    }

    /** Returns the {@linkplain #server server} of a key after the move, or an empty string if the key has no owner. */
    public String toServer(byte[] key) {
        return serversAfter.getOrDefault(to(key).id(), "");
    }

    /** Returns whether the key's server changes. For a replicated key, compares the ordered lists of servers. */
    public boolean moves(byte[] key) {
        return moves(key, key.length);
    }

    public boolean moves(byte[] key, int length) {
        if (isReplicated()) {
            byte[] exactKey = Arrays.copyOf(key, length);
            return !fromServers(exactKey).equals(toServers(exactKey));
        }
        return !serversBefore
                .getOrDefault(before.advanced().owner(key, 0, length).id(), "")
                .equals(serversAfter.getOrDefault(
                        after.advanced().owner(key, 0, length).id(), ""));
    }
}
