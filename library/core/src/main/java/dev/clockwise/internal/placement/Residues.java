package dev.clockwise.internal.placement;

import dev.clockwise.Position;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/**
 * A partition whose cells are runs of residues. Cell {@code c} contains the positions whose remainder modulo
 * {@link #modulus()} is from {@code first(c)} to {@code first(c + 1) - 1}. Together the cells cover all residues.
 *
 * <p>Immutable and thread-safe.
 */
public sealed interface Residues extends Partition, NodeOrder permits ResidueRuns, ResidueTable {

    /** Returns the modulus, at least 1. */
    long modulus();

    /** Returns the first residue of a cell, or the modulus if {@code cell} equals {@link #cells()}. */
    long first(int cell);

    @Override
    default int cellAt(Position position) {
        return cellAt(position.remainder(modulus()));
    }

    /** Counts each owner's positions below {@code end}, indexed by {@link #ownerNumber}. O(cells). */
    default List<BigInteger> countsBelow(BigInteger end) {
        BigInteger[] quotientAndRemainder = end.divideAndRemainder(BigInteger.valueOf(modulus()));
        long remainder = quotientAndRemainder[1].longValueExact();
        long[] residues = new long[nodes().size() + 1];
        long[] residuesBelowRemainder = new long[residues.length];
        for (int cell = 0; cell < cells() && end.signum() > 0; cell++) {
            int owner = ownerNumber(cell);
            long width = first(cell + 1) - first(cell);
            residues[owner] += width;
            residuesBelowRemainder[owner] += Math.max(0, Math.min(width, remainder - first(cell)));
        }
        List<BigInteger> counts = new ArrayList<>();
        for (int owner = 0; owner < residues.length; owner++) {
            counts.add(quotientAndRemainder[0]
                    .multiply(BigInteger.valueOf(residues[owner]))
                    .add(BigInteger.valueOf(residuesBelowRemainder[owner])));
        }
        return counts;
    }
}
