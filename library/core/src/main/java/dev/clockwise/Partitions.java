package dev.clockwise;

import dev.clockwise.internal.placement.PartitionAssignor;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * An assignment of partitions, numbered from 0, to workers. {@code assign} and {@code rebalance} give each worker its
 * weighted share of the partitions, rounded down or up.
 *
 * <pre>{@code
 * Partitions previous = Partitions.assign(12, List.of("worker-1", "worker-2", "worker-3"));
 * Partitions next = previous.rebalance(List.of("worker-1", "worker-2", "worker-3", "worker-4"));
 * List<Integer> toStop = next.lostBy("worker-1", previous);
 * }</pre>
 *
 * <p>This class is for one set of partitions: equal counts get equal owners. For several topics, use one
 * {@link Assignment} with a {@linkplain Assignment.Item#withGroup group} per topic.
 *
 * <p><b>An assignment is not a lock.</b> Workers learn of a change at different times, so two of them can briefly
 * process the same partition. Use a lease or a fencing token if that is unsafe.
 *
 * <p>The mapping is specified in {@code specs/formats/partitions-v1.md} and never changes. Computing it takes about
 * O(partitions × workers) time and O(partitions + workers) memory. Immutable and thread-safe.
 */
public final class Partitions {

    /** The maximum number of partitions. */
    public static final int MAX_COUNT = 1 << 20;

    static final String WEIGHTS_DROPPED = "this assignment was computed with unequal weights, which a rebalance with"
            + " only worker ids would drop: pass the weights, all 1 if you mean to drop them";

    private final boolean isWeighted;
    private final List<String> owners;
    private final Map<String, List<Integer>> partitionsByWorker;

    private Partitions(List<String> owners, boolean isWeighted) {
        this.isWeighted = isWeighted;
        this.owners = owners;
        partitionsByWorker = IntStream.range(0, owners.size())
                .boxed()
                .collect(Collectors.groupingBy(
                        owners::get, () -> new TreeMap<>(Node.ID_ORDER), Collectors.toUnmodifiableList()));
    }

    /**
     * Assigns partitions to equal workers. The result depends only on the count and the set of ids, so workers agree
     * without communicating. A change of workers usually moves more partitions than {@link #rebalance(Collection)}.
     *
     * @throws IllegalArgumentException if the count is not from 1 to {@value #MAX_COUNT}, there is no worker, or an id
     *     is {@linkplain Node#of invalid} or given twice
     */
    public static Partitions assign(int count, Collection<String> workerIds) {
        return compute(count, workers(workerIds), List.of());
    }

    /** Like {@link #assign(int, Collection)}, with a weight from 0 (no partitions) to 10^9 for each worker id. */
    public static Partitions assign(int count, Map<String, Integer> weights) {
        return compute(count, workers(weights), List.of());
    }

    /**
     * Restores an assignment from its {@link #owners()}. It need not be even, so it can come from another assignor.
     * The owners do not show whether there were weights, so every {@code rebalance} is allowed.
     *
     * @throws IllegalArgumentException if the size is not from 1 to {@value #MAX_COUNT}, or an id is null or empty
     */
    public static Partitions restore(List<String> owners) {
        checkCount(owners.size());
        int partition = 0;
        for (String id : owners) {
            if (id == null || id.isEmpty()) {
                throw new IllegalArgumentException(
                        "partition " + partition + " has no worker id: pass the list that owners() returned");
            }
            partition++;
        }
        return new Partitions(List.copyOf(owners), false);
    }

    /**
     * Returns an even assignment to equal workers that moves as few partitions as possible. The result depends on this
     * assignment, so workers agree only if they all start from the same one.
     *
     * @throws IllegalArgumentException as for {@link #assign(int, Collection)}
     * @throws IllegalStateException if this assignment was computed with unequal weights, which this method would drop
     */
    public Partitions rebalance(Collection<String> workerIds) {
        return rebalance(count(), workerIds);
    }

    /** Like {@link #rebalance(Collection)}, with a weight for each worker id. */
    public Partitions rebalance(Map<String, Integer> weights) {
        return rebalance(count(), weights);
    }

    /** Like {@link #rebalance(Collection)}, but also adds or drops the highest partitions to reach a new count. */
    public Partitions rebalance(int count, Collection<String> workerIds) {
        if (isWeighted) {
            throw new IllegalStateException(WEIGHTS_DROPPED);
        }
        return compute(count, workers(workerIds), owners);
    }

    /** Like {@link #rebalance(int, Collection)}, with a weight for each worker id. */
    public Partitions rebalance(int count, Map<String, Integer> weights) {
        return compute(count, workers(weights), owners);
    }

    static Topology workers(Collection<String> ids) {
        return Topology.of(ids.stream().map(Node::of).toArray(Node[]::new));
    }

    static Topology workers(Map<String, Integer> weights) {
        return Topology.of(weights.entrySet().stream()
                .map(worker ->
                        Node.of(worker.getKey()).withWeight(worker.getValue().longValue()))
                .toArray(Node[]::new));
    }

    private static Partitions compute(int count, Topology workers, List<String> previous) {
        checkCount(count);
        checkWorkers(workers, count + " partitions");
        return new Partitions(PartitionAssignor.assign(count, workers, previous), hasUnequalWeights(workers));
    }

    /** A weight of 0 counts, because dropping it would return work to a drained worker. */
    static boolean hasUnequalWeights(Topology workers) {
        return workers.nodes().stream().mapToLong(Node::scaledWeight).distinct().count() > 1;
    }

    static void checkWorkers(Topology workers, String work) {
        if (workers.nodes().stream().noneMatch(Node::isActive)) {
            throw new IllegalArgumentException("cannot assign " + work + " "
                    + (workers.nodes().isEmpty()
                            ? "without workers: pass at least one worker id"
                            : "to workers that all have weight 0: give one a positive weight"));
        }
    }

    private static void checkCount(int count) {
        if (count < 1 || count > MAX_COUNT) {
            throw new IllegalArgumentException("the partition count must be from 1 to " + MAX_COUNT + " (was " + count
                    + ")" + (count < 1 ? "" : ": use fewer partitions, or locate each item with a HashRing"));
        }
    }

    /** Returns the number of partitions. */
    public int count() {
        return owners.size();
    }

    /**
     * Returns the id of a partition's worker.
     *
     * @throws IndexOutOfBoundsException if there is no such partition
     */
    public String owner(int partition) {
        if (partition < 0 || partition >= count()) {
            throw new IndexOutOfBoundsException(
                    "the partition must be from 0 to " + (count() - 1) + " (was " + partition + ")");
        }
        return owners.get(partition);
    }

    /** Returns the worker id of each partition. This is the whole state: save it, and pass it to {@link #restore}. */
    public List<String> owners() {
        return owners;
    }

    /** Returns a worker's partitions in ascending order. The list is empty for an idle or unknown worker. */
    public List<Integer> ownedBy(String workerId) {
        return partitionsByWorker.getOrDefault(workerId, List.of());
    }

    /** Returns the partitions that a worker owns now but did not own in {@code previous}, in ascending order. */
    public List<Integer> gainedBy(String workerId, Partitions previous) {
        return ownedBy(workerId).stream()
                .filter(partition -> partition >= previous.count()
                        || !previous.owner(partition).equals(workerId))
                .toList();
    }

    /** Returns the partitions that a worker owned in {@code previous} but no longer owns, in ascending order. */
    public List<Integer> lostBy(String workerId, Partitions previous) {
        return previous.gainedBy(workerId, this);
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Partitions partitions && owners.equals(partitions.owners);
    }

    @Override
    public int hashCode() {
        return owners.hashCode();
    }

    @Override
    public String toString() {
        return partitionsByWorker.toString();
    }
}
