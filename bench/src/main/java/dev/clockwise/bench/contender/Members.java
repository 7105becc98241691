package dev.clockwise.bench.contender;

import java.util.ArrayList;
import java.util.List;
import java.util.function.IntFunction;

/**
 * The node lists before and after each benchmarked change, built in advance so that they are not part of the measured
 * time.
 *
 * @param nodes the initial nodes
 * @param afterJoin the nodes with one added
 * @param afterLeave the nodes without the middle one
 */
record Members<N>(List<N> nodes, List<N> afterJoin, List<N> afterLeave) {

    /** Creates the lists for {@code count} initial nodes. */
    static <N> Members<N> of(int count, IntFunction<N> nodeFactory) {
        List<N> afterJoin = new ArrayList<>();
        for (int i = 0; i <= count; i++) {
            afterJoin.add(nodeFactory.apply(i));
        }
        List<N> nodes = new ArrayList<>(afterJoin.subList(0, count));
        List<N> afterLeave = new ArrayList<>(nodes);
        afterLeave.remove(middleIndex(count));
        return new Members<>(nodes, afterJoin, afterLeave);
    }

    /** Returns the index of the node to remove. */
    static int middleIndex(int count) {
        return count / 2;
    }

    N addedNode() {
        return afterJoin.get(afterJoin.size() - 1);
    }

    N removedNode() {
        return nodes.get(middleIndex(nodes.size()));
    }
}
