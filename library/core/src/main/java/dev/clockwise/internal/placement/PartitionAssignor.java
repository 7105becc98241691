package dev.clockwise.internal.placement;

import dev.clockwise.Topology;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.jspecify.annotations.Nullable;

/**
 * Computes the mapping of {@code specs/formats/partitions-v1.md}: it visits pairs of a partition and a worker in
 * rendezvous order, and accepts a pair if the partition is unassigned and the worker has capacity.
 *
 * <p>Only the best pair of each partition is queued. That is equivalent to sorting all pairs, because a full worker
 * never regains capacity. Not thread-safe.
 */
public final class PartitionAssignor {

    private static final int UNASSIGNED = -1;

    /** Caches the logarithm, because queued costs are too close for its cheap bounds. */
    private record Pair(int partition, int worker, long draw, long log) {}

    private final ActiveNodes workers;
    private final RendezvousScores scores;
    private final long[] numbers;
    private final int[] owners;
    private final PartitionQuotas quotas;

    private PartitionAssignor(long[] numbers, Topology topology) {
        this.numbers = numbers;
        workers = new ActiveNodes(topology);
        scores = new RendezvousScores(workers);
        owners = new int[numbers.length];
        Arrays.fill(owners, UNASSIGNED);
        quotas = new PartitionQuotas(numbers.length, workers.active());
    }

    /** Assigns the partitions from 0 to {@code count - 1}. The list of previous owners may have any size. */
    public static List<String> assign(int count, Topology workers, List<String> previous) {
        return assign(LongStream.range(0, count).toArray(), workers, i -> i < previous.size() ? previous.get(i) : null);
    }

    /**
     * Returns the worker id of each partition.
     *
     * @param numbers the input of each partition's draws: its own number, or the hash of a named item
     * @param workers a topology with an active node, unless there is no partition; its rule and zones are ignored
     * @param previousOwner the worker id to preserve where possible, or null, for an index into {@code numbers}
     */
    public static List<String> assign(long[] numbers, Topology workers, IntFunction<@Nullable String> previousOwner) {
        PartitionAssignor assignor = new PartitionAssignor(numbers, workers);
        assignor.keepPreviousOwners(previousOwner);
        assignor.assignRemaining();
        return IntStream.of(assignor.owners)
                .mapToObj(worker -> assignor.workers.node(worker).id())
                .toList();
    }

    /** Runs first, so that every round-up that can prevent a move does so. This makes the movement minimal. */
    private void keepPreviousOwners(IntFunction<@Nullable String> previousOwner) {
        Map<String, Integer> indexById = new HashMap<>();
        workers.active().forEach(node -> indexById.put(node.id(), indexById.size()));
        Queue<Pair> pairs = new PriorityQueue<>(this::compare);
        for (int partition = 0; partition < owners.length; partition++) {
            Integer worker = indexById.get(previousOwner.apply(partition));
            if (worker != null) {
                pairs.add(pair(partition, worker));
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
                long draw = scores.draw(numbers[partition], worker);
                if (best == UNASSIGNED || scores.compare(draw, worker, bestDraw, best) < 0) {
                    best = worker;
                    bestDraw = draw;
                }
            }
        }
        return pair(partition, best);
    }

    private Pair pair(int partition, int worker) {
        long draw = scores.draw(numbers[partition], worker);
        return new Pair(partition, worker, draw, scores.log(draw));
    }

    private int compare(Pair a, Pair b) {
        int order = RendezvousScores.compareProducts(
                a.log(), scores.weight(b.worker()), b.log(), scores.weight(a.worker()));
        if (order == 0) {
            order = scores.compare(a.draw(), a.worker(), b.draw(), b.worker());
        }
        return order != 0 ? order : Integer.compare(a.partition(), b.partition());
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
