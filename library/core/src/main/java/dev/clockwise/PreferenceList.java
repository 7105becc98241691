package dev.clockwise;

import java.util.AbstractList;
import java.util.Arrays;
import java.util.HashSet;
import java.util.RandomAccess;
import java.util.Set;

/**
 * The distinct nodes that should store a key, owner first, spread across zones.
 *
 * <p>A node without a zone is its own failure domain. If there are fewer nodes or zones than requested copies, the list
 * is still returned but is {@linkplain #isDegraded() degraded}. Immutable and thread-safe.
 */
public final class PreferenceList extends AbstractList<Node> implements RandomAccess {

    private final Node[] nodes;
    private final int requested;

    private PreferenceList(Node[] nodes, int requested) {
        this.nodes = nodes;
        this.requested = requested;
    }

    /** Creates a list of the given nodes for a lookup that requested {@code requested} copies. */
    public static PreferenceList of(Node[] nodes, int requested) {
        return new PreferenceList(nodes.clone(), requested);
    }

    /** Copies the nodes into an array, which must be large enough, and returns their number. */
    public int copyInto(Node[] destination) {
        System.arraycopy(nodes, 0, destination, 0, nodes.length);
        return nodes.length;
    }

    /** Returns the number of copies requested. */
    public int requested() {
        return requested;
    }

    /** Returns the number of distinct zones in this list, counting each node without a zone separately. */
    public int zones() {
        Set<String> distinctZones = new HashSet<>();
        int nodesWithoutZone = 0;
        for (Node node : nodes) {
            String zone = node.zone();
            if (zone == null) {
                nodesWithoutZone++;
            } else {
                distinctZones.add(zone);
            }
        }
        return distinctZones.size() + nodesWithoutZone;
    }

    /** Returns whether the list has fewer nodes than requested, or has two nodes in the same zone. */
    public boolean isDegraded() {
        return zones() < requested;
    }

    @Override
    public Node get(int index) {
        return nodes[index];
    }

    @Override
    public int size() {
        return nodes.length;
    }

    @Override
    public Object[] toArray() {
        return Arrays.copyOf(nodes, nodes.length, Object[].class);
    }
}
