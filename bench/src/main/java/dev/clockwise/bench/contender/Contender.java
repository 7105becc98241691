package dev.clockwise.bench.contender;

import java.util.OptionalDouble;
import java.util.UUID;
import org.openjdk.jol.info.GraphStats;

/**
 * A common interface for the benchmarked consistent hashing implementations. All nodes have equal weight and are
 * numbered from 0. Lookups return the implementation's own node object, which stays the same instance when other nodes
 * are added or removed.
 *
 * <p>Not thread-safe.
 */
public interface Contender {

    /** Returns the owner of a string key. */
    Object owner(String key);

    /** Returns the owner of a numeric key. */
    default Object owner(long key) {
        return owner(Long.toString(key));
    }

    /** Returns the owner of a UUID key. */
    default Object owner(UUID key) {
        return owner(key.toString());
    }

    /** Returns the owner of a binary key. */
    default Object owner(byte[] key) {
        throw new UnsupportedOperationException("lookup by bytes is not supported");
    }

    /** Returns the owner for a precomputed hash. Implementations with 32-bit hashes use the upper half. */
    default Object ownerOfHash(long hash) {
        throw new UnsupportedOperationException("lookup by hash is not supported");
    }

    /** Builds a new instance from the original nodes. */
    Contender rebuild();

    /** Adds a node to the original nodes. Returns either a new instance or this one, modified in place. */
    Contender addNode();

    /**
     * Like {@link #addNode}, but removes the middle node. Implementations that cannot remove an arbitrary node remove
     * the last one.
     */
    Contender removeNode();

    /** Reverts the last change if it was made in place. */
    default void undo() {}

    /** Returns the lookup data structure, for measuring memory use. */
    Object structure();

    /** Returns the node objects, which are excluded from the memory measurement. */
    default Object[] nodes() {
        return new Object[0];
    }

    /** Returns the size of the lookup structure in bytes, excluding the node objects. */
    default long memoryBytes() {
        Object[] nodes = nodes();
        return GraphStats.parseInstance(structure(), nodes).totalSize()
                - GraphStats.parseInstance((Object) nodes).totalSize();
    }

    /** Returns the number of points or slots, or 0 if not applicable. */
    default long pointCount() {
        return 0;
    }

    /** Returns the largest share divided by the mean share, if it can be computed exactly. */
    default OptionalDouble exactMaxOverMean() {
        return OptionalDouble.empty();
    }
}
