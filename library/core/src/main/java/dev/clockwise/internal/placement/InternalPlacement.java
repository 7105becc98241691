package dev.clockwise.internal.placement;

import dev.clockwise.Explanation;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.ShardPrefix;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.internal.hash.DirectBytes;
import dev.clockwise.internal.hash.HashedPart;
import dev.clockwise.internal.hash.Utf8;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;

/**
 * The base of every {@link Placement}. It derives the advanced overloads from the lookups of a byte range, and adds what only
 * the router and the analyses need.
 */
public interface InternalPlacement extends Placement, Placement.Advanced {

    /** Returns the same object, as this type. */
    static InternalPlacement of(Placement placement) {
        return (InternalPlacement) placement;
    }

    /** Like {@link Placement#of}, but ignores unused node settings, so that other rules can be tried on the same nodes. */
    static Placement build(Topology topology) {
        return PartialPlacement.build(topology, topology.rule()::place);
    }

    /** Like {@link Placement#of}, but faster if the caller then reads all preference lists of {@code copies} nodes. */
    static Placement forAllLists(Topology topology, int copies) {
        NodeSettings.requireUsed(topology);
        return copies > 1 ? PartialPlacement.build(topology, topology.rule()::placeForAllLists) : build(topology);
    }

    /** Like {@link #build}, but reuses parts of this placement if the rule can. */
    default Placement derive(Topology topology) {
        return PartialPlacement.build(topology, next -> next.rule().patch(fullySharded(), next));
    }

    /** Returns the assignment of positions to nodes, from which balance and movement are computed. */
    Ownership ownership();

    /** Returns the index of a key's owner in the nodes of the {@link #ownership}, or 0 if there are none. */
    default int ownerNumber(byte[] bytes, int offset, int length) {
        return ownership().activeNodes().indexOf(owner(bytes, offset, length));
    }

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

    @Override
    default Advanced advanced() {
        return this;
    }

    @Override
    default boolean hasPositions() {
        return true;
    }

    @Override
    default Node owner(ByteBuffer key) {
        if (key.hasArray()) {
            return owner(key.array(), key.arrayOffset() + key.position(), key.remaining());
        }
        return owner(DirectBytes.of(key), 0, key.remaining());
    }

    @Override
    default int owners(byte[] bytes, int offset, int length, Node[] result) {
        return owners(bytes, offset, length, result.length).copyInto(result);
    }

    @Override
    default int owners(byte[] key, Node[] result) {
        return owners(key, 0, key.length, result);
    }

    @Override
    default int owners(String key, Node[] result) {
        Utf8 bytes = Utf8.of(key);
        return owners(bytes.bytes(), 0, bytes.length(), result);
    }

    @Override
    default int ownersAt(long position, Node[] result) {
        return ownersAt(Position.of(position), result.length).copyInto(result);
    }

    @Override
    default Explanation explain(String key, int copies) {
        return explain(Utf8.of(key).toArray(), copies);
    }
}
