package dev.clockwise.placement;

import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import java.util.Arrays;
import java.util.List;

/**
 * The partition used by modulo placement: each active node, in id order, owns one contiguous run of residues, which is
 * its cell.
 *
 * <p>A preference list continues with the following nodes in id order. Lookups are O(log nodes), and each node uses 8
 * bytes. Immutable and thread-safe.
 */
final class ResidueRuns implements Residues {

    private final Space space;
    private final ActiveNodes members;
    /** The first residue of each cell, followed by the modulus. */
    private final long[] firstResidues;

    private final long modulus;

    ResidueRuns(Space space, ActiveNodes members, long[] firstResidues) {
        this.space = space;
        this.members = members;
        this.firstResidues = firstResidues;
        this.modulus = members.count() == 0 ? 1 : firstResidues[firstResidues.length - 1];
    }

    /** Creates the partition for a topology with at most one active node. */
    static ResidueRuns singleOwner(Space space, ActiveNodes members) {
        return new ResidueRuns(space, members, members.count() == 0 ? new long[1] : new long[] {0, 1});
    }

    @Override
    public long modulus() {
        return modulus;
    }

    @Override
    public long first(int cell) {
        return members.count() == 0 ? cell : firstResidues[cell];
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public int cells() {
        return Math.max(1, members.count());
    }

    @Override
    public int cellAt(long position) {
        long residue = Long.remainderUnsigned(position, modulus);
        if (modulus == members.count()) {
            return (int) residue;
        }
        int found = Arrays.binarySearch(firstResidues, residue);
        return found >= 0 ? Math.min(found, cells() - 1) : -found - 2;
    }

    @Override
    public Node owner(int cell) {
        return members.node(cell);
    }

    @Override
    public int ownerNumber(int cell) {
        return cell;
    }

    @Override
    public PreferenceList owners(int cell, int copies) {
        return members.preferenceList(this, cell, members.count(), copies);
    }

    @Override
    public int owners(int cell, Node[] result) {
        return members.choose(this, cell, members.count(), result);
    }

    @Override
    public int numberAt(int cell, int step) {
        int index = cell + step;
        return index < members.count() ? index : index - members.count();
    }

    @Override
    public List<Node> nodes() {
        return members.active();
    }
}
