package dev.clockwise.internal.movement;

import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.Partition;
import java.util.AbstractList;
import java.util.HashMap;
import java.util.Map;
import java.util.RandomAccess;
import java.util.stream.IntStream;

/**
 * The arcs of a movement. Adjacent arcs with the same owners are merged, and an arc that wraps around comes last. The
 * list stores 8 bytes per arc, and creates {@link Arc} objects on demand. Immutable once built, and thread-safe.
 */
final class ArcList extends AbstractList<Arc> implements RandomAccess {

    private final Arcs before;
    private final Arcs after;
    /** The index of each old node in the new placement, or -1. */
    private final int[] newIndexes;

    /** The start of each run. A run is like an arc but never wraps around, so a wrapping arc is stored as two runs. */
    private final Intersections runs;

    private int lastOwnerBefore = -1;
    private int lastOwnerAfter = -1;
    private int movedRunCount;

    private ArcList(Arcs before, Arcs after) {
        this.before = before;
        this.after = after;
        this.newIndexes = newIndexes(before, after);
        this.runs = new Intersections(before, after);
    }

    /** Computes the arcs of the movement from {@code before} to {@code after} in linear time. */
    static ArcList of(Arcs before, Arcs after) {
        ArcList list = new ArcList(before, after);
        ArcSweep.forEach(before, after, list::append);
        return list;
    }

    int movedCount() {
        return movedRunCount - (wraps() && isMoved(0) ? 1 : 0);
    }

    private void append(int cellBefore, int cellAfter) {
        int ownerBefore = before.ownerNumber(cellBefore);
        int ownerAfter = after.ownerNumber(cellAfter);
        if (ownerBefore != lastOwnerBefore || ownerAfter != lastOwnerAfter) {
            runs.add(cellBefore, cellAfter);
            lastOwnerBefore = ownerBefore;
            lastOwnerAfter = ownerAfter;
            movedRunCount += newIndexes[ownerBefore] == ownerAfter ? 0 : 1;
        }
    }

    /** Maps each old node index, including that of {@link Node#NONE}, to the new index of the same id, or to -1. */
    static int[] newIndexes(Partition before, Partition after) {
        Map<String, Integer> indexById = new HashMap<>();
        for (int to = 0; to <= after.nodes().size(); to++) {
            indexById.put(after.activeNodes().node(to).id(), to);
        }
        return IntStream.rangeClosed(0, before.nodes().size())
                .map(from ->
                        indexById.getOrDefault(before.activeNodes().node(from).id(), -1))
                .toArray();
    }

    int runCount() {
        return runs.size();
    }

    int ownerBefore(int run) {
        return before.ownerNumber(runs.cellBefore(run));
    }

    int ownerAfter(int run) {
        return after.ownerNumber(runs.cellAfter(run));
    }

    boolean isMoved(int run) {
        return newIndexes[ownerBefore(run)] != ownerAfter(run);
    }

    Position start(int run) {
        return runs.start(run);
    }

    Position end(int run) {
        return run + 1 == runCount() ? before.space().last() : start(run + 1).previous();
    }

    private boolean wraps() {
        int last = runCount() - 1;
        return last > 0 && ownerBefore(0) == ownerBefore(last) && ownerAfter(0) == ownerAfter(last);
    }

    @Override
    public int size() {
        return wraps() ? runCount() - 1 : runCount();
    }

    @Override
    public Arc get(int index) {
        int size = size();
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("arc index must be from 0 to " + (size - 1) + " (was " + index + ")");
        }
        int run = index + runCount() - size;
        Position to = size < runCount() && run == runCount() - 1 ? end(0) : end(run);
        return new Arc(start(run), to, before.owner(runs.cellBefore(run)), after.owner(runs.cellAfter(run)));
    }
}
