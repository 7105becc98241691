package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import java.util.List;

/**
 * The assignment of hash positions to nodes. It is either an explicit {@link Partition} of the space, which allows
 * exact analysis, or an {@link ExpectedOwnership}, which allows only statistical analysis.
 *
 * <p>Lookups, balance and movement all access a placement through this interface. Immutable and thread-safe.
 */
public sealed interface Ownership permits Partition, ExpectedOwnership {

    /** Returns the ownership of a placement's sharded keys. */
    static Ownership of(Placement placement) {
        return InternalPlacement.of(placement).ownership();
    }

    /** Returns the hash space. */
    Space space();

    ActiveNodes activeNodes();

    /** Returns the active nodes, in id order. */
    default List<Node> nodes() {
        return activeNodes().active();
    }

    /** Returns the owner of a position in a space of at most 2^64, or {@link Node#NONE} if no node is active. */
    Node ownerAt(long position);

    /** Like {@link #ownerAt(long)}, but returns the index in {@link #nodes()}, or 0 if that list is empty. */
    int ownerNumberAt(long position);

    /** Returns the owner of a position, or {@link Node#NONE} if no node is active. */
    Node ownerAt(Position position);

    /**
     * Writes the first nodes of the preference list of a position in a space of at most 2^64, as indexes in {@link
     * #nodes()}.
     *
     * @param size at most the number of nodes
     */
    void writeOwnerNumbersAt(long position, int[] result, int size);

    /** Returns the preference list of a position in a space of at most 2^64. */
    default PreferenceList ownersAt(long position, int copies) {
        int[] numbers = new int[activeNodes().listSize(copies)];
        writeOwnerNumbersAt(position, numbers, numbers.length);
        return activeNodes().toPreferenceList(numbers, copies);
    }

    /** Returns the preference list of a position. */
    PreferenceList ownersAt(Position position, int copies);
}
