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
 * The expected flows between two placements by jump over buckets, with one key hash.
 *
 * <p>With n buckets before and m after, a key stays in each common bucket with a chance of 1 / max(n, m). It moves between
 * a bucket that only one side has and each bucket of the other side with a chance of 1 / (n m). Rendezvous divides the
 * holes. O(buckets + nodes before × nodes after).
 */
final class BucketFlows {

    private BucketFlows() {}

    static List<Flow> of(BucketOwnership before, BucketOwnership after) {
        int common = Math.min(before.buckets(), after.buckets());
        long whole = (long) before.buckets() * after.buckets();
        long[][] pairs = pairs(before, after, common);
        int holeBefore = before.nodes().size();
        int holeAfter = after.nodes().size();
        List<Share> partsBefore = before.holes().shares();
        List<Share> partsAfter = after.holes().shares();
        Share inHoles = Share.of(pairs[holeBefore][holeAfter], whole);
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
                Share moved = Share.of(pairs[i][j], whole)
                        .plus(Share.of(pairs[holeBefore][j], whole).times(partsBefore.get(i)))
                        .plus(Share.of(pairs[i][holeAfter], whole).times(partsAfter.get(j)))
                        .plus(betweenHoles.getOrDefault(List.of(from.id(), to.id()), Share.ZERO));
                flows.add(new Flow(from, to, moved));
            }
        }
        return flows;
    }

    /** The chance to go from one owner to another, in units of 1 / (n m). The last row and column are the holes. */
    private static long[][] pairs(BucketOwnership before, BucketOwnership after, int common) {
        long[] from = before.counts(after.buckets() > common ? 0 : common);
        long[] to = after.counts(before.buckets() > common ? 0 : common);
        long[][] pairs = new long[from.length][to.length];
        for (int i = 0; i < from.length; i++) {
            for (int j = 0; j < to.length; j++) {
                pairs[i][j] = from[i] * to[j];
            }
        }
        for (int bucket = 0; bucket < common; bucket++) {
            pairs[before.bucketOwner(bucket)][after.bucketOwner(bucket)] += common;
        }
        return pairs;
    }
}
