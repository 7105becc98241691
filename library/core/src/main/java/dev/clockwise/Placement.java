package dev.clockwise;

import dev.clockwise.hash.DirectBytes;
import dev.clockwise.hash.HashedPart;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.hash.Utf8;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.Ownership;
import dev.clockwise.placement.PartialPlacement;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.UUID;
import java.util.stream.Stream;

/**
 * Maps keys to nodes for one topology. Each key has an owner and a <em>preference list</em>: the owner followed by the
 * nodes that should store its replicas. To map keys to your own objects while nodes change, use {@link HashRing}.
 *
 * <p>Most callers need only {@link #owner(String)} and {@link #owners(String, int)}, or their overloads for other key
 * types. Methods whose names end in {@code At} take a hash position, <b>not a key</b>.
 *
 * <p>Any byte sequence is a valid key, and key lookups never throw. If no node has a positive weight, the result is
 * {@link Node#NONE} or an empty list. String keys are hashed as UTF-8. Placements are immutable and thread-safe without
 * locking. {@code owner} does not allocate unless the {@linkplain PositionHash key hash} does.
 *
 * <p>Adding a node moves keys only to that node, and removing a node moves only its keys. The exceptions are
 * {@code maglev} and capacity-limited slots, which also move a few keys between other nodes, and {@code modulo}, which
 * moves most keys. {@link Movement#needless} reports how many.
 *
 * <pre>{@code
 * Placement ring = Placement.ring("cache-1", "cache-2", "cache-3");
 * Node owner = ring.owner("user:42");
 * List<Node> copies = ring.owners("user:42", 3);
 * }</pre>
 */
public interface Placement {

    /**
     * Builds the placement for a topology, using the topology's rule.
     *
     * @throws IllegalArgumentException if the rule cannot place the nodes or a size limit would be exceeded
     */
    static Placement of(Topology topology) {
        return PartialPlacement.build(topology, topology.rule()::place);
    }

    /**
     * Builds the default ring (version 1) with nodes of weight 1, using 160 points per node and XXH3-64. Lookups are
     * O(1), and each point uses about 34 bytes. See Karger et al., STOC 1997, DOI 10.1145/258533.258660.
     */
    static Placement ring(String... ids) {
        return ring(Arrays.stream(ids).map(Node::of).toArray(Node[]::new));
    }

    /** Builds the default ring for the given node ids; see {@link #ring(String...)}. */
    static Placement ring(Collection<String> ids) {
        return ring(ids.toArray(String[]::new));
    }

    /** Builds the default ring for the given nodes; see {@link #ring(String...)}. */
    static Placement ring(Node... nodes) {
        return of(Topology.of(nodes));
    }

    /** Builds the default ring for a collection of nodes and any further nodes; see {@link #ring(String...)}. */
    static Placement ring(Collection<Node> nodes, Node... more) {
        // Without the variable arity, this overload would clash with the one for ids.
        return ring(Stream.concat(nodes.stream(), Arrays.stream(more)).toArray(Node[]::new));
    }

    /**
     * Builds a placement that takes the hash modulo the node count. It is a baseline for comparison: nearly all keys
     * move when the count changes.
     */
    static Placement modulo(String... ids) {
        return of(
                Topology.of(ModuloRule.NATIVE, Arrays.stream(ids).map(Node::of).toList()));
    }

    /** Returns the topology that this placement was built from. */
    Topology topology();

    /** Returns all nodes, including drained ones, sorted by id. */
    default List<Node> nodes() {
        return topology().nodes();
    }

    /**
     * Returns the hash that maps keys to positions. Exact comparison of two placements requires equal key hashes. If
     * this placement does not {@linkplain #hasPositions() use positions}, this is the hash that scores each combination
     * of key and node name.
     */
    PositionHash keyHash();

    /** Returns the assignment of positions to nodes, from which balance and movement are computed. */
    Ownership ownership();

    /** Returns the memory footprint, as computed before this placement was built. */
    Footprint footprint();

    /** Returns whether the rule places a key. If not, the key belongs to the {@linkplain Sharding unsharded node}. */
    default boolean isSharded(byte[] bytes, int offset, int length) {
        return true;
    }

    /** Like {@link #mayShard(byte[])}, for the UTF-8 bytes of a text. */
    default boolean mayShard(String prefix) {
        return mayShard(prefix.getBytes(StandardCharsets.UTF_8));
    }

    /**
     * Returns whether some key that starts with {@code prefix} is {@linkplain #isSharded sharded}. If keys {@linkplain
     * Sharding#withFollowTags follow their tags}, only a hash tag that opens within the prefix is considered.
     */
    default boolean mayShard(byte[] prefix) {
        return true;
    }

    /**
     * Returns the shard prefixes that each suffice to shard a key, by its start or by the hash tag that it follows. The
     * list is empty for an unsharded key, and for a topology without {@link Sharding}.
     */
    default List<ShardPrefix> shardPrefixesOf(byte[] key) {
        return List.of();
    }

    /**
     * Returns the shard prefixes that can shard a key that starts with {@code prefix}. As in {@link #mayShard(byte[])},
     * only a hash tag that opens within {@code prefix} is considered. The list is empty for a topology without {@link
     * Sharding}.
     */
    default List<ShardPrefix> shardPrefixesUnder(byte[] prefix) {
        return List.of();
    }

    /**
     * Returns the placement of this topology without its {@link Sharding}. Positions, and the shares of {@link Balance}
     * and {@link Movement} unless they are counted, describe only the sharded keys, and so are the same for both.
     */
    default Placement fullySharded() {
        return this;
    }

    /** Returns the preference list of the {@linkplain Sharding unsharded keys}, or an empty list if all are sharded. */
    default PreferenceList unshardedOwners(int copies) {
        return PreferenceList.of(new Node[0], copies);
    }

    /**
     * Returns the bytes that determine a key's owner: its tag prefix, its hash tag or the whole key, or none if it is
     * {@linkplain Sharding unsharded}. Keys with the same affinity stay together through any change of nodes.
     */
    default byte[] affinity(byte[] key) {
        if (!isSharded(key, 0, key.length)) {
            return new byte[0];
        }
        HashedPart part = hasPositions() ? keyHash().hashedPart(key, 0, key.length) : new HashedPart(0, key.length);
        return Arrays.copyOfRange(key, part.offset(), part.offset() + part.length());
    }

    /** Returns the owner of the key in the given byte range. */
    Node owner(byte[] bytes, int offset, int length);

    /** Returns the owner of a key. */
    default Node owner(byte[] key) {
        return owner(key, 0, key.length);
    }

    /** Returns the owner of a string key. */
    default Node owner(String key) {
        Utf8 bytes = Utf8.of(key);
        return owner(bytes.bytes(), 0, bytes.length());
    }

    /** Returns the owner of a numeric key, which is hashed as its decimal text: 42 has the owner of {@code "42"}. */
    default Node owner(long key) {
        Utf8 bytes = Utf8.of(key);
        return owner(bytes.bytes(), 0, bytes.length());
    }

    /** Returns the owner of a UUID key, which is hashed as the lowercase text of {@link UUID#toString()}. */
    default Node owner(UUID key) {
        Utf8 bytes = Utf8.of(key);
        return owner(bytes.bytes(), 0, bytes.length());
    }

    /**
     * Returns the owner of the key between the buffer's position and limit, without changing either. A buffer with no
     * accessible array, such as a direct buffer, is copied to a thread-local array, so keys of up to 64 KiB need no
     * allocation.
     */
    default Node owner(ByteBuffer key) {
        if (key.hasArray()) {
            return owner(key.array(), key.arrayOffset() + key.position(), key.remaining());
        }
        return owner(DirectBytes.of(key), 0, key.remaining());
    }

    /**
     * Returns whether a sharded key's hash position alone determines its owner. This is false only for placements that
     * {@linkplain dev.clockwise.placement.KeyedRule hash the key once per node}, whose position-based methods throw.
     */
    default boolean hasPositions() {
        return true;
    }

    /**
     * Returns the owner of a position, <b>without hashing it</b>. For a numeric key, call {@link #owner(long)}.
     *
     * <p>Positions must be spread evenly over the whole {@linkplain PositionHash#space() space}, which has 64 bits by
     * default. Ids, {@code hashCode()} values and 32-bit hashes cover only a tiny part of it, so they all go to one or
     * two nodes. To agree with {@code owner}, compute the position with {@link #keyHash()}.
     *
     * @param position an unsigned integer, taken modulo the size of the space
     * @throws UnsupportedOperationException if {@link #hasPositions()} is false
     */
    Node ownerAt(long position);

    /**
     * Returns the owner of a position of up to 128 bits, taken modulo the size of the space.
     *
     * @throws UnsupportedOperationException if {@link #hasPositions()} is false
     */
    Node ownerAt(Position position);

    /**
     * Returns the preference list of the key in the given byte range: min({@code copies}, active nodes) distinct nodes,
     * owner first, spread across zones. Removing a node from the topology replaces at most that node in the list,
     * except with {@code maglev}, {@code modulo} and capacity-limited slots.
     *
     * @throws IllegalArgumentException if {@code copies} is negative
     */
    PreferenceList owners(byte[] bytes, int offset, int length, int copies);

    /** Returns the preference list of a key, using the topology's {@linkplain Topology#replicas replication factor}. */
    default PreferenceList owners(byte[] key) {
        return owners(key, topology().replicas());
    }

    /** Returns the preference list of a string key; see {@link #owners(byte[])}. */
    default PreferenceList owners(String key) {
        return owners(key, topology().replicas());
    }

    /** Returns the preference list of a key; see {@link #owners(byte[], int, int, int)}. */
    default PreferenceList owners(byte[] key, int copies) {
        return owners(key, 0, key.length, copies);
    }

    /** Returns the preference list of a string key; see {@link #owners(byte[], int, int, int)}. */
    default PreferenceList owners(String key, int copies) {
        Utf8 bytes = Utf8.of(key);
        return owners(bytes.bytes(), 0, bytes.length(), copies);
    }

    /** Returns the preference list of a {@linkplain #owner(long) numeric key}; see {@link #owners(String, int)}. */
    default PreferenceList owners(long key, int copies) {
        return owners(Utf8.of(key).toArray(), copies);
    }

    /** Returns the preference list of a {@linkplain #owner(UUID) UUID key}; see {@link #owners(String, int)}. */
    default PreferenceList owners(UUID key, int copies) {
        return owners(Utf8.of(key).toArray(), copies);
    }

    /**
     * Writes up to {@code result.length} nodes of a key's preference list into the array and returns the number
     * written. The remaining elements are unchanged.
     *
     * <p>For rings, maglev, modulo and {@linkplain #withLists precomputed lists}, this method allocates only if
     * {@code owner} does. The same is true for slots and slot tables if the array is no longer than the topology's
     * {@linkplain Topology#replicas replication factor}.
     */
    default int owners(byte[] bytes, int offset, int length, Node[] result) {
        return owners(bytes, offset, length, result.length).copyInto(result);
    }

    /** Writes the preference list of a key; see {@link #owners(byte[], int, int, Node[])}. */
    default int owners(byte[] key, Node[] result) {
        return owners(key, 0, key.length, result);
    }

    /** Writes the preference list of a string key; see {@link #owners(byte[], int, int, Node[])}. */
    default int owners(String key, Node[] result) {
        Utf8 bytes = Utf8.of(key);
        return owners(bytes.bytes(), 0, bytes.length(), result);
    }

    /**
     * Writes the preference list of a {@linkplain #ownerAt(long) position}, taken modulo the size of the space; see
     * {@link #owners(byte[], int, int, Node[])}.
     *
     * @throws UnsupportedOperationException if {@link #hasPositions()} is false
     */
    default int ownersAt(long position, Node[] result) {
        return ownersAt(Position.of(position), result.length).copyInto(result);
    }

    /**
     * Returns an equivalent placement with a preference list of {@code copies} nodes precomputed for each cell (arc,
     * slot or table entry). Lists up to that length become table lookups; longer lists are still computed on demand.
     * {@linkplain dev.clockwise.placement.Slots Slots} cache short lists lazily even without this call.
     *
     * <p>The lists take 2 bytes per copy and cell, or 4 with more than 65,535 nodes, and are included in
     * {@link #footprint()}. Placements derived with {@link #changedTo} also precompute their lists.
     *
     * @throws UnsupportedOperationException if the placement stores no cells but computes each owner, as rendezvous and
     *     jump do
     * @throws IllegalArgumentException if {@code copies} is less than 1
     */
    default Placement withLists(int copies) {
        throw new UnsupportedOperationException(topology().rule().type()
                + " has no arcs or slots, so its preference lists cannot be precomputed: call owners for each key");
    }

    /**
     * Returns the preference list of a position, taken modulo the size of the space; see
     * {@link #owners(byte[], int, int, int)}.
     *
     * @throws UnsupportedOperationException if {@link #hasPositions()} is false
     */
    PreferenceList ownersAt(Position position, int copies);

    /**
     * Traces how a key maps to its preference list. For a ring, this regenerates the points and takes O(points log
     * points) time.
     */
    Explanation explain(byte[] key, int copies);

    /** Traces how a string key maps to its preference list; see {@link #explain(byte[], int)}. */
    default Explanation explain(String key, int copies) {
        return explain(Utf8.of(key).toArray(), copies);
    }

    /**
     * Like {@link #explain(byte[], int)}, but starts from a position instead of a key.
     *
     * @throws UnsupportedOperationException if {@link #hasPositions()} is false
     */
    Explanation explainAt(Position position, int copies);

    /** Returns a placement with the node added; see {@link Topology#plus(Node)}. */
    default Placement plus(Node node) {
        return changedTo(topology().plus(node));
    }

    /** Returns a placement with a node of weight 1 added; see {@link Topology#plus(Node)}. */
    default Placement plus(String id) {
        return plus(Node.of(id));
    }

    /** Returns a placement with the node removed; see {@link Topology#minus}. */
    default Placement minus(String id) {
        return changedTo(topology().minus(id));
    }

    /** Returns a placement with the node of the same id replaced; see {@link Topology#with}. */
    default Placement with(Node node) {
        return changedTo(topology().with(node));
    }

    /**
     * Returns the placement for another topology. Faster than {@link #of} if the rule can reuse parts of this
     * placement.
     */
    default Placement changedTo(Topology topology) {
        return PartialPlacement.build(topology, next -> next.rule().patch(this, next));
    }
}
