package dev.clockwise.movement;

import dev.clockwise.Flow;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.placement.RendezvousOwnership;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeSet;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * Computes the expected flows between two rendezvous placements with the same key hash.
 *
 * <p>Let w be a node's weight before the change and v its weight after. Its cost for a key is E/w before and E/v after,
 * where E is the same exponential random variable. A key moves from a to b if a has the lowest cost before and b has
 * the lowest cost after. Given E_a = x and E_b = u·x·v_b/w_a, every other E_i must exceed (x/w_a)·max(w_i, u·v_i), and
 * u must be between w_b/v_b and w_a/v_a. Integrating over x gives
 *
 * <pre>P(a → b) = w_a · v_b · ∫ du / D(u)²,  D(u) = Σ max(w_i, u·v_i),  over u from w_b/v_b to w_a/v_a</pre>
 *
 * <p>D is linear between consecutive ratios w_i/v_i, so on such a segment the integral from s to t is (t − s) /
 * (D(s)·D(t)). Fractions are exact unless a sum exceeds {@value #MAX_PRECISION_BITS} bits and is truncated, which
 * requires many distinct ratios.
 */
final class RendezvousFlows {

    private static final int MAX_PRECISION_BITS = 1024;

    private final List<Node> nodes = new ArrayList<>();
    private final List<BigInteger> weightsBefore = new ArrayList<>();
    private final List<BigInteger> weightsAfter = new ArrayList<>();

    RendezvousFlows(RendezvousOwnership from, RendezvousOwnership to) {
        this(from.nodes(), from::weight, to.nodes(), to::weight);
    }

    /** Creates a calculator from two node lists and functions that return a node's weight by index. */
    RendezvousFlows(
            List<Node> from, IntFunction<BigInteger> weightBefore, List<Node> to, IntFunction<BigInteger> weightAfter) {
        Map<String, Integer> rows = new HashMap<>();
        for (int i = 0; i < from.size(); i++) {
            rows.put(from.get(i).id(), i);
            add(from.get(i), weightBefore.apply(i), BigInteger.ZERO);
        }
        for (int i = 0; i < to.size(); i++) {
            Node node = to.get(i);
            Integer row = rows.get(node.id());
            if (row == null) {
                add(node, BigInteger.ZERO, weightAfter.apply(i));
            } else {
                nodes.set(row, node);
                weightsAfter.set(row, weightAfter.apply(i));
            }
        }
    }

    private void add(Node node, BigInteger weightBefore, BigInteger weightAfter) {
        nodes.add(node);
        weightsBefore.add(weightBefore);
        weightsAfter.add(weightAfter);
    }

    /** Returns the flows between different nodes. */
    List<Flow> flows() {
        // Compute the integral up to each ratio. A removed node has an infinite ratio, represented by null.
        TreeSet<Share> ratios = new TreeSet<>();
        List<@Nullable Share> ratioOf = new ArrayList<>();
        for (int i = 0; i < nodes.size(); i++) {
            Share ratio =
                    weightsAfter.get(i).signum() == 0 ? null : Share.of(weightsBefore.get(i), weightsAfter.get(i));
            ratioOf.add(ratio);
            if (ratio != null) {
                ratios.add(ratio);
            }
        }
        Map<Share, Share> integrals = new HashMap<>();
        Share sum = Share.ZERO;
        Share from = Share.ZERO;
        Share dAtFrom = evaluateD(from);
        for (Share to : ratios) {
            Share dAtTo = evaluateD(to);
            sum = limitPrecision(sum.plus(to.minusOrZero(from).over(dAtFrom.times(dAtTo))));
            integrals.put(to, sum);
            from = to;
            dAtFrom = dAtTo;
        }
        BigInteger slope = weightsAfter.stream().reduce(BigInteger.ZERO, BigInteger::add);
        Share totalIntegral =
                limitPrecision(sum.plus(Share.of(BigInteger.ONE, slope).over(dAtFrom)));

        List<Flow> flows = new ArrayList<>();
        Map<List<Share>, Share> integralCache = new HashMap<>();
        for (int a = 0; a < nodes.size(); a++) {
            Share ratioA = ratioOf.get(a);
            Share to = ratioA == null ? totalIntegral : integrals.getOrDefault(ratioA, Share.ZERO);
            for (int b = 0; b < nodes.size(); b++) {
                Share ratioB = ratioOf.get(b);
                if (ratioB == null || (ratioA != null && ratioB.compareTo(ratioA) >= 0)) {
                    continue; // b gains nothing from a
                }
                Share start = integrals.getOrDefault(ratioB, Share.ZERO);
                Share integral = integralCache.computeIfAbsent(
                        List.of(start, to),
                        pair -> pair.get(1).minusOrZero(pair.get(0)).reduced());
                BigInteger scale = weightsBefore.get(a).multiply(weightsAfter.get(b));
                if (scale.signum() != 0) {
                    flows.add(new Flow(
                            nodes.get(a),
                            nodes.get(b),
                            Share.of(scale.multiply(integral.numerator()), integral.denominator())));
                }
            }
        }
        return flows;
    }

    /** Evaluates D(u), as defined in the class comment. */
    private Share evaluateD(Share u) {
        BigInteger sum = BigInteger.ZERO;
        for (int i = 0; i < nodes.size(); i++) {
            sum = sum.add(weightsBefore
                    .get(i)
                    .multiply(u.denominator())
                    .max(weightsAfter.get(i).multiply(u.numerator())));
        }
        return Share.of(sum, u.denominator());
    }

    private static Share limitPrecision(Share sum) {
        Share exact = sum.reduced();
        int excess = exact.denominator().bitLength() - MAX_PRECISION_BITS;
        return excess <= 0
                ? exact
                : Share.of(
                        exact.numerator().shiftRight(excess),
                        exact.denominator().shiftRight(excess));
    }
}
