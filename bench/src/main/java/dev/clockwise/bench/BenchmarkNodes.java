package dev.clockwise.bench;

import dev.clockwise.Node;
import java.util.List;
import java.util.stream.IntStream;

/** Creates nodes for benchmarks. */
final class BenchmarkNodes {

    private BenchmarkNodes() {}

    static List<Node> numbered(int count) {
        return IntStream.range(0, count).mapToObj(i -> Node.of("cache-" + i)).toList();
    }
}
