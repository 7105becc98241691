package dev.clockwise.internal.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.PreferenceList;

/**
 * Precomputed preference lists, one for each cell (arc, slot or table entry) of a partition. Immutable and thread-safe.
 */
final class PrecomputedLists {

    private final int copies;
    private final Node[] nodes;

    private final int listSize;

    /** The number of chars per node index: 1, or 2 if there are more than 65,535 nodes. */
    private final int charsPerIndex;

    /** The node indexes of all lists, concatenated. */
    private final char[] nodeIndexes;

    PrecomputedLists(Partition partition, int copies) {
        if (copies < 1) {
            throw new IllegalArgumentException(
                    "the number of copies to precompute must be 1 or more (was " + copies + ")");
        }
        this.copies = copies;
        nodes = partition.nodes().toArray(new Node[0]);
        listSize = Math.min(copies, nodes.length);
        charsPerIndex = nodes.length <= Character.MAX_VALUE ? 1 : 2;
        nodeIndexes = new char[Math.toIntExact((long) partition.cells() * listSize * charsPerIndex)];
        partition.prepareLists(copies, null);
        int[] list = new int[listSize];
        for (int cell = 0, offset = 0; cell < partition.cells(); cell++) {
            partition.writeOwnerNumbers(cell, list, listSize);
            for (int index : list) {
                nodeIndexes[offset++] = (char) index;
                if (charsPerIndex == 2) {
                    nodeIndexes[offset++] = (char) (index >> Character.SIZE);
                }
            }
        }
    }

    int copies() {
        return copies;
    }

    long bytes() {
        return Footprint.array(nodeIndexes.length, Character.BYTES);
    }

    /** Returns whether lists of this length are available. A shorter list is always a prefix of a longer one. */
    boolean covers(int requested) {
        return requested >= 0 && requested <= copies;
    }

    /** Returns a cell's preference list. Requires {@link #covers} to be true for {@code requested}. */
    PreferenceList list(int cell, int requested) {
        Node[] list = new Node[Math.min(requested, listSize)];
        read(cell, list);
        return PreferenceList.of(list, requested);
    }

    /**
     * Writes a cell's preference list and returns its size. Requires {@link #covers} to be true for the array length.
     */
    int read(int cell, Node[] result) {
        int length = Math.min(result.length, listSize);
        for (int i = 0, offset = cell * listSize * charsPerIndex; i < length; i++, offset += charsPerIndex) {
            result[i] = nodes[
                    charsPerIndex == 1
                            ? nodeIndexes[offset]
                            : nodeIndexes[offset] | (nodeIndexes[offset + 1] << Character.SIZE)];
        }
        return length;
    }
}
