package dev.clockwise.load;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.internal.hash.Utf8;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.internal.placement.Ownership;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.UUID;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Consistent hashing with bounded loads, on top of any placement. A key goes to the first node in its preference list
 * with spare capacity, so no node is assigned more than c times its fair share.
 *
 * <p>A node's load is its number of unreleased acquisitions, such as connections, requests or cached objects. Its
 * capacity is ceil(c × total load × weight / total weight), computed with 53 fractional bits and never rounded above
 * that value. The total load includes acquisitions in progress. Releasing does not rebalance, so a node can end up
 * above its capacity; it then receives no new keys until it is below again.
 *
 * <p>If the total load is low, that capacity is only 1 or 2, so the capacity has a minimum, which keeps the keys at
 * their owners. To follow the members and values of a {@code HashRing}, use {@link BoundedRing}.
 *
 * <pre>{@code
 * BoundedLoad load = BoundedLoad.of(placement, 1.25, 10);
 * Node node = load.acquire("user:42");
 * // … use the node …
 * load.release(node);
 * }</pre>
 *
 * <p>Thread-safe and lock-free. Without a health predicate, acquiring a key's owner allocates only if the lookup does.
 *
 * <p>See Mirrokni, Thorup and Zadimoghaddam, Consistent Hashing with Bounded Loads, SODA 2018, DOI
 * 10.1137/1.9781611975031.39, arXiv 1608.01350.
 */
public final class BoundedLoad {

    /** The maximum load factor. A higher bound would have no practical effect. */
    public static final BigDecimal MAX_FACTOR = BigDecimal.valueOf(1000);

    /**
     * A placement and its counters.
     *
     * @param counters by node id, including drained nodes and removed nodes that have load
     * @param active the counters of the active nodes, in id order
     */
    private record Snapshot(InternalPlacement placement, Map<String, LoadCounter> counters, List<LoadCounter> active) {
        LoadCounter counterOf(Node node) {
            return Objects.requireNonNull(counters.get(node.id()));
        }

        /** Tries to acquire a node with the capacity that it would have if all weights summed to the given one. */
        boolean tryAcquire(Node node, long total, BigDecimal factor, BigDecimal totalWeight) {
            LoadCounter counter = counterOf(node);
            return LoadCounter.of(node, counter.index(), factor, totalWeight, counter.minCapacity(), counter.count())
                    .tryAcquire(total);
        }
    }

    // The total is incremented before a node's load and decremented after it. Since the capacities sum to at least the
    // total, some node always has spare capacity.
    private final BigDecimal factor;
    private final int minCapacity;
    private final AtomicLong total = new AtomicLong();
    private volatile Snapshot current;

    private BoundedLoad(Placement placement, BigDecimal factor, int minCapacity) {
        this.factor = factor;
        this.minCapacity = minCapacity;
        this.current = new Snapshot(InternalPlacement.of(placement), Map.of(), List.of());
        update(placement);
    }

    /**
     * Creates an instance in which all loads are zero.
     *
     * @param factor the load factor c, from 1 to 1000; 1.25 is a common choice
     * @param minCapacity the load that each node accepts regardless of the total load and its weight. Choose one that any
     *     node handles easily
     * @throws IllegalArgumentException if the factor is out of range, or the minimum capacity is negative
     */
    public static BoundedLoad of(Placement placement, Number factor, int minCapacity) {
        if (minCapacity < 0) {
            throw new IllegalArgumentException("minimum capacity must be 0 or more (was " + minCapacity
                    + "): pass 0 for no minimum; nothing was built");
        }
        return new BoundedLoad(placement, normalizeFactor(parseFactor(factor.toString())), minCapacity);
    }

    private static BigDecimal normalizeFactor(BigDecimal factor) {
        if (factor.compareTo(BigDecimal.ONE) < 0) {
            throw new IllegalArgumentException("load factor must be at least 1 (was " + factor
                    + "): with a lower factor the nodes' capacities cannot cover the total load; nothing was built");
        }
        if (factor.compareTo(MAX_FACTOR) > 0) {
            throw new IllegalArgumentException("load factor must be at most " + MAX_FACTOR + " (was " + factor
                    + "): use the placement directly if loads need no bound; nothing was built");
        }
        BigDecimal normalized = factor.stripTrailingZeros();
        return normalized.scale() < 0 ? normalized.setScale(0) : normalized;
    }

    private static BigDecimal parseFactor(String factor) {
        try {
            return new BigDecimal(factor);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "load factor must be a decimal number such as 1.25 (was \"" + factor + "\"); nothing was built", e);
        }
    }

    /**
     * Acquires the first node with spare capacity in the preference list of the key in the given byte range.
     *
     * @return the node, which must be passed to {@link #release} exactly once; or {@link Node#NONE} if no node is
     *     active, in which case nothing was acquired
     */
    public Node acquire(byte[] bytes, int offset, int length) {
        return nodeOf(acquireCounter(bytes, offset, length));
    }

    /** Like {@link #acquire(byte[], int, int)}, but returns the node's counter, or null if no node is active. */
    @Nullable
    LoadCounter acquireCounter(byte[] bytes, int offset, int length) {
        Snapshot snapshot = current;
        if (snapshot.active().isEmpty()) {
            return null;
        }
        LoadCounter owner = snapshot.active().get(snapshot.placement().ownerNumber(bytes, offset, length));
        return owner.tryAcquire(total.incrementAndGet())
                ? owner
                : acquireFallback((placement, n) -> placement.advanced().owners(bytes, offset, length, n));
    }

    private static Node nodeOf(@Nullable LoadCounter counter) {
        return counter == null ? Node.NONE : counter.node();
    }

    /** Acquires a node for a key; see {@link #acquire(byte[], int, int)}. */
    public Node acquire(byte[] key) {
        return acquire(key, 0, key.length);
    }

    /** Acquires a node for a string key; see {@link #acquire(byte[], int, int)}. */
    public Node acquire(String key) {
        Utf8 bytes = Utf8.of(key);
        return acquire(bytes.bytes(), 0, bytes.length());
    }

    /** Acquires a node for a {@linkplain Placement#owner(long) numeric key}; see {@link #acquire(String)}. */
    public Node acquire(long key) {
        Utf8 bytes = Utf8.of(key, placement().topology().rule());
        return acquire(bytes.bytes(), 0, bytes.length());
    }

    /** Acquires a node for a {@linkplain Placement#owner(UUID) UUID key}; see {@link #acquire(String)}. */
    public Node acquire(UUID key) {
        Utf8 bytes = Utf8.of(key, placement().topology().rule());
        return acquire(bytes.bytes(), 0, bytes.length());
    }

    /**
     * Like {@link #acquire(String)}, but skips unhealthy nodes, and lets the healthy ones share the total load. If the
     * lookup meets an unhealthy node, it calls the predicate for every node, so the predicate should be cheap.
     *
     * @return the acquired node, or {@link Node#NONE} if no active node is healthy
     */
    public Node acquire(String key, Predicate<? super Node> isHealthy) {
        return nodeOf(acquireCounter(key, isHealthy));
    }

    /** Like {@link #acquire(String, Predicate)}, but returns the node's counter, or null if no node is healthy. */
    @Nullable
    LoadCounter acquireCounter(String key, Predicate<? super Node> isHealthy) {
        LoadCounter acquired = null;
        total.incrementAndGet();
        try {
            acquired = acquireHealthy(key, isHealthy);
            return acquired;
        } finally {
            if (acquired == null) {
                total.decrementAndGet();
            }
        }
    }

    /** Acquires a healthy node with spare capacity. The total has already been incremented. */
    private @Nullable LoadCounter acquireHealthy(String key, Predicate<? super Node> isHealthy) {
        while (true) {
            Snapshot snapshot = current;
            // The normal capacities are never too high, and suffice as long as all visited nodes are healthy.
            List<Node> candidates = new LazyPreferenceList(snapshot.placement(), key);
            for (Node node : candidates) {
                if (!isHealthy.test(node)) {
                    break;
                }
                if (snapshot.counterOf(node).tryAcquire(total.get())) {
                    return snapshot.counterOf(node);
                }
            }
            Map<String, BigDecimal> healthy = Ownership.of(snapshot.placement()).nodes().stream()
                    .filter(isHealthy)
                    .collect(Collectors.toMap(Node::id, Node::weight));
            if (healthy.isEmpty()) {
                return null;
            }
            BigDecimal healthyWeight = healthy.values().stream().reduce(BigDecimal.ZERO, BigDecimal::add);
            for (Node node : candidates) {
                if (healthy.containsKey(node.id()) && snapshot.tryAcquire(node, total.get(), factor, healthyWeight)) {
                    return snapshot.counterOf(node);
                }
            }
        }
    }

    /**
     * Acquires a node for a {@linkplain Placement.Advanced#ownerAt(Position) position}; see
     * {@link #acquire(byte[], int, int)}.
     */
    public Node acquireAt(Position position) {
        Snapshot snapshot = current;
        Node owner = snapshot.placement().advanced().ownerAt(position);
        return owner.isNone() || snapshot.counterOf(owner).tryAcquire(total.incrementAndGet())
                ? owner
                : nodeOf(acquireFallback((placement, n) -> placement.advanced().ownersAt(position, n)));
    }

    /** Tries increasingly long preference lists until a node is acquired. The total has already been incremented. */
    private @Nullable LoadCounter acquireFallback(BiFunction<Placement, Integer, PreferenceList> lists) {
        int copies = 4;
        while (true) {
            Snapshot snapshot = current;
            PreferenceList list = lists.apply(snapshot.placement(), copies);
            if (list.isEmpty()) {
                total.decrementAndGet();
                return null;
            }
            for (Node node : list) {
                if (snapshot.counterOf(node).tryAcquire(total.get())) {
                    return snapshot.counterOf(node);
                }
            }
            copies = 2 * list.size();
        }
    }

    /**
     * Releases one acquisition in O(1). The node may since have been changed or removed from the topology.
     *
     * @param node the node returned by {@code acquire}; only its id is used, and {@link Node#NONE} is ignored
     * @throws IllegalStateException if the node's load is zero, in which case nothing changes
     */
    public void release(Node node) {
        if (!node.isNone()) {
            release(node, current.counters().get(node.id()));
        }
    }

    /** Releases a node's counter, which may be that of an earlier placement. */
    void release(Node node, @Nullable LoadCounter counter) {
        if (counter == null || !counter.release()) {
            throw new IllegalStateException("node " + node.quotedId()
                    + " has no load to release: call release exactly once per acquire; the loads are unchanged");
        }
        total.decrementAndGet();
    }

    /**
     * Switches to a new placement. Loads carry over by node id, and a removed node's load still counts until it is
     * released. O(nodes); does not block {@code acquire} or {@code release}.
     */
    public synchronized void update(Placement next) {
        Map<String, LoadCounter> removed = new HashMap<>(current.counters());
        removed.values().removeIf(LoadCounter::isRetired);
        Map<String, LoadCounter> counters = new HashMap<>();
        BigDecimal totalWeight =
                next.topology().nodes().stream().map(Node::weight).reduce(BigDecimal.ZERO, BigDecimal::add);
        List<LoadCounter> active = new ArrayList<>();
        for (Node node : next.topology().nodes()) {
            LoadCounter existing = removed.remove(node.id());
            AtomicLong count = existing == null ? new AtomicLong() : existing.count();
            LoadCounter counter = LoadCounter.of(node, active.size(), factor, totalWeight, minCapacity, count);
            counters.put(node.id(), counter);
            if (node.isActive()) {
                active.add(counter);
            }
        }
        removed.forEach((id, counter) -> counters.put(id, new LoadCounter(counter.node(), 0, 0, 0, counter.count())));
        current = new Snapshot(InternalPlacement.of(next), counters, active);
        removed.values().forEach(LoadCounter::retireIfIdle);
    }

    /** Returns the current placement. */
    public Placement placement() {
        return current.placement();
    }

    /** Returns the load factor c. */
    public BigDecimal factor() {
        return factor;
    }

    /** Returns the total load, including acquisitions and releases in progress. */
    public long total() {
        return total.get();
    }

    /** Returns a node's load, or 0 for an unknown node. */
    public long load(Node node) {
        LoadCounter counter = current.counters().get(node.id());
        return counter == null ? 0 : counter.load();
    }

    /** Returns a node's capacity at the current total load. */
    public long capacity(Node node) {
        return capacity(node, total());
    }

    /**
     * Returns a node's capacity at the given total load, or 0 if the node is drained or not in the topology.
     *
     * @throws IllegalArgumentException if the total is negative
     */
    public long capacity(Node node, long total) {
        if (total < 0) {
            throw new IllegalArgumentException("total must be 0 or more (was " + total + ")");
        }
        LoadCounter counter = current.counters().get(node.id());
        return counter == null ? 0 : counter.capacity(total);
    }

    /**
     * Returns the load and capacity of each node in id order, including removed nodes that still have load. The result
     * is not an atomic snapshot. O(nodes log nodes).
     */
    public List<NodeLoad> loads() {
        Snapshot snapshot = current;
        long totalLoad = total();
        return snapshot.counters().values().stream()
                .map(counter -> new NodeLoad(counter.node(), counter.load(), counter.capacity(totalLoad)))
                .filter(nodeLoad -> nodeLoad.load() > 0
                        || snapshot.placement()
                                .topology()
                                .node(nodeLoad.node().id())
                                .isPresent())
                .sorted(Comparator.comparing(nodeLoad -> nodeLoad.node().id(), Node.ID_ORDER))
                .toList();
    }

    int trackedNodeCount() {
        return current.counters().size();
    }

    @Override
    public String toString() {
        return "loads bounded by " + factor.toPlainString() + ", " + total() + " held, over " + placement();
    }
}
