package dev.clockwise.placement;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Jump consistent hashing over nodes that are numbered as they are listed, as Guava's {@code Hashing.consistentHash}
 * does it. Weights are ignored. The list of a key is its node, then those that follow in the list, from the last to the
 * first: jump itself names one node only.
 */
public record JumpRanking() implements Ranking {

    @Override
    public String canonical() {
        return "ranking=jump";
    }

    @Override
    public Kind kind() {
        return Kind.NUMBERED;
    }

    @Override
    public BigDecimal weight(Node node) {
        return BigDecimal.ONE;
    }

    @Override
    public Ranker ranker(List<Node> listed) {
        int nodes = listed.size();
        if (nodes > JumpHash.MAX_BUCKETS) {
            throw new IllegalArgumentException("jump takes at most " + JumpHash.MAX_BUCKETS + " nodes (was " + nodes
                    + "): divide the topology; nothing was built");
        }
        return new Numbered(nodes);
    }

    /** As an order, its cells are the numbers of the nodes that rank first. */
    private record Numbered(int nodes) implements Ranker, NodeOrder {
        @Override
        public int numberAt(int first, int step) {
            return (first + step) % nodes;
        }

        @Override
        public int first(long position) {
            return JumpHash.bucket(position, nodes);
        }

        @Override
        public int[] rank(long position, byte[] key, int offset, int length, int count) {
            int first = first(position);
            return IntStream.range(0, count).map(rank -> numberAt(first, rank)).toArray();
        }
    }
}
