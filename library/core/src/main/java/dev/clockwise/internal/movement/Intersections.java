package dev.clockwise.internal.movement;

import dev.clockwise.Position;
import dev.clockwise.internal.placement.Arcs;
import java.util.Arrays;

/**
 * A growing list of intersections of two sets of arcs, stored as the indexes of their two cells. Immutable once built, and
 * thread-safe.
 */
final class Intersections {

    private final Arcs before;
    private final Arcs after;
    private int[] cellsBefore = new int[16];
    private int[] cellsAfter = new int[16];
    private int size;

    Intersections(Arcs before, Arcs after) {
        this.before = before;
        this.after = after;
    }

    void add(int cellBefore, int cellAfter) {
        if (size == cellsBefore.length) {
            cellsBefore = Arrays.copyOf(cellsBefore, 2 * size);
            cellsAfter = Arrays.copyOf(cellsAfter, 2 * size);
        }
        size++;
        replaceLast(cellBefore, cellAfter);
    }

    void replaceLast(int cellBefore, int cellAfter) {
        cellsBefore[size - 1] = cellBefore;
        cellsAfter[size - 1] = cellAfter;
    }

    int size() {
        return size;
    }

    int cellBefore(int index) {
        return cellsBefore[index];
    }

    int cellAfter(int index) {
        return cellsAfter[index];
    }

    Position start(int index) {
        return ArcSweep.start(before, cellsBefore[index], after, cellsAfter[index]);
    }

    Position end(int index) {
        return ArcSweep.end(before, cellsBefore[index], after, cellsAfter[index]);
    }
}
