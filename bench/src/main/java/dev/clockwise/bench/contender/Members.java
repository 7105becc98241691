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
    static <N> Members<N> of(int count, IntFunction<N> node) {
        List<N> afterJoin = new ArrayList<>();
        for (int i = 0; i <= count; i++) {
            afterJoin.add(node.apply(i));
        }
        List<N> nodes = new ArrayList<>(afterJoin.subList(0, count));
        List<N> afterLeave = new ArrayList<>(nodes);
        afterLeave.remove(middle(count));
        return new Members<>(nodes, afterJoin, afterLeave);
    }

    /** Returns the index of the node to remove. */
    static int middle(int count) {
        return count / 2;
    }

    N joiner() {
        return afterJoin.get(afterJoin.size() - 1);
    }

    N leaver() {
        return nodes.get(middle(nodes.size()));
    }
}
