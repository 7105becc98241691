package dev.clockwise.internal.placement;

import java.util.stream.IntStream;

/**
 * Ranks all nodes for an input of {@link RendezvousScores}, lazily, using a heap. Construction is O(nodes), and each
 * step is O(log nodes). Not thread-safe.
 */
final class RankOrder implements NodeOrder {

    private final RendezvousScores scores;
    private final long input;
    private final int promoted;
    /** The nodes that have not been ranked yet. */
    private final int[] heap;

    private final int[] ranked;
    private int rankedCount;

    /** Creates an order that starts with the node {@code promoted}, unless that is {@link Shortlist#BEST}. */
    RankOrder(RendezvousScores scores, long input, int promoted) {
        this.scores = scores;
        this.input = input;
        this.promoted = promoted;
        this.heap = IntStream.range(0, scores.activeNodes().count()).toArray();
        this.ranked = new int[heap.length];
        for (int i = heap.length / 2 - 1; i >= 0; i--) {
            siftDown(i);
        }
    }

    @Override
    public int numberAt(int cell, int step) {
        return nodeAt(step);
    }

    /** Returns the node with the given zero-based rank. */
    int nodeAt(int rank) {
        while (rankedCount <= rank) {
            ranked[rankedCount++] = heap[0];
            heap[0] = heap[heap.length - rankedCount];
            siftDown(0);
        }
        return ranked[rank];
    }

    private void siftDown(int from) {
        int heapSize = heap.length - rankedCount;
        int index = from;
        int moving = heap[index];
        while (2 * index + 1 < heapSize) {
            int child = 2 * index + 1;
            if (child + 1 < heapSize && ranksBefore(heap[child + 1], heap[child])) {
                child++;
            }
            if (!ranksBefore(heap[child], moving)) {
                break;
            }
            heap[index] = heap[child];
            index = child;
        }
        heap[index] = moving;
    }

    private boolean ranksBefore(int node, int other) {
        return node == promoted || (other != promoted && scores.ranksBefore(input, node, other));
    }
}
