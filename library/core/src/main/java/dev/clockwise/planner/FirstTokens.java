package dev.clockwise.planner;

import dev.clockwise.Node;
import dev.clockwise.hash.HashFunction;
import dev.clockwise.hash.SplitMix64;
import dev.clockwise.hash.Utf8;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * The tokens of a new ring. Every node gets its ideal share, in arcs of one length.
 *
 * <p>The k-th of a node's n arcs lies at random in the k-th of n parts of the ring. Zones take turns, so that a walk
 * soon meets all of them.
 */
final class FirstTokens {

    private record Mark(int node, int number, long key) {}

    private static final Comparator<Mark> BY_KEY =
            Comparator.comparingLong(Mark::key).thenComparing(Mark::node).thenComparing(Mark::number);

    private FirstTokens() {}

    /** A ring of these active nodes, with about so many tokens. */
    static DraftRing of(List<Node> nodes, BigInteger space, int tokens) {
        DraftRing ring = new DraftRing(space);
        if (nodes.isEmpty()) {
            return ring;
        }
        BigInteger weights = Holding.sum(nodes, Holding::weight);
        List<BigInteger> shares = new ArrayList<>();
        nodes.forEach(node ->
                shares.add(Holding.weight(node).multiply(space).divide(weights).max(BigInteger.ONE)));
        BigInteger usual = space.subtract(BigInteger.ONE)
                .divide(BigInteger.valueOf(tokens))
                .max(BigInteger.ONE);
        int[] count = shares.stream()
                .mapToInt(share ->
                        Math.max(1, share.add(usual.shiftRight(1)).divide(usual).intValueExact()))
                .toArray();
        BigInteger largest = Collections.max(shares); // takes what rounding left over
        shares.set(shares.indexOf(largest), largest.add(space).subtract(Holding.sum(shares, share -> share)));
        BigInteger end = BigInteger.ZERO;
        for (Mark mark : order(nodes, count)) {
            long parts = count[mark.node];
            BigInteger length = shares.get(mark.node)
                    .add(BigInteger.valueOf(parts - 1 - mark.number))
                    .divide(BigInteger.valueOf(parts));
            end = end.add(length);
            ring.add(end, length, nodes.get(mark.node).id());
        }
        return ring;
    }

    private static List<Mark> order(List<Node> nodes, int[] count) {
        Map<String, List<Mark>> zones = new LinkedHashMap<>();
        for (int i = 0; i < count.length; i++) {
            String zone = nodes.get(i).zone();
            List<Mark> marks = zones.computeIfAbsent(zone == null ? "" : zone, key -> new ArrayList<>());
            Utf8 id = Utf8.of(nodes.get(i).id());
            long own = HashFunction.XXH3_64.number(id.bytes(), 0, id.length());
            for (int k = 0; k < count[i]; k++) {
                marks.add(new Mark(
                        i, k, (((long) k << Integer.SIZE) + (SplitMix64.finish(own + k) >>> Integer.SIZE)) / count[i]));
            }
        }
        List<Mark> order = new ArrayList<>();
        int zone = 0;
        for (List<Mark> marks : zones.values()) {
            marks.sort(BY_KEY);
            long shift = ((long) zone++ << Integer.SIZE) / zones.size();
            for (int rank = 0; rank < marks.size(); rank++) {
                Mark mark = marks.get(rank);
                order.add(new Mark(mark.node, mark.number, (((long) rank << Integer.SIZE) + shift) / marks.size()));
            }
        }
        order.sort(BY_KEY);
        return order;
    }
}
