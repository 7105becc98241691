package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiPredicate;
import java.util.stream.IntStream;

/**
 * The difference between the active nodes of two slot tables. A node whose relevant settings differ counts as both
 * removed and added.
 */
final class NodeDelta {

    static final int REMOVED = -1;

    private final int[] newIndexes;
    private final int[] added;
    private final int nodeCount;

    /** Compares the nodes. {@code isSame} is called with the old and the new node of each common id. */
    NodeDelta(List<Node> before, List<Node> after, BiPredicate<Node, Node> isSame) {
        Map<String, Integer> oldIndexById = new HashMap<>();
        before.forEach(node -> oldIndexById.put(node.id(), oldIndexById.size()));
        newIndexes = new int[before.size()];
        Arrays.fill(newIndexes, REMOVED);
        IntStream.Builder addedIndexes = IntStream.builder();
        for (int newIndex = 0; newIndex < after.size(); newIndex++) {
            Integer oldIndex = oldIndexById.get(after.get(newIndex).id());
            if (oldIndex != null && isSame.test(before.get(oldIndex), after.get(newIndex))) {
                newIndexes[oldIndex] = newIndex;
            } else {
                addedIndexes.add(newIndex);
            }
        }
        added = addedIndexes.build().toArray();
        nodeCount = after.size();
    }

    static boolean haveSameWeight(Node node, Node other) {
        return node.weight().compareTo(other.weight()) == 0;
    }

    /** Returns the new index of a node, or {@link #REMOVED}. */
    int newIndex(int oldIndex) {
        return newIndexes[oldIndex];
    }

    /** Returns the new indexes of the added nodes. The array must not be modified. */
    int[] added() {
        return added;
    }

    /** Returns whether updating a table is faster than computing it anew, which spends less time on each node. */
    boolean isSmall() {
        int kept = nodeCount - added.length;
        return added.length <= Math.min(4 + nodeCount / 16, Shortlist.CAPACITY / 2) && 2 * kept >= newIndexes.length;
    }
}
