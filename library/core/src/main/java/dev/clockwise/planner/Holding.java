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
 * How many positions a node owns, and how many it should own.
 *
 * @param ideal what its weight asks for
 * @param least the fewest that it may own after the plan
 * @param most the most that it may own after the plan
 */
record Holding(String id, BigInteger owned, BigInteger ideal, BigInteger least, BigInteger most) {

    /** The holdings of the nodes of both topologies. */
    static List<Holding> of(DraftRing ring, Topology before, Topology wanted, Share tolerance) {
        List<Node> nodes = new ArrayList<>(wanted.nodes());
        before.nodes().stream()
                .filter(node -> wanted.node(node.id()).isEmpty())
                .forEach(node -> nodes.add(node.withWeight(0)));
        BigInteger weights = sum(nodes, Holding::weight);
        boolean grows = weights.compareTo(sum(before.nodes(), Holding::weight)) >= 0;
        List<Holding> free = new ArrayList<>();
        List<Holding> oneWay = new ArrayList<>();
        for (Node node : nodes) {
            Holding holding = of(ring, node, weights, tolerance);
            boolean unchanged = before.node(node.id())
                    .filter(was -> was.scaledWeight() == node.scaledWeight())
                    .isPresent();
            free.add(holding);
            oneWay.add(unchanged ? holding.oneWay(grows) : holding);
        }
        // One way may not be enough for a ring that was out of bounds before.
        boolean possible = sum(oneWay, Holding::least).compareTo(ring.space()) <= 0
                && sum(oneWay, Holding::most).compareTo(ring.space()) >= 0;
        return possible ? oneWay : free;
    }

    private static Holding of(DraftRing ring, Node node, BigInteger weights, Share tolerance) {
        BigInteger owned = sum(List.copyOf(ring.ownedBy(node.id())), OwnedArc::length);
        if (!node.isActive()) {
            return new Holding(node.id(), owned, ZERO, ZERO, ZERO);
        }
        Share exact = Share.of(weight(node).multiply(ring.space()), weights);
        BigInteger ideal = floor(exact).max(ONE);
        Share low = exact.minusOrZero(exact.times(tolerance));
        BigInteger least =
                low.numerator().subtract(ONE).divide(low.denominator()).add(ONE); // rounded up
        BigInteger most = floor(exact.plus(exact.times(tolerance)));
        return new Holding(node.id(), owned, ideal, least.min(ideal), most.max(ideal));
    }

    /** Unchanged nodes only give if the sum of weights grows, and else only take. So they exchange nothing. */
    private Holding oneWay(boolean gives) {
        BigInteger nearest = owned.max(least).min(most);
        return new Holding(id, owned, ideal, gives ? least : nearest, gives ? nearest : most);
    }

    Holding plus(BigInteger positions) {
        return new Holding(id, owned.add(positions), ideal, least, most);
    }

    /** What the node must give. */
    BigInteger excess() {
        return owned.subtract(most).max(ZERO);
    }

    /** What the node must take. */
    BigInteger lack() {
        return least.subtract(owned).max(ZERO);
    }

    Share fullness() {
        return Share.of(owned, ideal.max(ONE));
    }

    static BigInteger weight(Node node) {
        return BigInteger.valueOf(node.scaledWeight());
    }

    static <T> BigInteger sum(List<T> all, Function<T, BigInteger> part) {
        return all.stream().map(part).reduce(ZERO, BigInteger::add);
    }

    private static BigInteger floor(Share share) {
        return share.numerator().divide(share.denominator());
    }
}
