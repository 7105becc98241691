package dev.clockwise.load;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.hash.Utf8;
import java.math.BigDecimal;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BiFunction;

/**
 * Consistent hashing with bounded loads over any placement: a key goes to the first node of its preference list that
 * has room, and no node is given more than a factor c of its fair part.
 *
 * <p>The load of a node is what was acquired and not yet released: connections, requests, cached objects. Its capacity
 * is ceil(c × total × weight / weights), computed with 53 binary places and never above that. The total includes calls
 * that are under way. A release moves nothing, so a node may then be above its capacity; it takes nothing meanwhile.
 *
 * <pre>{@code
 * BoundedLoad load = BoundedLoad.of(ring, "1.25");
 * Node node = load.acquire("user:42");
 * // … use the node …
 * load.release(node);
 * }</pre>
 *
 * <p>Thread-safe, and lock-free. If the owner has room, nothing is allocated beyond the lookup.
 *
 * <p>Mirrokni, Thorup and Zadimoghaddam, Consistent Hashing with Bounded Loads, SODA 2018, DOI
 * 10.1137/1.9781611975031.39, arXiv 1608.01350.
 */
public final class BoundedLoad {

    /** The greatest factor: beyond it the bound says nothing. */
    public static final BigDecimal MAX_FACTOR = BigDecimal.valueOf(1000);

    private record Snapshot(Placement placement, Map<String, LoadCounter> counters) {
        boolean take(Node node, long total) {
            return Objects.requireNonNull(counters.get(node.id())).take(total);
        }
    }

    // The total rises before a load and falls after it. The capacities sum to the total or more. So a node has room.
    private final BigDecimal factor;
    private final AtomicLong total = new AtomicLong();
    private volatile Snapshot current;

    private BoundedLoad(Placement placement, BigDecimal factor) {
        this.factor = factor;
        this.current = new Snapshot(placement, Map.of());
        update(placement);
    }

    /**
     * Bounded loads over a placement, with nothing held yet.
     *
     * @param factor c, from 1 to 1000; 1.25 is a common choice
     * @throws IllegalArgumentException if the factor is out of range
     */
    public static BoundedLoad of(Placement placement, BigDecimal factor) {
        if (factor.compareTo(BigDecimal.ONE) < 0) {
            throw new IllegalArgumentException("load factor must be at least 1 (was " + factor
                    + "): the sum of the capacities ceil(factor × total × weight / weights) must be at least the total;"
                    + " nothing was built");
        }
        if (factor.compareTo(MAX_FACTOR) > 0) {
            throw new IllegalArgumentException("load factor must be at most " + MAX_FACTOR + " (was " + factor
                    + "): use the placement itself where loads need no bound; nothing was built");
        }
        BigDecimal plain = factor.stripTrailingZeros();
        return new BoundedLoad(placement, plain.scale() < 0 ? plain.setScale(0) : plain);
    }

    /**
     * Bounded loads with a factor given as a decimal, such as {@code "1.25"}; see {@link #of(Placement, BigDecimal)}.
     */
    public static BoundedLoad of(Placement placement, String factor) {
        BigDecimal number;
        try {
            number = new BigDecimal(factor);
        } catch (NumberFormatException e) {
            throw new IllegalArgumentException(
                    "load factor must be a decimal number (was \"" + factor + "\"): such as 1.25; nothing was built",
                    e);
        }
        return of(placement, number);
    }

    /**
     * Acquires a node for the key that is a range of bytes: the first of its preference list that has room.
     *
     * @return the node, to be given to {@link #release} once; {@link Node#NONE} where no node is active, and then
     *     nothing is counted
     */
    public Node acquire(byte[] bytes, int offset, int length) {
        Snapshot now = current;
        Node owner = now.placement().owner(bytes, offset, length);
        return tryOwner(now, owner) ? owner : forward((placement, n) -> placement.owners(bytes, offset, length, n));
    }

    /** Acquires a node for a key; see {@link #acquire(byte[], int, int)}. */
    public Node acquire(byte[] key) {
        return acquire(key, 0, key.length);
    }

    /** Acquires a node for a text key; see {@link #acquire(byte[], int, int)}. */
    public Node acquire(String key) {
        Utf8 bytes = Utf8.of(key);
        return acquire(bytes.bytes(), 0, bytes.length());
    }

    /**
     * Acquires a node for a position, for callers that hash themselves; see {@link #acquire(byte[], int, int)}.
     *
     * @param position an unsigned integer, taken modulo the size of the space
     */
    public Node acquireAt(long position) {
        Snapshot now = current;
        Node owner = now.placement().ownerAt(position);
        return tryOwner(now, owner) ? owner : forward((placement, n) -> placement.ownersAt(Position.of(position), n));
    }

    /** Counts the key in the total, and returns whether its owner took it. Without an owner nothing is counted. */
    private boolean tryOwner(Snapshot now, Node owner) {
        return owner.isNone() || now.take(owner, total.incrementAndGet());
    }

    /** Walks ever longer preference lists of a key that is in the total, until a node takes it. */
    private Node forward(BiFunction<Placement, Integer, PreferenceList> lists) {
        int copies = 4;
        while (true) {
            Snapshot now = current;
            PreferenceList list = lists.apply(now.placement(), copies);
            if (list.isEmpty()) {
                total.decrementAndGet();
                return Node.NONE;
            }
            for (Node node : list) {
                if (now.take(node, total.get())) {
                    return node;
                }
            }
            copies = 2 * list.size();
        }
    }

    /**
     * Gives one acquisition of a node back. O(1). The node may have changed or left the topology since.
     *
     * @param node as {@code acquire} gave it; its id decides
     * @throws IllegalStateException if the node holds nothing; nothing changes then
     */
    public void release(Node node) {
        LoadCounter counter = current.counters().get(node.id());
        if (counter == null || !counter.release()) {
            throw new IllegalStateException("a node must hold what is released (node " + node.quotedId()
                    + " holds nothing): release once what was acquired; the loads are unchanged");
        }
        total.decrementAndGet();
    }

    /**
     * Goes on with another placement. Loads stay with the id of their node. What a node held when it left stays counted
     * until it is released. O(nodes); no acquire or release waits for it.
     */
    public synchronized void update(Placement next) {
        Map<String, LoadCounter> gone = new HashMap<>(current.counters());
        gone.values().removeIf(LoadCounter::isRetired);
        Map<String, LoadCounter> counters = new HashMap<>();
        BigDecimal weights =
                next.topology().nodes().stream().map(Node::weight).reduce(BigDecimal.ZERO, BigDecimal::add);
        for (Node node : next.topology().nodes()) {
            LoadCounter known = gone.remove(node.id());
            counters.put(
                    node.id(), LoadCounter.of(node, factor, weights, known == null ? new AtomicLong() : known.held()));
        }
        gone.forEach((id, counter) -> counters.put(id, new LoadCounter(counter.node(), 0, counter.held())));
        current = new Snapshot(next, counters);
        gone.values().forEach(LoadCounter::retireIfIdle);
    }

    /** The placement that is bounded. */
    public Placement placement() {
        return current.placement();
    }

    /** The factor c. */
    public BigDecimal factor() {
        return factor;
    }

    /** How many acquisitions are held, being made or being given back. */
    public long total() {
        return total.get();
    }

    /** How many acquisitions a node holds; 0 for a node that nothing is known of. */
    public long load(Node node) {
        LoadCounter counter = current.counters().get(node.id());
        return counter == null ? 0 : counter.load();
    }

    /** The most that a node may hold under the present total. */
    public long capacity(Node node) {
        return capacity(node, total());
    }

    /**
     * The most that a node may hold under {@code total}; 0 for a node that is drained or not in the topology.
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
     * What each node of the topology holds and may hold, and each that left and still holds something, in the order of
     * ids. Each is read at its own moment. O(nodes log nodes).
     */
    public List<NodeLoad> loads() {
        Snapshot now = current;
        long counted = total();
        return now.counters().values().stream()
                .map(counter -> new NodeLoad(counter.node(), counter.load(), counter.capacity(counted)))
                .filter(each -> each.load() > 0
                        || now.placement().topology().node(each.node().id()).isPresent())
                .sorted(Comparator.comparing(each -> each.node().id(), Node.ID_ORDER))
                .toList();
    }

    /** How many nodes are kept in mind. */
    int known() {
        return current.counters().size();
    }

    @Override
    public String toString() {
        return "loads bounded by " + factor.toPlainString() + ", " + total() + " held, over " + placement();
    }
}
