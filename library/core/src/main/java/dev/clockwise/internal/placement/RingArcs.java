package dev.clockwise.internal.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Space;
import org.jspecify.annotations.Nullable;

/**
 * A ring compiled for lookup: the sorted start positions of its cells (ranges of positions with one owner), with their
 * owners.
 *
 * <p>The arc that wraps around is split into the last and the first cell. Preference lists are built by walking the
 * cells in ring order. After each cell, the walk visits its <em>losers</em>: points that own nothing because another
 * point has the same position.
 *
 * <p>In a space of at most 2^64, an index finds owners in O(1) and each point uses about 34 bytes. Larger spaces use
 * binary search. Immutable and thread-safe.
 */
public final class RingArcs implements Arcs, NodeOrder {

    private final Space space;
    private final ActiveNodes activeNodes;

    /**
     * The start position of each cell, followed by one entry per loser in walk order. A loser has no start position, so
     * its entry stores the step at which a walk of the whole ring visits it.
     */
    private final Positions starts;

    private final int[] owners;
    private final int cellCount;
    private final int loserCount;

    /** Whether the walk goes from higher to lower positions. */
    private final boolean descending;

    private final @Nullable ArcIndex index;

    RingArcs(
            Space space,
            ActiveNodes activeNodes,
            Positions starts,
            int[] owners,
            int cellCount,
            int loserCount,
            boolean descending) {
        this(space, activeNodes, starts, owners, cellCount, loserCount, descending, null);
    }

    private RingArcs(
            Space space,
            ActiveNodes activeNodes,
            Positions starts,
            int[] owners,
            int cellCount,
            int loserCount,
            boolean descending,
            @Nullable ArcIndex updatedIndex) {
        this.space = space;
        this.activeNodes = activeNodes;
        this.starts = starts;
        this.owners = owners;
        this.cellCount = cellCount;
        this.loserCount = loserCount;
        this.descending = descending;
        index = updatedIndex == null && space.isNarrow()
                ? new ArcIndex(space, cellCount, starts.leadingWords(), owners, activeNodes.count())
                : updatedIndex;
    }

    /** Returns the ring that follows this one, without losers. Updates the index if it can, instead of rebuilding it. */
    RingArcs changedTo(ActiveNodes nodes, Positions newStarts, int[] newOwners, RingDelta delta) {
        ArcIndex updatedIndex =
                index == null ? null : index.tryUpdate(newStarts.leadingWords(), newOwners, nodes.count(), delta);
        return new RingArcs(space, nodes, newStarts, newOwners, newOwners.length, 0, false, updatedIndex);
    }

    /** Creates the ring for a topology with at most one active node. */
    public static RingArcs singleOwner(Space space, ActiveNodes activeNodes) {
        return new RingArcs(space, activeNodes, new Positions(space, 1), new int[1], 1, 0, false);
    }

    public static Footprint footprint(Space space, long points, long nodes) {
        long positionBytes = Footprint.array(points + 1, Long.BYTES);
        long entryBytes = positionBytes + Footprint.array(points + 1, Integer.BYTES);
        return new Footprint(points, entryBytes + (space.isNarrow() ? ArcIndex.bytes(points, nodes) : positionBytes));
    }

    /** Returns the memory used per point in a large ring, rounded up. */
    public static int bytesPerPoint(Space space) {
        return Long.BYTES + Integer.BYTES + (space.isNarrow() ? ArcIndex.BYTES_PER_POINT : Long.BYTES);
    }

    @Override
    public Node ownerAt(long position) {
        return activeNodes.node(ownerNumberAt(position));
    }

    @Override
    public int ownerNumberAt(long position) {
        return index == null ? owners[cellAt(position)] : index.ownerAt(position);
    }

    @Override
    public int cellAt(long position) {
        return index == null ? cellAt(Position.of(position)) : index.cellAt(position);
    }

    @Override
    public int cellAt(Position position) {
        if (index != null) {
            return index.cellAt(position.low());
        }
        int from = 0;
        int to = cellCount;
        while (to - from > 1) {
            int middle = (from + to) >>> 1;
            if (start(middle).compareTo(position) <= 0) {
                from = middle;
            } else {
                to = middle;
            }
        }
        return from;
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public ActiveNodes activeNodes() {
        return activeNodes;
    }

    @Override
    public int cells() {
        return cellCount;
    }

    @Override
    public Position start(int cell) {
        return starts.get(cell);
    }

    @Override
    public Node owner(int cell) {
        return activeNodes.node(owners[cell]);
    }

    @Override
    public int ownerNumber(int cell) {
        return owners[cell];
    }

    @Override
    public void writeOwnerNumbers(int cell, int[] result, int size) {
        activeNodes.writePreferenceList(this, cell, cellCount + loserCount + activeNodes.count(), result, size);
    }

    /** Returns whether every point divides a cell in two, which a tie or a point at an end of the space may prevent. */
    boolean hasCellForEachPoint() {
        return activeNodes.count() > 1 && cellCount == owners.length;
    }

    /** Returns the backing array of the cells' starts, in a space of at most 2^64. It must not be modified. */
    long[] startsAsLongs() {
        return starts.leadingWords();
    }

    /** Returns the number of points that own nothing because they lost a tie for their position. */
    public int losers() {
        return loserCount;
    }

    /** Returns the node of a point that lost a tie. Such points are numbered from 0 in ring order. */
    public Node loser(int number) {
        return owner(cellCount + number);
    }

    /**
     * Returns the node index at a step. The steps cover the whole ring once and then every node in id order, so that
     * nodes without points are also reached.
     */
    @Override
    public int numberAt(int cell, int step) {
        return step < cellCount + loserCount ? owners[entryAt(cell, step)] : step - cellCount - loserCount;
    }

    /** Returns the entry visited at a step of the walk that starts at {@code cell}. */
    int entryAt(int cell, int step) {
        if (loserCount == 0 && !descending) {
            return cell + step < cellCount ? cell + step : cell + step - cellCount;
        }
        int walkCell = mirrorIfDescending(cell);
        int walkIndex = walkCell + countLosersBefore(walkCell + 1, true) + step;
        walkIndex -= walkIndex < cellCount + loserCount ? 0 : cellCount + loserCount;
        int losersBefore = countLosersBefore(walkIndex, false);
        return losersBefore < loserCount && starts.low(cellCount + losersBefore) == walkIndex
                ? cellCount + losersBefore
                : mirrorIfDescending(walkIndex - losersBefore);
    }

    private int mirrorIfDescending(int cell) {
        return descending ? cellCount - 1 - cell : cell;
    }

    /**
     * Counts the losers whose index in the walk is below {@code bound}. If {@code countCellsOnly} is set, that index
     * counts only the preceding cells, not the preceding losers.
     */
    private int countLosersBefore(int bound, boolean countCellsOnly) {
        int from = 0;
        int to = loserCount;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (starts.low(cellCount + middle) - (countCellsOnly ? middle : 0) < bound) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }
}
