package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import org.jspecify.annotations.Nullable;

/**
 * An exact division of a hash space into numbered <em>cells</em>, each with one owner and one preference list.
 *
 * <p>A cell is either a contiguous range of positions ({@link Arcs}) or a set of residue classes modulo some number
 * ({@link Residues}). Immutable and thread-safe.
 */
public sealed interface Partition extends Ownership permits Arcs, Residues {

    /** Returns the number of cells, at least 1. Cells are numbered from 0. */
    int cells();

    /** Returns the cell that contains an unsigned 64-bit position. */
    int cellAt(long position);

    /** Returns the cell that contains a position. */
    int cellAt(Position position);

    /** Returns the owner of a cell, or {@link Node#NONE} if no node is active. */
    Node owner(int cell);

    /** Returns the index of a cell's owner in {@link #nodes()}, or the size of that list if no node is active. */
    int ownerNumber(int cell);

    @Override
    default int ownerNumberAt(long position) {
        return ownerNumber(cellAt(position));
    }

    /**
     * Writes the first nodes of a cell's preference list, as indexes in {@link #nodes()}.
     *
     * @param size at most the number of nodes
     */
    void writeOwnerNumbers(int cell, int[] result, int size);

    /**
     * Announces that the lists of all cells are about to be read, which some partitions compute faster together.
     *
     * @param previous a similar partition whose lists are reused if they have been prepared, or null
     */
    default void prepareLists(int copies, @Nullable Partition previous) {}

    /** Returns the preference list of a cell. */
    default PreferenceList owners(int cell, int copies) {
        int[] numbers = new int[activeNodes().listSize(copies)];
        writeOwnerNumbers(cell, numbers, numbers.length);
        return activeNodes().toPreferenceList(numbers, copies);
    }

    /** Writes up to {@code result.length} nodes of a cell's preference list and returns the number written. */
    default int owners(int cell, Node[] result) {
        int size = activeNodes().listSize(result.length);
        int[] numbers = SeenNodes.listBuffer(size);
        writeOwnerNumbers(cell, numbers, size);
        return activeNodes().writeNodes(numbers, result, size);
    }

    @Override
    default Node ownerAt(long position) {
        return owner(cellAt(position));
    }

    @Override
    default Node ownerAt(Position position) {
        return owner(cellAt(position));
    }

    @Override
    default void writeOwnerNumbersAt(long position, int[] result, int size) {
        writeOwnerNumbers(cellAt(position), result, size);
    }

    @Override
    default PreferenceList ownersAt(Position position, int copies) {
        return owners(cellAt(position), copies);
    }
}
