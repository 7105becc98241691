package dev.clockwise;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.hash.Utf8;
import dev.clockwise.placement.JumpRule;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.RingRule;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.UUID;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Maps keys to your own objects, such as connection pools, while members are added and removed.
 *
 * <pre>{@code
 * HashRing<DataSource> shards = HashRing.of(Map.of("db-1", first, "db-2", second));
 * DataSource shard = shards.locate(userId);
 * shards.put("db-3", third);
 * }</pre>
 *
 * <p>A member is a {@link Node} and its value. Only the nodes and the rule determine a key's owner, so processes with
 * the same nodes agree, whatever the order of their changes. The ring neither moves your data nor closes its values.
 *
 * <p><b>Two rings make correlated choices for the same key.</b> To choose a database and then a table, give the second
 * ring a {@linkplain dev.clockwise.placement.NativeRule#withSalt salt}.
 *
 * <p>Thread-safe. Each lookup reads one immutable snapshot without locking, and may allocate. Changes are serialized
 * and atomic; a change that throws has no effect. Each change of the nodes builds a new {@link Placement}, so use
 * {@link #replaceAll(Map)} to change many members.
 *
 * <p>A change throws {@link IllegalArgumentException} if the rule cannot place the nodes. The nodes of a
 * {@linkplain PlacementRule#isPlanned planned rule} can change only through {@link #replaceAll(Topology, Function)}.
 *
 * @param <T> the type of the values, which must not be null
 */
public final class HashRing<T> {

    private volatile RingSnapshot<T> snapshot;

    private HashRing(RingSnapshot<T> snapshot) {
        this.snapshot = snapshot;
    }

    /** Creates a {@linkplain Placement#ring(String...) default ring} from values by node id. The map may be empty. */
    public static <T> HashRing<T> of(Map<String, ? extends T> members) {
        return of(RingRule.NATIVE, members);
    }

    /** Like {@link #of(Map)}, but with another rule, such as {@link dev.clockwise.placement.SlotsRule#NATIVE}. */
    public static <T> HashRing<T> of(PlacementRule rule, Map<String, ? extends T> members) {
        List<Node> nodes = members.keySet().stream().map(Node::of).toList();
        requireOrderForJump(rule, nodes);
        return new HashRing<>(
                new RingSnapshot<T>(Placement.of(Topology.of(rule, nodes)), node -> members.get(node.id())));
    }

    /**
     * Creates a ring with the rule, weights and zones of a topology.
     *
     * @param valueOf called once for each node, including drained ones
     * @throws IllegalArgumentException if the rule cannot place the nodes
     */
    public static <T> HashRing<T> of(Topology topology, Function<Node, ? extends T> valueOf) {
        return new HashRing<>(new RingSnapshot<T>(Placement.of(topology), valueOf::apply));
    }

    /**
     * Returns the value of a key's owner.
     *
     * @throws IllegalStateException if the ring has no member with a positive weight
     */
    public T locate(byte[] key) {
        return snapshot.owner(key, key.length);
    }

    /** Like {@link #locate(byte[])}, for the UTF-8 bytes of a string. */
    public T locate(String key) {
        return locate(key.getBytes(UTF_8));
    }

    /** Like {@link #locate(String)}, for the decimal text of a number. A {@code char} counts as a number. */
    public T locate(long key) {
        Utf8 text = Utf8.of(key);
        return snapshot.owner(text.bytes(), text.length());
    }

    /** Like {@link #locate(String)}, for the lowercase text of a UUID. */
    public T locate(UUID key) {
        Utf8 text = Utf8.of(key);
        return snapshot.owner(text.bytes(), text.length());
    }

    /**
     * Returns the values of the first {@code count} nodes in a key's preference list: the owner, followed by other
     * nodes from distinct zones first. The list is shorter if there are fewer members with a positive weight.
     *
     * @throws IllegalArgumentException if {@code count} is less than 1
     * @throws IllegalStateException if the ring has no member with a positive weight
     */
    public List<T> locate(byte[] key, int count) {
        return snapshot.locate(key, count);
    }

    /** Like {@link #locate(byte[], int)}, for a string key. */
    public List<T> locate(String key, int count) {
        return locate(key.getBytes(UTF_8), count);
    }

    /** Like {@link #locate(byte[], int)}, for a numeric key. */
    public List<T> locate(long key, int count) {
        return locate(Utf8.of(key).toArray(), count);
    }

    /** Like {@link #locate(byte[], int)}, for a UUID key. */
    public List<T> locate(UUID key, int count) {
        return locate(Utf8.of(key).toArray(), count);
    }

    /**
     * Returns the first value in a key's preference list that passes the predicate, or empty if there is none, as in an
     * empty ring. The predicate runs on the calling thread, at most once per member.
     */
    public Optional<T> locateFirst(byte[] key, Predicate<? super T> isHealthy) {
        return snapshot.locateFirst(key, isHealthy);
    }

    /** Like {@link #locateFirst(byte[], Predicate)}, for a string key. */
    public Optional<T> locateFirst(String key, Predicate<? super T> isHealthy) {
        return locateFirst(key.getBytes(UTF_8), isHealthy);
    }

    /** Like {@link #locateFirst(byte[], Predicate)}, for a numeric key. */
    public Optional<T> locateFirst(long key, Predicate<? super T> isHealthy) {
        return locateFirst(Utf8.of(key).toArray(), isHealthy);
    }

    /** Like {@link #locateFirst(byte[], Predicate)}, for a UUID key. */
    public Optional<T> locateFirst(UUID key, Predicate<? super T> isHealthy) {
        return locateFirst(Utf8.of(key).toArray(), isHealthy);
    }

    /**
     * Adds a member of weight 1, or replaces only the value of an existing member, which moves no keys.
     *
     * @return the previous value, or null if the member is new
     */
    public synchronized @Nullable T put(String id, T value) {
        return put(existingOrNewNode(id), value);
    }

    /**
     * Adds or replaces a member, with the node's weight and zone.
     *
     * @return the previous value, or null if the member is new
     */
    public synchronized @Nullable T put(Node node, T value) {
        Map<String, T> before = members();
        Topology topology = placement().topology();
        changeNodes(
                before.containsKey(node.id()) ? topology.with(node) : topology.plus(node),
                member -> member.id().equals(node.id()) ? value : before.get(member.id()));
        return before.get(node.id());
    }

    /** Removes a member and returns its value, which other threads may still be using, or null if the id is unknown. */
    public synchronized @Nullable T remove(String id) {
        Map<String, T> before = members();
        if (before.containsKey(id)) {
            changeNodes(placement().topology().minus(id), member -> before.get(member.id()));
        }
        return before.get(id);
    }

    /**
     * Replaces all members at once. Ids that remain keep their weight and zone. All others get weight 1 and no zone,
     * even if they were members earlier.
     */
    public synchronized void replaceAll(Map<String, ? extends T> members) {
        Topology before = placement().topology();
        List<Node> nodes =
                members.keySet().stream().map(this::existingOrNewNode).toList();
        changeNodes(
                before.withRuleAndNodes(before.rule(), nodes).withEpoch(before.nextEpoch()),
                node -> members.get(node.id()));
    }

    /** Replaces the rule and all members at once; see {@link #of(Topology, Function)}. */
    public synchronized void replaceAll(Topology topology, Function<Node, ? extends T> valueOf) {
        snapshot = new RingSnapshot<T>(placement().changedTo(topology), valueOf::apply);
    }

    private Node existingOrNewNode(String id) {
        return placement().topology().node(id).orElseGet(() -> Node.of(id));
    }

    private void changeNodes(Topology after, Function<Node, @Nullable T> valueOf) {
        Placement before = placement();
        if (after.nodes().equals(before.nodes())) {
            snapshot = new RingSnapshot<T>(before, valueOf);
            return;
        }
        // A planner's result depends on the order of changes, so planning here could make processes disagree.
        if (after.rule().isPlanned()) {
            throw new IllegalArgumentException("the nodes of a " + after.rule().type() + " placement must be planned: "
                    + "pass the result of Planner.plan to replaceAll(topology, valueOf); the ring is unchanged");
        }
        requireOrderForJump(after.rule(), after.nodes());
        snapshot = new RingSnapshot<T>(before.changedTo(after), valueOf);
    }

    /** Without an order, jump sorts nodes by id, so adding n10 after n9 would move most keys. */
    private static void requireOrderForJump(PlacementRule rule, List<Node> nodes) {
        for (Node node : nodes) {
            if (rule instanceof JumpRule && node.attribute(Listing.ORDER) == null) {
                throw new IllegalArgumentException("node " + node.quotedId() + " needs an order in a jump placement: "
                        + "number the nodes with Node.withAttribute(\"order\", …), or use another rule");
            }
        }
    }

    /** Returns an immutable snapshot of the values by node id, in id order. */
    public Map<String, T> members() {
        return snapshot.members();
    }

    /** Returns the current placement, for example to preview a change with {@link Movement#of}. */
    public Placement placement() {
        return snapshot.placement();
    }

    @Override
    public String toString() {
        return "HashRing" + placement().nodes();
    }
}
