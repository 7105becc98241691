package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import java.util.HashMap;
import java.util.Map;

/** The preference list of each cell, worked out once. Immutable and thread-safe. */
final class KeptLists {

    private final int copies;
    private final Node[] nodes;

    /** How many nodes a list has. */
    private final int size;

    /** How many chars the number of a node takes: 1, or 2 above 65,535 nodes. */
    private final int width;

    /** The numbers of the nodes, list after list. */
    private final char[] numbers;

    KeptLists(Partition partition, int copies) {
        if (copies < 1) {
            throw new IllegalArgumentException("copies of lists that are kept must be 1 or more (was " + copies + ")");
        }
        this.copies = copies;
        nodes = partition.nodes().toArray(new Node[0]);
        size = Math.min(copies, nodes.length);
        width = nodes.length <= Character.MAX_VALUE ? 1 : 2;
        numbers = new char[Math.toIntExact((long) partition.cells() * size * width)];
        Map<String, Integer> byId = new HashMap<>();
        partition.nodes().forEach(node -> byId.put(node.id(), byId.size()));
        Node[] list = new Node[size];
        for (int cell = 0, at = 0; cell < partition.cells(); cell++) {
            partition.owners(cell, list);
            for (Node node : list) {
                int number = byId.getOrDefault(node.id(), 0);
                numbers[at++] = (char) number;
                if (width == 2) {
                    numbers[at++] = (char) (number >> Character.SIZE);
                }
            }
        }
    }

    int copies() {
        return copies;
    }

    long bytes() {
        return Footprint.array(numbers.length, Character.BYTES);
    }

    /** Whether lists of so many copies can be read: a list is the start of every longer one. */
    boolean keeps(int wanted) {
        return wanted >= 0 && wanted <= copies;
    }

    /** The list of a cell, of copies that are {@linkplain #keeps kept}. */
    PreferenceList list(int cell, int wanted) {
        Node[] list = new Node[Math.min(wanted, size)];
        read(cell, list);
        return PreferenceList.of(list, wanted);
    }

    /** Writes the list of a cell, of copies that are {@linkplain #keeps kept}, and returns its size. */
    int read(int cell, Node[] into) {
        int length = Math.min(into.length, size);
        for (int place = 0, at = cell * size * width; place < length; place++, at += width) {
            into[place] = nodes[width == 1 ? numbers[at] : numbers[at] | (numbers[at + 1] << Character.SIZE)];
        }
        return length;
    }
}
