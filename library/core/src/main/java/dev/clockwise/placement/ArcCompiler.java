package dev.clockwise.placement;

import dev.clockwise.Position;
import dev.clockwise.Space;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Comparator;
import java.util.List;

/** Turns the sorted points of a ring into its cells, by the ring's {@link Boundary}. O(points). Used once. */
final class ArcCompiler {

    private static final Position ZERO = Position.of(0);

    /** A point that owns nothing, and the cell after which a walk meets it. */
    private record Loser(int cell, int point) {}

    private final Space space;
    private final Boundary boundary;
    private final RingPoints points;
    private final Positions starts;

    /** The point behind each entry of the {@link RingArcs}. */
    private final int[] entries;

    private final List<Loser> losers = new ArrayList<>();
    private int cells;

    /** The compiler of at least one point. */
    ArcCompiler(RingRule rule, RingPoints points) {
        this.space = rule.keyHash().space();
        this.boundary = rule.boundary();
        this.points = points;
        starts = new Positions(space, points.count() + 1);
        entries = new int[points.count() + 1];
    }

    RingArcs compile(ActiveNodes members) {
        switch (boundary) {
            case AT_OR_BEFORE -> addCellsFromPoints();
            case NEAREST -> NearestArcs.of(space, points).forEach(this::addCell);
            default -> addCellsToPoints();
        }
        boolean down = boundary == Boundary.AT_OR_BEFORE;
        losers.sort(Comparator.comparingInt(loser -> down ? -loser.cell : loser.cell));
        for (int i = 0; i < losers.size(); i++) {
            Loser loser = losers.get(i);
            long cellsBefore = down ? cells - loser.cell : loser.cell + 1;
            starts.set(cells + i, Position.of(cellsBefore + i));
            entries[cells + i] = loser.point;
        }
        int[] owners = new int[entries.length];
        Arrays.setAll(owners, entry -> points.owner(entries[entry]));
        return new RingArcs(space, members, starts, owners, cells, losers.size(), down);
    }

    /** The rank of the point behind an entry of the compiled arcs. */
    int point(int entry) {
        return entries[entry];
    }

    /** A cell reaches up to its point. One more cell holds the positions beyond the last point. */
    private void addCellsToPoints() {
        boolean strictly = boundary == Boundary.STRICTLY_AFTER;
        int last = points.winner(points.count() - 1);
        boolean hasRest = strictly || !points.position(last).equals(space.last());
        boolean restToLast = hasRest && boundary == Boundary.AT_OR_AFTER_OR_LAST;
        // No position lies strictly before 0, so a point there has only the cell at the end.
        int from = strictly && points.position(0).equals(ZERO) ? points.endOfTie(0) : 0;
        for (int first = from, end; first < points.count(); first = end) {
            end = points.endOfTie(first);
            addCell(first, restToLast && first == last ? first + 1 : end);
            if (strictly) {
                starts.set(cells, points.position(first));
            } else {
                starts.set(cells, points.position(first).next());
            }
        }
        if (restToLast) {
            addCell(last, points.count());
        } else if (hasRest) {
            addCell(0, Math.max(1, from));
        }
    }

    /** A cell begins at its point. One more cell holds the positions below the first point. */
    private void addCellsFromPoints() {
        if (!points.position(0).equals(ZERO)) {
            entries[cells++] = points.winner(points.count() - 1);
        }
        for (int first = 0, end; first < points.count(); first = end) {
            end = points.endOfTie(first);
            starts.set(cells, points.position(first));
            addCell(first, end);
        }
    }

    /** Gives the next cell to a point. The points after it, up to {@code end}, have lost against it. */
    private void addCell(int winner, int end) {
        for (int point = winner + 1; point < end; point++) {
            losers.add(new Loser(cells, point));
        }
        entries[cells++] = winner;
    }

    private void addCell(NearestArcs.Cell cell) {
        cell.losers().forEach(point -> losers.add(new Loser(cells, point)));
        starts.set(cells, Position.of(cell.start()));
        entries[cells++] = cell.point();
    }
}
