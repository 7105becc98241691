package dev.clockwise.placement;

import dev.clockwise.Topology;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.stream.IntStream;

/**
 * Computes the mapping of {@code docs/formats/partitions-v1.md}: it visits pairs of a partition and a worker in
 * rendezvous order, and accepts a pair if the partition is unassigned and the worker has capacity.
 *
 * <p>Only the best pair of each partition is queued. That is equivalent to sorting all pairs, because a full worker
 * never regains capacity. Not thread-safe.
 *
 * @hidden
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not recognize @hidden on types
public final class PartitionAssignor {

    private static final int UNASSIGNED = -1;

    private record Pair(int partition, int worker, long draw) {}

    private final ActiveNodes workers;
    private final RendezvousScores scores;
    private final int[] owners;
    private final PartitionQuotas quotas;

    private PartitionAssignor(int count, Topology topology) {
        workers = new ActiveNodes(topology);
        scores = new RendezvousScores(workers);
        owners = new int[count];
        Arrays.fill(owners, UNASSIGNED);
        quotas = new PartitionQuotas(count, workers.active());
    }

    /**
     * Returns the worker id of each partition.
     *
     * @param workers a topology with at least one active node; its rule and zones are ignored
     * @param previousOwners the worker ids to preserve where possible, by partition; may have any size
     */
    public static List<String> assign(int count, Topology workers, List<String> previousOwners) {
        PartitionAssignor assignor = new PartitionAssignor(count, workers);
        assignor.keepPreviousOwners(previousOwners);
        assignor.assignRemaining();
        return IntStream.of(assignor.owners)
                .mapToObj(worker -> assignor.workers.node(worker).id())
                .toList();
    }

    /** Runs first, so that every round-up that can prevent a move does so. This makes the movement minimal. */
    private void keepPreviousOwners(List<String> previousOwners) {
        Map<String, Integer> indexById = new HashMap<>();
        workers.active().forEach(node -> indexById.put(node.id(), indexById.size()));
        Queue<Pair> pairs = new PriorityQueue<>(this::compare);
        for (int partition = 0; partition < Math.min(owners.length, previousOwners.size()); partition++) {
            Integer worker = indexById.get(previousOwners.get(partition));
            if (worker != null) {
                pairs.add(new Pair(partition, worker, scores.draw(partition, worker)));
            }
        }
        while (!pairs.isEmpty()) {
            tryAssign(pairs.remove());
        }
    }

    private void assignRemaining() {
        Queue<Pair> pairs = new PriorityQueue<>(this::compare);
        for (int partition = 0; partition < owners.length; partition++) {
            if (owners[partition] == UNASSIGNED) {
                pairs.add(bestPair(partition));
            }
        }
        while (!pairs.isEmpty()) {
            Pair pair = pairs.remove();
            if (!tryAssign(pair)) {
                pairs.add(bestPair(pair.partition()));
            }
        }
    }

    /** Pairs a partition with its best worker that has capacity. One exists while any partition is unassigned. */
    private Pair bestPair(int partition) {
        int best = UNASSIGNED;
        long bestDraw = 0;
        for (int worker = 0; worker < workers.count(); worker++) {
            if (quotas.hasCapacity(worker)) {
                long draw = scores.draw(partition, worker);
                if (best == UNASSIGNED || scores.compare(draw, worker, bestDraw, best) < 0) {
                    best = worker;
                    bestDraw = draw;
                }
            }
        }
        return new Pair(partition, best, bestDraw);
    }

    private int compare(Pair a, Pair b) {
        return scores.compare(a.draw(), a.worker(), b.draw(), b.worker());
    }

    private boolean tryAssign(Pair pair) {
        if (!quotas.hasCapacity(pair.worker())) {
            return false;
        }
        quotas.consume(pair.worker());
        owners[pair.partition()] = pair.worker();
        return true;
    }
}
