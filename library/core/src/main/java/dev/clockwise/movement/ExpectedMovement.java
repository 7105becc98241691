package dev.clockwise.movement;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.placement.BucketOwnership;
import dev.clockwise.placement.Partition;
import dev.clockwise.placement.RankedOwnership;
import dev.clockwise.placement.Ranking;
import dev.clockwise.placement.RendezvousOwnership;
import dev.clockwise.placement.Residues;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The flows that theory expects between two placements whose movement cannot be exact. */
public final class ExpectedMovement {

    private ExpectedMovement() {}

    /**
     * Whether two partitions of one key hash are independent, for all but a thousandth of the positions. At least one
     * side must take remainders. Whole rounds of remainders are independent of an arc, and of a modulus that shares no
     * factor. So only the positions after the last whole round can differ.
     */
    public static boolean areIndependent(Placement before, Placement after) {
        BigInteger n = pieces(before);
        BigInteger m = pieces(after);
        boolean twoModuli = before.ownership() instanceof Residues && after.ownership() instanceof Residues;
        BigInteger reached =
                before.keyHash().space().size().min(before.keyHash().range());
        return (!twoModuli || n.gcd(m).equals(BigInteger.ONE))
                && n.multiply(m).shiftLeft(10).compareTo(reached) <= 0;
    }

    /** How many remainders or arcs a partition has. */
    private static BigInteger pieces(Placement placement) {
        Partition side = (Partition) placement.ownership();
        return BigInteger.valueOf(side instanceof Residues residues ? residues.modulus() : side.cells());
    }

    /** The flows from every owner before to every owner after, those that stay included or left out. */
    public static List<Flow> of(Placement before, Placement after) {
        boolean apart = !sameRanking(before, after)
                || !before.keyHash().equals(after.keyHash())
                || before.ownership().nodes().isEmpty()
                || after.ownership().nodes().isEmpty();
        if (apart) {
            return independent(before, after);
        }
        if (before.ownership() instanceof RendezvousOwnership from
                && after.ownership() instanceof RendezvousOwnership to) {
            return new RendezvousFlows(from, to).flows();
        }
        if (before.ownership() instanceof RankedOwnership from && after.ownership() instanceof RankedOwnership to) {
            return from.kind() == Ranking.Kind.DRAW
                    ? new RendezvousFlows(from.nodes(), from::weight, to.nodes(), to::weight).flows()
                    : numbered(from.listed(), to.listed());
        }
        if (before.ownership() instanceof BucketOwnership from && after.ownership() instanceof BucketOwnership to) {
            return BucketFlows.of(from, to);
        }
        return independent(before, after);
    }

    /** Whether the two are ranked alike, or not both by another system's ranking. */
    private static boolean sameRanking(Placement before, Placement after) {
        return !(before.ownership() instanceof RankedOwnership from)
                || !(after.ownership() instanceof RankedOwnership to)
                || from.ranking().equals(to.ranking());
    }

    /**
     * Jump between a shorter and a longer list. A key of a number that both have keeps that number. A key of another
     * number has each number of the shorter list with the same chance.
     */
    private static List<Flow> numbered(List<Node> before, List<Node> after) {
        List<Flow> flows = new ArrayList<>();
        int less = Math.min(before.size(), after.size());
        int more = Math.max(before.size(), after.size());
        for (int number = 0; number < more; number++) {
            if (number < less) {
                flows.add(new Flow(before.get(number), after.get(number), Share.of(1, more)));
                continue;
            }
            for (int other = 0; other < less; other++) {
                Node from = before.get(before.size() == more ? number : other);
                Node to = after.get(after.size() == more ? number : other);
                flows.add(new Flow(from, to, Share.of(1, (long) less * more)));
            }
        }
        return flows;
    }

    /** From a to b moves the share of a before times the share of b after. */
    private static List<Flow> independent(Placement before, Placement after) {
        List<Flow> flows = new ArrayList<>();
        Map<Node, Share> heirs = ownerShares(after);
        ownerShares(before)
                .forEach(
                        (from, left) -> heirs.forEach((to, taken) -> flows.add(new Flow(from, to, left.times(taken)))));
        return flows;
    }

    /** The share of each node; where none is active, all is without an owner. */
    private static Map<Node, Share> ownerShares(Placement placement) {
        if (placement.ownership().nodes().isEmpty()) {
            return Map.of(Node.NONE, Share.of(1, 1));
        }
        Map<Node, Share> shares = new LinkedHashMap<>();
        Balance.of(placement).nodes().forEach(each -> shares.put(each.node(), each.share()));
        return shares;
    }
}
