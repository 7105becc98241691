package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A ring, compiled: the sorted starts of its cells, with their owners.
 *
 * <p>The arc that wraps makes two cells, the last and the first. A walk meets the cells in the order of the ring. After
 * each cell it meets the points that lost the tie there. Up to 2^64 positions, an index finds owners in O(1), with at
 * most 35 bytes a point. A larger space is searched in O(log points). Immutable and thread-safe.
 */
public final class RingArcs implements Arcs, NodeOrder {

    private final Space space;
    private final ActiveNodes members;

    /**
     * The entries: first the cells, then the losers in the order of the walk. A loser has no start. In its place stands
     * the step at which a walk around the whole ring meets it.
     */
    private final Positions starts;

    private final int[] owners;
    private final int cells;
    private final int losers;

    /** Whether the walk goes from the last cell down, not from the first up. */
    private final boolean down;

    private final @Nullable ArcIndex index;

    RingArcs(Space space, ActiveNodes members, Positions starts, int[] owners, int cells, int losers, boolean down) {
        this.space = space;
        this.members = members;
        this.starts = starts;
        this.owners = owners;
        this.cells = cells;
        this.losers = losers;
        this.down = down;
        index = space.isNarrow() ? new ArcIndex(space, cells, starts.leadingWords(), owners, members.count()) : null;
    }

    /** The whole space, owned by the only active node, or by none. */
    static RingArcs whole(Space space, ActiveNodes members) {
        return new RingArcs(space, members, new Positions(space, 1), new int[1], 1, 0, false);
    }

    /** The bytes that the arcs of so many points of so many nodes hold. */
    static Footprint footprint(Space space, long points, long nodes) {
        long words = Footprint.array(points + 1, Long.BYTES);
        long entries = words + Footprint.array(points + 1, Integer.BYTES);
        return new Footprint(points, entries + (space.isNarrow() ? ArcIndex.bytes(points, nodes) : words));
    }

    /** The bytes that a point takes in a large ring, rounded up. */
    static int bytesOfPoint(Space space) {
        return Long.BYTES + Integer.BYTES + (space.isNarrow() ? ArcIndex.BYTES_OF_POINT : Long.BYTES);
    }

    @Override
    public Node ownerAt(long position) {
        return index == null ? owner(cellAt(position)) : members.node(index.ownerAt(position));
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
        int to = cells;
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
    public List<Node> nodes() {
        return members.active();
    }

    @Override
    public int cells() {
        return cells;
    }

    @Override
    public Position start(int cell) {
        return starts.get(cell);
    }

    @Override
    public Node owner(int cell) {
        return members.node(owners[cell]);
    }

    @Override
    public int ownerNumber(int cell) {
        return owners[cell];
    }

    @Override
    public PreferenceList owners(int cell, int copies) {
        return members.list(this, cell, cells + losers + members.count(), copies);
    }

    @Override
    public int owners(int cell, Node[] into) {
        return members.choose(this, cell, cells + losers + members.count(), into);
    }

    /** How many points own nothing, because another point at the same position wins the tie. */
    public int losers() {
        return losers;
    }

    /** The node of a point that lost a tie; these points are numbered from 0, in the order of the ring. */
    public Node loser(int number) {
        return owner(cells + number);
    }

    /** Once around the ring, then every node in the order of ids, because a node may have no point. */
    @Override
    public int numberAt(int cell, int step) {
        return step < cells + losers ? owners[entryAt(cell, step)] : step - cells - losers;
    }

    /** The entry that the walk from a cell meets at a step. */
    int entryAt(int cell, int step) {
        int place = mirroredIfDown(cell);
        int at = place + losersBelow(place + 1, true) + step;
        at -= at < cells + losers ? 0 : cells + losers;
        int before = losersBelow(at, false);
        return before < losers && starts.low(cells + before) == at ? cells + before : mirroredIfDown(at - before);
    }

    private int mirroredIfDown(int cell) {
        return down ? cells - 1 - cell : cell;
    }

    /** How many losers have fewer than {@code bound} entries before them in the walk, or fewer cells. */
    private int losersBelow(int bound, boolean countCellsOnly) {
        int from = 0;
        int to = losers;
        while (from < to) {
            int middle = (from + to) >>> 1;
            if (starts.low(cells + middle) - (countCellsOnly ? middle : 0) < bound) {
                from = middle + 1;
            } else {
                to = middle;
            }
        }
        return from;
    }
}
