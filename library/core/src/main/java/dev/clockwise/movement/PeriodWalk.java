package dev.clockwise.movement;

import dev.clockwise.Flow;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.placement.KeyMeasure;
import dev.clockwise.placement.Partition;
import dev.clockwise.placement.Residues;
import java.math.BigInteger;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.IntBinaryOperator;
import java.util.function.IntFunction;
import java.util.stream.IntStream;

/**
 * The exact movement where a side takes positions modulo a number. The owners of both sides repeat after a common
 * period. This class asks for the owners of each position of one period, and multiplies.
 */
final class PeriodWalk {

    private static final BigInteger LONGEST = BigInteger.valueOf(1 << 24);

    private final Partition before;
    private final Partition after;
    private final KeyMeasure measure;
    private final BigInteger period;

    /** Both placements must be partitions, with the same key hash. */
    PeriodWalk(Placement before, Placement after) {
        this.before = (Partition) before.ownership();
        this.after = (Partition) after.ownership();
        measure = KeyMeasure.of(before.keyHash());
        BigInteger n = period(this.before);
        BigInteger m = period(this.after);
        period = n.divide(n.gcd(m)).multiply(m).min(this.before.space().size());
    }

    /** Arcs do not repeat, so their period is the whole space. */
    private static BigInteger period(Partition side) {
        return side instanceof Residues residues
                ? BigInteger.valueOf(residues.modulus())
                : side.space().size();
    }

    /** Whether the period is short enough to walk. */
    boolean isShort() {
        return period.compareTo(LONGEST) <= 0;
    }

    /** The flows between all owners. */
    List<Flow> flows() {
        int width = after.nodes().size() + 1;
        Share[] shares = shares((before.nodes().size() + 1) * width, (from, to) -> from * width + to);
        return IntStream.range(0, shares.length)
                .filter(pair -> !shares[pair].isZero())
                .mapToObj(pair ->
                        new Flow(ArcList.node(before, pair / width), ArcList.node(after, pair % width), shares[pair]))
                .toList();
    }

    /** The share of keys that change their owner. Needs no memory for each pair of nodes. */
    Share moved() {
        Map<String, Integer> numbers = new HashMap<>();
        for (int to = 0; to <= after.nodes().size(); to++) {
            numbers.put(ArcList.node(after, to).id(), to);
        }
        int[] same = IntStream.rangeClosed(0, before.nodes().size())
                .map(from -> numbers.getOrDefault(ArcList.node(before, from).id(), -1))
                .toArray();
        return shares(2, (from, to) -> same[from] == to ? 0 : 1)[1];
    }

    /** Sorts positions into groups by the numbers of their two owners, and gives the share of each group. */
    private Share[] shares(int groups, IntBinaryOperator groupOf) {
        long[] once = walk(period, groups, groupOf);
        IntFunction<BigInteger> all = below(before.space().size(), once, groupOf);
        IntFunction<BigInteger> heavier = below(measure.extraValues(), once, groupOf);
        Share[] shares = new Share[groups];
        for (int group = 0; group < groups; group++) {
            KeyMeasure.Tally tally = measure.tally();
            tally.add(all.apply(group), heavier.apply(group));
            shares[group] = tally.share();
        }
        return shares;
    }

    /** How many positions below a limit each group has: those of the whole periods, and those of the rest. */
    private IntFunction<BigInteger> below(BigInteger limit, long[] once, IntBinaryOperator groupOf) {
        BigInteger periods = limit.divide(period);
        long[] rest = walk(limit.mod(period), once.length, groupOf);
        return group -> periods.multiply(BigInteger.valueOf(once[group])).add(BigInteger.valueOf(rest[group]));
    }

    private long[] walk(BigInteger end, int groups, IntBinaryOperator groupOf) {
        long[] counts = new long[groups];
        for (int at = end.intValueExact() - 1; at >= 0; at--) {
            counts[groupOf.applyAsInt(before.ownerNumber(before.cellAt(at)), after.ownerNumber(after.cellAt(at)))]++;
        }
        return counts;
    }
}
