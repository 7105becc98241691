package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.Topology;
import java.util.Arrays;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * The active nodes of a topology and their zones, indexed in id order. The index {@code count()} represents
 * {@link Node#NONE}.
 */
public final class ActiveNodes {

    private static final Comparator<Node> BY_ID = Comparator.comparing(Node::id, Node.ID_ORDER);

    private final Node[] nodes;
    private final int[] zoneOf;
    /** The number of nodes in each zone. A node without a zone forms its own zone. */
    private final int[] zoneSizes;

    public ActiveNodes(Topology topology) {
        List<Node> active = topology.nodes().stream().filter(Node::isActive).toList();
        nodes = active.toArray(new Node[active.size() + 1]);
        nodes[active.size()] = Node.NONE;
        zoneOf = new int[active.size()];
        int[] sizes = new int[active.size()];
        Map<String, Integer> zoneIndexes = new HashMap<>();
        int zones = 0;
        for (int i = 0; i < active.size(); i++) {
            String zone = nodes[i].zone();
            Integer existing = zone == null ? null : zoneIndexes.get(zone);
            int index = existing == null ? zones++ : existing;
            if (zone != null) {
                zoneIndexes.put(zone, index);
            }
            zoneOf[i] = index;
            sizes[index]++;
        }
        zoneSizes = Arrays.copyOf(sizes, zones);
    }

    /** Returns the number of active nodes in a topology. */
    public static long countIn(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).count();
    }

    public int count() {
        return zoneOf.length;
    }

    public Node node(int index) {
        return nodes[index];
    }

    /** Returns the index of an active node, or {@link #count} for {@link Node#NONE}. O(log nodes). */
    public int indexOf(Node node) {
        return node.isNone() ? count() : Arrays.binarySearch(nodes, 0, count(), node, BY_ID);
    }

    /** Returns the index of a node's zone. */
    int zone(int index) {
        return zoneOf[index];
    }

    int countZonesWithAtLeast(int minNodes) {
        if (minNodes <= 1) {
            return zoneSizes.length;
        }
        int zones = 0;
        for (int zoneSize : zoneSizes) {
            zones += zoneSize >= minNodes ? 1 : 0;
        }
        return zones;
    }

    public List<Node> active() {
        return Arrays.asList(nodes).subList(0, count());
    }

    int[] indexesOf(List<Node> subset) {
        Map<String, Integer> indexById = new HashMap<>();
        active().forEach(node -> indexById.put(node.id(), indexById.size()));
        return subset.stream()
                .mapToInt(node -> indexById.getOrDefault(node.id(), 0))
                .toArray();
    }

    /**
     * Returns the index that each of another topology's active nodes has here, or {@link RingDelta#REMOVED} unless an
     * equal node is here. Merges the two lists, which are both in id order.
     */
    int[] indexesOfUnchanged(List<Node> others) {
        int[] indexes = new int[others.size()];
        int index = 0;
        for (int i = 0; i < indexes.length; i++) {
            Node other = others.get(i);
            while (index < count()
                    && !nodes[index].equals(other)
                    && Node.ID_ORDER.compare(nodes[index].id(), other.id()) < 0) {
                index++;
            }
            indexes[i] = nodes[index].equals(other) ? index++ : RingDelta.REMOVED;
        }
        return indexes;
    }

    /** Returns the size of a preference list for which {@code copies} nodes are requested. */
    public int listSize(int copies) {
        if (copies < 0) {
            throw new IllegalArgumentException("copies must be 0 or more (was " + copies + ")");
        }
        return Math.min(copies, count());
    }

    PreferenceList toPreferenceList(int[] indexes, int copies) {
        Node[] list = new Node[indexes.length];
        writeNodes(indexes, list, list.length);
        return PreferenceList.of(list, copies);
    }

    /** Writes the nodes of the first {@code size} indexes, and returns that size. */
    int writeNodes(int[] indexes, Node[] result, int size) {
        for (int i = 0; i < size; i++) {
            result[i] = nodes[indexes[i]];
        }
        return size;
    }

    /**
     * Writes the node indexes of a preference list. The list takes the first node of each zone in walk order, then the
     * second of each zone, and so on. As a result, removing a node from the topology brings at most one new node into
     * the list. Does not allocate.
     *
     * @param walk the order in which candidate nodes are visited
     * @param cell the arc, slot or table entry at which the walk starts
     * @param steps the number of steps after which the walk has visited every node
     * @param size at most the number of nodes
     */
    void writePreferenceList(NodeOrder walk, int cell, int steps, int[] result, int size) {
        int taken = Math.min(size, zoneSizes.length);
        takeFirstOfEachZone(walk, cell, steps, result, taken);
        for (int round = 2; taken < size; round++) {
            SeenNodes seen = SeenNodes.forCurrentThread(zoneSizes.length, count());
            taken = takeNthOfEachZone(round, walk, cell, steps, result, taken, size, seen);
            seen.clear();
        }
    }

    private void takeFirstOfEachZone(NodeOrder walk, int cell, int steps, int[] result, int size) {
        int taken = 0;
        for (int step = 0; taken < size && step < steps; step++) {
            int index = walk.numberAt(cell, step);
            int i = 0;
            while (i < taken && zoneOf[result[i]] != zoneOf[index]) {
                i++;
            }
            if (i == taken) {
                result[taken++] = index;
            }
        }
    }

    private int takeNthOfEachZone(
            int round, NodeOrder walk, int cell, int steps, int[] result, int alreadyTaken, int size, SeenNodes seen) {
        int remainingZones = countZonesWithAtLeast(round);
        int taken = alreadyTaken;
        for (int step = 0; taken < size && remainingZones > 0 && step < steps; step++) {
            int index = walk.numberAt(cell, step);
            if (seen.add(index) && seen.incrementZone(zoneOf[index]) == round) {
                result[taken++] = index;
                remainingZones--;
            }
        }
        return taken;
    }
}
