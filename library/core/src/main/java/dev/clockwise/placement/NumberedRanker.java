package dev.clockwise.placement;

import java.util.stream.IntStream;

/**
 * Ranks the owner first, followed by the next nodes in the list. As a {@link NodeOrder}, it expects the owner's index
 * in the {@code cell} argument.
 */
interface NumberedRanker extends Ranking.Ranker, NodeOrder {

    int nodeCount();

    @Override
    int first(long position);

    @Override
    default int numberAt(int first, int step) {
        return (first + step) % nodeCount();
    }

    @Override
    default int[] rank(long position, byte[] key, int offset, int length, int count) {
        int first = first(position);
        return IntStream.range(0, count).map(rank -> numberAt(first, rank)).toArray();
    }
}
