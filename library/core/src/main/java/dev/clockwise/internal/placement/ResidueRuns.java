package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Space;
import java.util.Arrays;

/**
 * The partition used by modulo placement. Each active node, in id order, owns one <em>cell</em>: a contiguous range of
 * residues (remainders of the hash position).
 *
 * <p>A preference list continues with the following nodes in id order. Lookups are O(log nodes), and each node uses 8
 * bytes. Immutable and thread-safe.
 */
public final class ResidueRuns implements Residues {

    private final Space space;
    private final ActiveNodes activeNodes;
    /** The first residue of each cell, followed by the modulus. */
    private final long[] firstResidues;

    private final long modulus;

    public ResidueRuns(Space space, ActiveNodes activeNodes, long[] firstResidues) {
        this.space = space;
        this.activeNodes = activeNodes;
        this.firstResidues = firstResidues;
        this.modulus = activeNodes.count() == 0 ? 1 : firstResidues[firstResidues.length - 1];
    }

    /** Creates the partition for a topology with at most one active node. */
    public static ResidueRuns singleOwner(Space space, ActiveNodes activeNodes) {
        return new ResidueRuns(space, activeNodes, activeNodes.count() == 0 ? new long[1] : new long[] {0, 1});
    }

    @Override
    public long modulus() {
        return modulus;
    }

    @Override
    public long first(int cell) {
        return activeNodes.count() == 0 ? cell : firstResidues[cell];
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public int cells() {
        return Math.max(1, activeNodes.count());
    }

    @Override
    public int cellAt(long position) {
        long residue = Long.remainderUnsigned(position, modulus);
        if (modulus == activeNodes.count()) {
            return (int) residue;
        }
        int found = Arrays.binarySearch(firstResidues, residue);
        return found >= 0 ? Math.min(found, cells() - 1) : -found - 2;
    }

    @Override
    public Node owner(int cell) {
        return activeNodes.node(cell);
    }

    @Override
    public int ownerNumber(int cell) {
        return cell;
    }

    @Override
    public void writeOwnerNumbers(int cell, int[] result, int size) {
        activeNodes.writePreferenceList(this, cell, activeNodes.count(), result, size);
    }

    @Override
    public int numberAt(int cell, int step) {
        int index = cell + step;
        return index < activeNodes.count() ? index : index - activeNodes.count();
    }

    @Override
    public ActiveNodes activeNodes() {
        return activeNodes;
    }
}
