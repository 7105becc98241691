package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.node.NodeAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * Says from where to where a key moves between two topologies. Routers and movers both ask here, so they agree. A key
 * moves if its server changes, whatever the ids of the nodes are. A replicated key moves if any of its servers does. Immutable, and thread-safe.
 */
public final class MovingKeys {

    private final Placement before;
    private final Placement after;

    /** By the id of the node. */
    private final Map<String, String> serversBefore;

    private final Map<String, String> serversAfter;

    /** On so many nodes each key is stored. */
    private final int copiesBefore;

    private final int copiesAfter;

    private MovingKeys(Placement before, int copiesBefore, Placement after, int copiesAfter) {
        this.copiesBefore = copiesBefore;
        this.copiesAfter = copiesAfter;
        this.before = before;
        this.after = after;
        this.serversBefore = servers(before.topology());
        this.serversAfter = servers(after.topology());
    }

    /**
     * The keys that move between two topologies.
     *
     * @throws IllegalArgumentException if a node has no address
     */
    public static MovingKeys of(Topology before, Topology after) {
        Placement placed = Placement.of(before);
        return of(placed, placed.changedTo(after));
    }

    /** The same for topologies that are placed already. */
    public static MovingKeys of(Placement before, Placement after) {
        return new MovingKeys(before, 1, after, 1);
    }

    /** The same move for keys that are stored on so many nodes before it, and after it. */
    public MovingKeys withCopies(int beforeMove, int afterMove) {
        return new MovingKeys(before, beforeMove, after, afterMove);
    }

    /** The way back. */
    public MovingKeys reversed() {
        return new MovingKeys(after, copiesAfter, before, copiesBefore);
    }

    /** Whether keys have replicas before the move or after it. */
    public boolean isReplicated() {
        return copiesBefore > 1 || copiesAfter > 1;
    }

    /** On so many nodes each key is stored after the move. */
    public int copiesAfter() {
        return copiesAfter;
    }

    /** The {@linkplain #server servers} that store a key before the move, its owner's first. */
    public List<String> fromServers(byte[] key) {
        return holders(before, copiesBefore, serversBefore, key);
    }

    /** The same after the move. */
    public List<String> toServers(byte[] key) {
        return holders(after, copiesAfter, serversAfter, key);
    }

    private static List<String> holders(Placement placement, int copies, Map<String, String> servers, byte[] key) {
        List<String> found = new ArrayList<>(copies);
        for (Node node : placement.owners(key, copies)) {
            found.add(servers.getOrDefault(node.id(), ""));
        }
        return found;
    }

    /** Whether a server stores a key before the move, and not after it. */
    public boolean leaves(byte[] key, String server) {
        return isReplicated()
                ? !toServers(key).contains(server) && fromServers(key).contains(server)
                : !toServer(key).equals(server) && fromServer(key).equals(server);
    }

    private static Map<String, String> servers(Topology topology) {
        Map<String, String> servers = new HashMap<>();
        topology.nodes().forEach(node -> servers.put(node.id(), server(node)));
        return servers;
    }

    /**
     * The server of a node: {@code host:port} in lower case. Two names of one host count as two servers here. So compare
     * run ids before you delete a key. This parses the address: do not call it for each key.
     */
    public static String server(Node node) {
        return NodeAddress.of(node).toString().toLowerCase(Locale.ROOT).intern(); // It is compared for each key.
    }

    /** The placement before the move. */
    public Placement before() {
        return before;
    }

    /** The placement after the move. */
    public Placement after() {
        return after;
    }

    /** The owner of a key before the move. */
    public Node from(byte[] key) {
        return before.owner(key);
    }

    /** The owner of a key after the move. */
    public Node to(byte[] key) {
        return after.owner(key);
    }

    /** The {@linkplain #server server} of a key before the move; empty if no node owns it. */
    public String fromServer(byte[] key) {
        return serversBefore.getOrDefault(from(key).id(), "");
    }

    /** The {@linkplain #server server} of a key after the move; empty if no node owns it. */
    public String toServer(byte[] key) {
        return serversAfter.getOrDefault(to(key).id(), "");
    }

    /** Whether the server of a key changes. */
    public boolean moves(byte[] key) {
        return moves(key, key.length);
    }

    boolean moves(byte[] key, int length) {
        if (isReplicated()) {
            byte[] whole = Arrays.copyOf(key, length);
            return !fromServers(whole).equals(toServers(whole));
        }
        return !serversBefore
                .getOrDefault(before.owner(key, 0, length).id(), "")
                .equals(serversAfter.getOrDefault(after.owner(key, 0, length).id(), ""));
    }
}
