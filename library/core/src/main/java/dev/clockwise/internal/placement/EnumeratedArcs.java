package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.hash.PositionHash;
import java.math.BigInteger;

/**
 * Presents an {@link ExpectedOwnership} with at most 2^20 reachable positions as one arc per position, so that shares
 * and movement are exact. With so few positions, they can be far from their expected values.
 *
 * <p>Nothing is stored: each query runs the underlying lookup. If the key hash has fewer values than the space has
 * positions, the last cell also spans the positions that no key reaches; {@link #ownerAt} still returns their own
 * owners. Immutable and thread-safe.
 */
public final class EnumeratedArcs implements Arcs {

    private static final BigInteger MAX_POSITIONS = BigInteger.ONE.shiftLeft(20);

    /** A lookup may visit every node, so this limits a pass over all positions to about a second. */
    private static final long MAX_POSITIONS_TIMES_NODES = 1L << 27;

    private final ExpectedOwnership source;
    private final int cells;

    private EnumeratedArcs(ExpectedOwnership source, int cells) {
        this.source = source;
        this.cells = cells;
    }

    /** Returns the ownership as arcs if it is computed per position and keys reach few positions, and else as is. */
    static Ownership ifSmall(Ownership ownership, PositionHash keyHash) {
        BigInteger reachable = KeyMeasure.reachablePositions(keyHash);
        return ownership instanceof ExpectedOwnership computed
                        && reachable.compareTo(MAX_POSITIONS) <= 0
                        && reachable.longValueExact() * computed.nodes().size() <= MAX_POSITIONS_TIMES_NODES
                ? new EnumeratedArcs(computed, reachable.intValueExact())
                : ownership;
    }

    /** Returns the ownership that these arcs enumerate, or the argument itself if it is another kind. */
    public static Ownership unwrap(Ownership ownership) {
        return ownership instanceof EnumeratedArcs arcs ? arcs.source : ownership;
    }

    @Override
    public Space space() {
        return source.space();
    }

    @Override
    public ActiveNodes activeNodes() {
        return source.activeNodes();
    }

    @Override
    public int cells() {
        return cells;
    }

    @Override
    public Position start(int cell) {
        return Position.of(cell);
    }

    @Override
    public int cellAt(long position) {
        return Long.compareUnsigned(position, cells) < 0 ? (int) position : cells - 1;
    }

    @Override
    public int cellAt(Position position) {
        return cellAt(position.low());
    }

    @Override
    public Node owner(int cell) {
        return source.ownerAt(cell);
    }

    @Override
    public int ownerNumber(int cell) {
        return source.ownerNumberAt(cell);
    }

    @Override
    public void writeOwnerNumbers(int cell, int[] result, int size) {
        source.writeOwnerNumbersAt(cell, result, size);
    }

    @Override
    public Node ownerAt(long position) {
        return source.ownerAt(position);
    }

    @Override
    public Node ownerAt(Position position) {
        return source.ownerAt(position);
    }

    @Override
    public int ownerNumberAt(long position) {
        return source.ownerNumberAt(position);
    }

    @Override
    public void writeOwnerNumbersAt(long position, int[] result, int size) {
        source.writeOwnerNumbersAt(position, result, size);
    }

    @Override
    public PreferenceList ownersAt(Position position, int copies) {
        return source.ownersAt(position, copies);
    }
}
