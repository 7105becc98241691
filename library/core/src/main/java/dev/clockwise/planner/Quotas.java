package dev.clockwise.planner;

import dev.clockwise.Node;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes how many slots each node should own. Each node's and each zone's ideal share is rounded either down or up,
 * and all slots are assigned. A node without a zone forms its own zone.
 *
 * <p>Among all such roundings, this picks the one that moves the fewest slots. Ties are broken by changing the fewest
 * nodes, then by largest remainder, then by lowest id. A solution always exists, since this is controlled rounding on a
 * tree (Cox, "A constructive procedure for unbiased controlled rounding", JASA 1987, DOI
 * 10.1080/01621459.1987.10478456). Exact; O(nodes log nodes).
 */
final class Quotas {

    /*
     * All shares are first rounded down, and then some are rounded up. The cost of rounding a node up depends only on
     * that node's current slots. Each zone therefore rounds up its cheapest nodes until it reaches its own rounded-
     * down share, and the remaining slots go to the zones whose next candidate is cheapest.
     */

    /** The effect of rounding a node's quota up instead of down, from most to least desirable. */
    private enum RoundUpEffect {
        /** The node keeps all of its slots. */
        KEEPS_ALL,
        /** The node loses one slot fewer. */
        LOSES_FEWER,
        /** The node gains one slot more. */
        GAINS_MORE,
        /** The node gains a slot although it could have stayed unchanged. */
        GAINS_ONE;

        static RoundUpEffect of(int floor, int current) {
            if (current > floor) {
                return current == floor + 1 ? KEEPS_ALL : LOSES_FEWER;
            }
            return current < floor ? GAINS_MORE : GAINS_ONE;
        }
    }

    /** A node or zone whose quota could be rounded up. */
    private record Candidate(int index, RoundUpEffect effect, BigInteger remainder) {
        static final Comparator<Candidate> BEST_FIRST = Comparator.comparing(Candidate::effect)
                .thenComparing(Candidate::remainder, Comparator.reverseOrder())
                .thenComparingInt(Candidate::index);
    }

    private final int slotCount;
    private final BigInteger[] weights;
    private final BigInteger totalWeight;
    private final int[] currentCounts;
    private final int[] quotas;

    private Quotas(List<Node> nodes, int slotCount, int[] currentCounts) {
        this.slotCount = slotCount;
        this.weights = nodes.stream()
                .map(node -> BigInteger.valueOf(node.scaledWeight()))
                .toArray(BigInteger[]::new);
        this.totalWeight = sum(Arrays.asList(weights));
        this.currentCounts = currentCounts;
        this.quotas = new int[weights.length];
    }

    /**
     * Returns the quota of each node. There must be at least one node, and all weights must be positive.
     *
     * @param currentCounts the number of slots that each node currently owns
     */
    static int[] of(List<Node> nodes, int slotCount, int[] currentCounts) {
        Quotas quotas = new Quotas(nodes, slotCount, currentCounts);
        quotas.round(groupByZone(nodes));
        return quotas.quotas;
    }

    private static BigInteger sum(Collection<BigInteger> numbers) {
        return numbers.stream().reduce(BigInteger.ZERO, BigInteger::add);
    }

    /** Returns the node indexes of each zone. */
    private static List<List<Integer>> groupByZone(List<Node> nodes) {
        Map<String, List<Integer>> byName = new LinkedHashMap<>();
        List<List<Integer>> zones = new ArrayList<>();
        for (int index = 0; index < nodes.size(); index++) {
            String zone = nodes.get(index).zone();
            List<Integer> members = zone == null ? null : byName.get(zone);
            if (members == null) {
                members = new ArrayList<>();
                zones.add(members);
                if (zone != null) {
                    byName.put(zone, members);
                }
            }
            members.add(index);
        }
        return zones;
    }

    private void round(List<List<Integer>> zones) {
        List<List<Candidate>> candidatesByZone = new ArrayList<>();
        List<Candidate> zoneCandidates = new ArrayList<>();
        int[] roundUpCounts = new int[zones.size()];
        int remaining = slotCount;
        for (int zone = 0; zone < zones.size(); zone++) {
            List<Candidate> candidates = roundDown(zones.get(zone));
            BigInteger[] share = idealShare(
                    sum(zones.get(zone).stream().map(node -> weights[node]).toList()));
            int floors = zones.get(zone).stream().mapToInt(node -> quotas[node]).sum();
            roundUpCounts[zone] = share[0].intValueExact() - floors;
            remaining -= share[0].intValueExact();
            candidatesByZone.add(candidates);
            if (share[1].signum() > 0) {
                // Another candidate must exist: the nodes' remainders are each below 1 and sum to more than the zone's
                // round-up count.
                zoneCandidates.add(
                        new Candidate(zone, candidates.get(roundUpCounts[zone]).effect(), share[1]));
            }
        }
        zoneCandidates.sort(Candidate.BEST_FIRST);
        zoneCandidates.subList(0, remaining).forEach(zone -> roundUpCounts[zone.index()]++);
        for (int zone = 0; zone < roundUpCounts.length; zone++) {
            candidatesByZone.get(zone).subList(0, roundUpCounts[zone]).forEach(node -> quotas[node.index()]++);
        }
    }

    /** Sets the nodes' quotas to their shares rounded down, and returns the candidates for rounding up, best first. */
    private List<Candidate> roundDown(List<Integer> nodes) {
        List<Candidate> candidates = new ArrayList<>();
        for (int node : nodes) {
            BigInteger[] share = idealShare(weights[node]);
            quotas[node] = share[0].intValueExact();
            if (share[1].signum() > 0) {
                candidates.add(new Candidate(node, RoundUpEffect.of(quotas[node], currentCounts[node]), share[1]));
            }
        }
        candidates.sort(Candidate.BEST_FIRST);
        return candidates;
    }

    /** Returns the quotient and remainder of slots × weight / total weight. */
    private BigInteger[] idealShare(BigInteger weight) {
        return weight.multiply(BigInteger.valueOf(slotCount)).divideAndRemainder(totalWeight);
    }
}
