package dev.clockwise.movement;

import dev.clockwise.Flow;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.placement.BucketOwnership;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/**
 * Computes the expected flows between two bucket-based jump placements with the same key hash.
 *
 * <p>With n buckets before and m after, a key stays in a given common bucket with probability 1 / max(n, m). It moves
 * between a bucket that exists on only one side and a given bucket of the other side with probability 1 / (n m). Keys
 * in holes (unassigned buckets) are distributed by rendezvous hashing. O(buckets + nodes before × nodes after).
 */
final class BucketFlows {

    private BucketFlows() {}

    static List<Flow> of(BucketOwnership before, BucketOwnership after) {
        int common = Math.min(before.buckets(), after.buckets());
        long denominator = (long) before.buckets() * after.buckets();
        long[][] transitions = transitionMatrix(before, after, common);
        int holeBefore = before.nodes().size();
        int holeAfter = after.nodes().size();
        List<Share> holeSharesBefore = before.holes().shares();
        List<Share> holeSharesAfter = after.holes().shares();
        Share inHoles = Share.of(transitions[holeBefore][holeAfter], denominator);
        Map<List<String>, Share> betweenHoles = new HashMap<>();
        for (Flow flow : new RendezvousFlows(before.holes(), after.holes()).flows()) {
            betweenHoles.put(
                    List.of(flow.from().id(), flow.to().id()), flow.share().times(inHoles));
        }
        List<Flow> flows = new ArrayList<>();
        for (int i = 0; i < holeBefore; i++) {
            for (int j = 0; j < holeAfter; j++) {
                Node from = before.nodes().get(i);
                Node to = after.nodes().get(j);
                Share moved = Share.of(transitions[i][j], denominator)
                        .plus(Share.of(transitions[holeBefore][j], denominator).times(holeSharesBefore.get(i)))
                        .plus(Share.of(transitions[i][holeAfter], denominator).times(holeSharesAfter.get(j)))
                        .plus(betweenHoles.getOrDefault(List.of(from.id(), to.id()), Share.ZERO));
                flows.add(new Flow(from, to, moved));
            }
        }
        return flows;
    }

    /**
     * Returns the probability of moving from each owner to each other, in units of 1 / (n m). The last row and column
     * represent the holes.
     */
    private static long[][] transitionMatrix(BucketOwnership before, BucketOwnership after, int common) {
        long[] from = before.counts(after.buckets() > common ? 0 : common);
        long[] to = after.counts(before.buckets() > common ? 0 : common);
        long[][] transitions = new long[from.length][to.length];
        for (int i = 0; i < from.length; i++) {
            for (int j = 0; j < to.length; j++) {
                transitions[i][j] = from[i] * to[j];
            }
        }
        for (int bucket = 0; bucket < common; bucket++) {
            transitions[before.bucketOwner(bucket)][after.bucketOwner(bucket)] += common;
        }
        return transitions;
    }
}
