package dev.clockwise.planner;

import static java.math.BigInteger.ONE;
import static java.math.BigInteger.ZERO;

import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.planner.DraftRing.OwnedArc;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Function;

/**
 * The number of ring positions that a node owns, with the bounds that this number must satisfy after planning.
 *
 * @param ideal the number of positions proportional to the node's weight
 * @param min the minimum allowed after planning
 * @param max the maximum allowed after planning
 */
record NodeAllocation(String id, BigInteger owned, BigInteger ideal, BigInteger min, BigInteger max) {

    /** Returns the allocations of all nodes in either topology. */
    static List<NodeAllocation> of(DraftRing ring, Topology before, Topology desired, Share tolerance) {
        List<Node> nodes = new ArrayList<>(desired.nodes());
        before.nodes().stream()
                .filter(node -> desired.node(node.id()).isEmpty())
                .forEach(node -> nodes.add(node.withWeight(0)));
        BigInteger totalWeight = sum(nodes, NodeAllocation::weight);
        boolean totalWeightGrows = totalWeight.compareTo(sum(before.nodes(), NodeAllocation::weight)) >= 0;
        List<NodeAllocation> unrestricted = new ArrayList<>();
        List<NodeAllocation> oneWay = new ArrayList<>();
        for (Node node : nodes) {
            NodeAllocation allocation = of(ring, node, totalWeight, tolerance);
            boolean unchanged = before.node(node.id())
                    .filter(previous -> previous.scaledWeight() == node.scaledWeight())
                    .isPresent();
            unrestricted.add(allocation);
            oneWay.add(unchanged ? allocation.restrictDirection(totalWeightGrows) : allocation);
        }
        // If the ring was already out of bounds, it may be impossible to rebalance without moving keys between
        // unchanged nodes.
        boolean feasible = sum(oneWay, NodeAllocation::min).compareTo(ring.spaceSize()) <= 0
                && sum(oneWay, NodeAllocation::max).compareTo(ring.spaceSize()) >= 0;
        return feasible ? oneWay : unrestricted;
    }

    private static NodeAllocation of(DraftRing ring, Node node, BigInteger totalWeight, Share tolerance) {
        BigInteger owned = sum(List.copyOf(ring.ownedBy(node.id())), OwnedArc::length);
        if (!node.isActive()) {
            return new NodeAllocation(node.id(), owned, ZERO, ZERO, ZERO);
        }
        Share exact = Share.of(weight(node).multiply(ring.spaceSize()), totalWeight);
        BigInteger ideal = floor(exact).max(ONE);
        Share low = exact.minusOrZero(exact.times(tolerance));
        BigInteger min = low.numerator().subtract(ONE).divide(low.denominator()).add(ONE); // rounded up
        BigInteger max = floor(exact.plus(exact.times(tolerance)));
        return new NodeAllocation(node.id(), owned, ideal, min.min(ideal), max.max(ideal));
    }

    /**
     * Restricts the node to only giving or only taking positions. All unchanged nodes get the same direction, so no
     * keys move between them.
     */
    private NodeAllocation restrictDirection(boolean gives) {
        BigInteger nearest = owned.max(min).min(max);
        return new NodeAllocation(id, owned, ideal, gives ? min : nearest, gives ? nearest : max);
    }

    NodeAllocation plus(BigInteger positions) {
        return new NodeAllocation(id, owned.add(positions), ideal, min, max);
    }

    /** Returns the number of positions above the maximum. */
    BigInteger excess() {
        return owned.subtract(max).max(ZERO);
    }

    /** Returns the number of positions that the node needs to reach its minimum. */
    BigInteger deficit() {
        return min.subtract(owned).max(ZERO);
    }

    Share fullness() {
        return Share.of(owned, ideal.max(ONE));
    }

    static BigInteger weight(Node node) {
        return BigInteger.valueOf(node.scaledWeight());
    }

    static <T> BigInteger sum(List<T> items, Function<T, BigInteger> mapper) {
        return items.stream().map(mapper).reduce(ZERO, BigInteger::add);
    }

    private static BigInteger floor(Share share) {
        return share.numerator().divide(share.denominator());
    }
}
