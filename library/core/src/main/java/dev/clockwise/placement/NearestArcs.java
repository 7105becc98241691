package dev.clockwise.placement;

import dev.clockwise.Position;
import dev.clockwise.Space;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;

/** The cells of {@link Boundary#NEAREST}: each reaches half-way to the neighbours of its point. O(points). */
final class NearestArcs {

    /** A cell with the rank of its point. A walk meets the losers, which own nothing, after it. */
    record Cell(BigInteger start, int point, List<Integer> losers) {}

    private final Space space;
    private final RingPoints points;

    private NearestArcs(Space space, RingPoints points) {
        this.space = space;
        this.points = points;
    }

    /** The cells of at least one point, from position 0 on. */
    static List<Cell> of(Space space, RingPoints points) {
        List<Cell> arcs = new NearestArcs(space, points).arcs();
        int lowest = 0;
        for (int i = 1; i < arcs.size(); i++) {
            lowest = arcs.get(i).start.compareTo(arcs.get(lowest).start) < 0 ? i : lowest;
        }
        List<Cell> sorted = new ArrayList<>(arcs.subList(lowest, arcs.size()));
        sorted.addAll(arcs.subList(0, lowest));
        if (sorted.get(0).start.signum() > 0) {
            // The last arc goes on from the end of the space to here, and its losers are met here.
            Cell last = sorted.remove(sorted.size() - 1);
            sorted.add(0, new Cell(BigInteger.ZERO, last.point, last.losers));
            sorted.add(new Cell(last.start, last.point, List.of()));
        }
        return sorted;
    }

    /** The arcs in the order of the ring, from that of the first point on. */
    private List<Cell> arcs() {
        List<Cell> arcs = new ArrayList<>();
        if (points.endOfTie(0) == points.count()
                && space.size().bitLength() <= 2
                && space.size().intValue() < 3) {
            arcs.add(onlyAbove());
            return arcs;
        }
        Position before = points.position(points.count() - 1);
        for (int first = 0, end; first < points.count(); first = end) {
            end = points.endOfTie(first);
            BigInteger at = points.position(first).toBigInteger();
            BigInteger gap = at.subtract(before.toBigInteger()).mod(space.size());
            BigInteger half = (gap.signum() == 0 ? space.size() : gap).shiftRight(1);
            BigInteger start =
                    before.toBigInteger().add(half).add(BigInteger.ONE).mod(space.size());
            dropEmpty(arcs, start);
            List<Integer> losers = new ArrayList<>();
            arcs.add(new Cell(start, first, losers));
            for (int place = 1; place < end - first - 1; place++) {
                losers.add(first + place);
            }
            if (end - first > 1) {
                // Where all points lie at one position, each is the neighbour on both sides, and the one before is
                // nearer.
                BigInteger above =
                        gap.signum() == 0 ? at : at.add(BigInteger.ONE).mod(space.size());
                arcs.add(new Cell(above, end - 1, new ArrayList<>()));
            }
            before = points.position(first);
        }
        if (arcs.size() > 1) {
            dropEmpty(arcs, arcs.get(0).start);
        }
        return arcs;
    }

    /** The whole of a space of one or two positions, of which one has all points: none lies below it. */
    private Cell onlyAbove() {
        List<Integer> losers = new ArrayList<>();
        for (int place = 0; place < points.count() - 1; place++) {
            losers.add(place);
        }
        return new Cell(BigInteger.ZERO, points.count() - 1, losers);
    }

    /** Drops the last arc if the next one starts where it does; its owner is met after the arc before. */
    private static void dropEmpty(List<Cell> arcs, BigInteger next) {
        int last = arcs.size() - 1;
        if (last > 0 && arcs.get(last).start.equals(next)) {
            arcs.get(last - 1).losers.add(arcs.remove(last).point);
        }
    }
}
