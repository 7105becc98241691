package dev.clockwise.internal.movement;

import dev.clockwise.Flow;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.internal.placement.KeyMeasure;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Partition;
import dev.clockwise.internal.placement.Residues;
import java.math.BigInteger;
import java.util.List;
import java.util.function.IntBinaryOperator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * Computes the exact movement if at least one placement is modulo-based. The owners on both sides repeat with a common
 * period, so it is enough to examine each position of one period and scale the counts.
 */
final class PeriodicMovement {

    private static final BigInteger MAX_PERIOD = BigInteger.valueOf(1 << 24);

    private final Partition before;
    private final Partition after;
    private final KeyMeasure measure;
    private final BigInteger period;

    /** Finds the common period of two placements. Both must be partitions with the same key hash. */
    PeriodicMovement(Placement before, Placement after) {
        this.before = (Partition) Ownership.of(before);
        this.after = (Partition) Ownership.of(after);
        measure = KeyMeasure.of(before.advanced().keyHash());
        BigInteger n = period(this.before);
        BigInteger m = period(this.after);
        period = n.divide(n.gcd(m))
                .multiply(m)
                .min(KeyMeasure.reachablePositions(before.advanced().keyHash()));
    }

    /**
     * Returns the number of positions after which the owners repeat. Arcs do not repeat, so their period is the whole
     * space.
     */
    private static BigInteger period(Partition partition) {
        return partition instanceof Residues residues
                ? BigInteger.valueOf(residues.modulus())
                : partition.space().size();
    }

    /** Returns whether the period is short enough to enumerate. */
    boolean hasShortPeriod() {
        return period.compareTo(MAX_PERIOD) <= 0;
    }

    /** Returns the flows between all owners. */
    List<Flow> flows() {
        int width = after.nodes().size() + 1;
        Share[] shares = shares((before.nodes().size() + 1) * width, (from, to) -> from * width + to);
        return IntStream.range(0, shares.length)
                .filter(pair -> !shares[pair].isZero())
                .mapToObj(pair -> new Flow(
                        before.activeNodes().node(pair / width),
                        after.activeNodes().node(pair % width),
                        shares[pair]))
                .toList();
    }

    /** Returns the share of keys that change owner, without allocating a counter per node pair. */
    Share movedShare() {
        int[] newIndexes = ArcList.newIndexes(before, after);
        return shares(2, (from, to) -> newIndexes[from] == to ? 0 : 1)[1];
    }

    /** Groups positions by the indexes of their old and new owners, and returns each group's share. */
    private Share[] shares(int groups, IntBinaryOperator groupOf) {
        long[] countsPerPeriod = countPositions(period, groups, groupOf);
        IntFunction<BigInteger> all = countBelow(before.space().size(), countsPerPeriod, groupOf);
        IntFunction<BigInteger> beforeExtra = countBelow(measure.firstExtra(), countsPerPeriod, groupOf);
        IntFunction<BigInteger> throughExtra =
                countBelow(measure.firstExtra().add(measure.extraValues()), countsPerPeriod, groupOf);
        Share[] shares = new Share[groups];
        for (int group = 0; group < groups; group++) {
            KeyMeasure.Tally accumulator = measure.tally();
            accumulator.add(all.apply(group), throughExtra.apply(group).subtract(beforeExtra.apply(group)));
            shares[group] = accumulator.share();
        }
        return shares;
    }

    /** Counts each group's positions below a limit, as complete periods plus a remainder. */
    private IntFunction<BigInteger> countBelow(BigInteger limit, long[] countsPerPeriod, IntBinaryOperator groupOf) {
        BigInteger periods = limit.divide(period);
        long[] rest = countPositions(limit.mod(period), countsPerPeriod.length, groupOf);
        return group ->
                periods.multiply(BigInteger.valueOf(countsPerPeriod[group])).add(BigInteger.valueOf(rest[group]));
    }

    private long[] countPositions(BigInteger end, int groups, IntBinaryOperator groupOf) {
        long[] counts = new long[groups];
        OwnerCursor ownersBefore = new OwnerCursor(before);
        OwnerCursor ownersAfter = new OwnerCursor(after);
        for (int remaining = end.intValueExact(); remaining > 0; remaining--) {
            counts[groupOf.applyAsInt(ownersBefore.next(), ownersAfter.next())]++;
        }
        return counts;
    }

    /** Yields the owner indexes of the positions from 0 upward. It visits residues in order, instead of searching. */
    private static final class OwnerCursor {
        private final Partition partition;
        private int position;
        private int cell = -1;
        private long remainingInCell;

        OwnerCursor(Partition partition) {
            this.partition = partition;
        }

        int next() {
            if (!(partition instanceof Residues residues)) {
                return partition.ownerNumber(partition.cellAt(position++));
            }
            while (remainingInCell == 0) {
                cell = cell + 1 == residues.cells() ? 0 : cell + 1;
                remainingInCell = residues.first(cell + 1) - residues.first(cell);
            }
            remainingInCell--;
            return residues.ownerNumber(cell);
        }
    }
}
