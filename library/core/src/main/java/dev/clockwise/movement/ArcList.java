package dev.clockwise.movement;

import dev.clockwise.Arc;
import dev.clockwise.Node;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.placement.Arcs;
import dev.clockwise.placement.Partition;
import java.util.AbstractList;
import java.util.Arrays;
import java.util.RandomAccess;

/**
 * The arcs of a movement, as long as their pairs of owners allow; the one that wraps comes last. Kept in arrays
 * (44 bytes an arc) and shown as {@link Arc} objects made on demand. Immutable once built; thread-safe.
 */
final class ArcList extends AbstractList<Arc> implements RandomAccess {

    private final Partition before;
    private final Partition after;
    private Position[] starts = new Position[16];
    private int[] ownersBefore = new int[16];
    private int[] ownersAfter = new int[16];
    /** Runs of one pair of owners from position 0 to the end of the space: the wrap makes two of them. */
    private int runs;

    private ArcList(Partition before, Partition after) {
        this.before = before;
        this.after = after;
    }

    /** The arcs of the movement from {@code before} to {@code after}. O(cells of both). */
    static ArcList of(Arcs before, Arcs after) {
        ArcList list = new ArcList(before, after);
        ArcSweep.forEach(
                before,
                after,
                (cellBefore, cellAfter, from, to) ->
                        list.append(from, before.ownerNumber(cellBefore), after.ownerNumber(cellAfter)));
        return list;
    }

    private void append(Position from, int ownerBefore, int ownerAfter) {
        if (runs > 0 && ownersBefore[runs - 1] == ownerBefore && ownersAfter[runs - 1] == ownerAfter) {
            return;
        }
        if (runs == starts.length) {
            int room = runs * 2;
            starts = Arrays.copyOf(starts, room);
            ownersBefore = Arrays.copyOf(ownersBefore, room);
            ownersAfter = Arrays.copyOf(ownersAfter, room);
        }
        starts[runs] = from;
        ownersBefore[runs] = ownerBefore;
        ownersAfter[runs++] = ownerAfter;
    }

    /** How many runs there are; a run is an arc, but that the arc which wraps makes two. */
    int runs() {
        return runs;
    }

    int ownerBefore(int run) {
        return ownersBefore[run];
    }

    int ownerAfter(int run) {
        return ownersAfter[run];
    }

    Position start(int run) {
        return starts[run];
    }

    Position end(int run) {
        if (run + 1 == runs) {
            return space().last();
        }
        return starts[run + 1].previous();
    }

    /** The node of a number; {@link Node#NONE} for the number after the last. */
    static Node node(Partition partition, int number) {
        return number == partition.nodes().size()
                ? Node.NONE
                : partition.nodes().get(number);
    }

    private Space space() {
        return before.space();
    }

    private boolean wraps() {
        return runs > 1 && ownersBefore[0] == ownersBefore[runs - 1] && ownersAfter[0] == ownersAfter[runs - 1];
    }

    @Override
    public int size() {
        return wraps() ? runs - 1 : runs;
    }

    @Override
    public Arc get(int index) {
        int size = size();
        if (index < 0 || index >= size) {
            throw new IndexOutOfBoundsException("arc must be from 0 to " + (size - 1) + " (was " + index + ")");
        }
        int run = index + runs - size;
        Position to = wraps() && run == runs - 1 ? end(0) : end(run);
        return new Arc(start(run), to, node(before, ownersBefore[run]), node(after, ownersAfter[run]));
    }
}
