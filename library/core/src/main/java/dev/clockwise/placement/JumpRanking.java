package dev.clockwise.placement;

import dev.clockwise.Node;
import java.math.BigDecimal;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Jump consistent hashing over nodes numbered in list order, matching Guava's {@code Hashing.consistentHash}. Weights
 * are ignored. Jump selects only the owner, so the preference list continues with the following nodes, wrapping around
 * at the end.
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
        int nodeCount = listed.size();
        if (nodeCount > JumpHash.MAX_BUCKETS) {
            throw new IllegalArgumentException("jump supports at most " + JumpHash.MAX_BUCKETS + " nodes (was "
                    + nodeCount + "): split the topology; nothing was built");
        }
        return new JumpRanker(nodeCount);
    }

    /**
     * Ranks the owner first, followed by the next nodes in the list. As a {@link NodeOrder}, this class expects the
     * owner's index in the {@code cell} argument.
     */
    private record JumpRanker(int nodeCount) implements Ranker, NodeOrder {
        @Override
        public int numberAt(int first, int step) {
            return (first + step) % nodeCount;
        }

        @Override
        public int first(long position) {
            return JumpHash.bucket(position, nodeCount);
        }

        @Override
        public int[] rank(long position, byte[] key, int offset, int length, int count) {
            int first = first(position);
            return IntStream.range(0, count).map(rank -> numberAt(first, rank)).toArray();
        }
    }
}
