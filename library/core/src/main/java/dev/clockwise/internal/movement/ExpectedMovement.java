package dev.clockwise.internal.movement;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.internal.placement.BucketOwnership;
import dev.clockwise.internal.placement.EnumeratedArcs;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Partition;
import dev.clockwise.internal.placement.RankedOwnership;
import dev.clockwise.internal.placement.Ranking;
import dev.clockwise.internal.placement.RendezvousOwnership;
import dev.clockwise.internal.placement.Residues;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Computes the statistically expected flows between two placements whose movement cannot be computed exactly. */
public final class ExpectedMovement {

    private ExpectedMovement() {}

    /**
     * Returns whether a key's owners in two placements are statistically independent for at least 99.9% of the
     * positions. Both placements must be partitions with the same key hash, and at least one must be modulo-based.
     *
     * <p>Within an arc, or among positions with the same remainder under a coprime modulus, the remainders cycle
     * through all values equally often. Only the positions in incomplete cycles can therefore be correlated.
     */
    public static boolean areIndependent(Placement before, Placement after) {
        BigInteger n = pieceCount(before);
        BigInteger m = pieceCount(after);
        boolean twoModuli = Ownership.of(before) instanceof Residues && Ownership.of(after) instanceof Residues;
        BigInteger reachablePositions = before.advanced()
                .keyHash()
                .space()
                .size()
                .min(before.advanced().keyHash().range());
        return (!twoModuli || n.gcd(m).equals(BigInteger.ONE))
                && n.multiply(m).shiftLeft(10).compareTo(reachablePositions) <= 0;
    }

    /** Returns the number of remainders or arcs in a partition. */
    private static BigInteger pieceCount(Placement placement) {
        Partition partition = (Partition) Ownership.of(placement);
        return BigInteger.valueOf(partition instanceof Residues residues ? residues.modulus() : partition.cells());
    }

    /** Returns the flows from old owners to new owners. Keys that stay on the same node may or may not be included. */
    public static List<Flow> of(Placement before, Placement after) {
        return relatedFlows(before, after).orElseGet(() -> independentFlows(before, after));
    }

    /** Returns the share of keys that change owner. Independent placements take O(nodes) instead of O(node pairs). */
    public static Share movedShare(Placement before, Placement after) {
        return relatedFlows(before, after)
                .map(flows -> flows.stream()
                        .filter(flow -> !flow.from().id().equals(flow.to().id()))
                        .map(Flow::share)
                        .reduce(Share.ZERO, Share::plus))
                .orElseGet(() -> Share.of(1, 1).minusOrZero(independentlyKeptShare(before, after)));
    }

    private static Share independentlyKeptShare(Placement before, Placement after) {
        Map<String, Share> sharesAfter = new HashMap<>();
        ownerShares(after).forEach((node, share) -> sharesAfter.put(node.id(), share));
        return ownerShares(before).entrySet().stream()
                .map(old -> old.getValue()
                        .times(sharesAfter.getOrDefault(old.getKey().id(), Share.ZERO)))
                .reduce(Share.ZERO, Share::plus);
    }

    /** Returns the flows if a key's new owner depends on its old one, or empty if the owners are independent. */
    private static Optional<List<Flow>> relatedFlows(Placement before, Placement after) {
        boolean unrelated = !haveCompatibleRankings(before, after)
                || !before.advanced().keyHash().equals(after.advanced().keyHash())
                || Ownership.of(before).nodes().isEmpty()
                || Ownership.of(after).nodes().isEmpty();
        if (unrelated) {
            return Optional.empty();
        }
        if (EnumeratedArcs.unwrap(Ownership.of(before)) instanceof RendezvousOwnership from
                && EnumeratedArcs.unwrap(Ownership.of(after)) instanceof RendezvousOwnership to) {
            return Optional.of(new RendezvousFlows(from, to).flows());
        }
        if (EnumeratedArcs.unwrap(Ownership.of(before)) instanceof RankedOwnership from
                && EnumeratedArcs.unwrap(Ownership.of(after)) instanceof RankedOwnership to) {
            return Optional.of(
                    from.kind() == Ranking.Kind.DRAW
                            ? new RendezvousFlows(from.nodes(), from::weight, to.nodes(), to::weight).flows()
                            : jumpFlows(from.listed(), to.listed()));
        }
        if (EnumeratedArcs.unwrap(Ownership.of(before)) instanceof BucketOwnership from
                && EnumeratedArcs.unwrap(Ownership.of(after)) instanceof BucketOwnership to) {
            return Optional.of(BucketFlows.of(from, to));
        }
        return Optional.empty();
    }

    /** Returns false only if both placements use a {@link Ranking} and the rankings differ. */
    private static boolean haveCompatibleRankings(Placement before, Placement after) {
        return !(EnumeratedArcs.unwrap(Ownership.of(before)) instanceof RankedOwnership from)
                || !(EnumeratedArcs.unwrap(Ownership.of(after)) instanceof RankedOwnership to)
                || from.ranking().equals(to.ranking());
    }

    /**
     * Computes jump hash flows between two node lists. If a key's index in the longer list also exists in the shorter
     * list, the key keeps that index. All other keys are spread evenly over the shorter list.
     */
    private static List<Flow> jumpFlows(List<Node> before, List<Node> after) {
        List<Flow> flows = new ArrayList<>();
        int minSize = Math.min(before.size(), after.size());
        int maxSize = Math.max(before.size(), after.size());
        for (int index = 0; index < maxSize; index++) {
            if (index < minSize) {
                flows.add(new Flow(before.get(index), after.get(index), Share.of(1, maxSize)));
                continue;
            }
            for (int other = 0; other < minSize; other++) {
                Node from = before.get(before.size() == maxSize ? index : other);
                Node to = after.get(after.size() == maxSize ? index : other);
                flows.add(new Flow(from, to, Share.of(1, (long) minSize * maxSize)));
            }
        }
        return flows;
    }

    /** Computes the flow from A to B as A's old share times B's new share. */
    private static List<Flow> independentFlows(Placement before, Placement after) {
        List<Flow> flows = new ArrayList<>();
        Map<Node, Share> sharesAfter = ownerShares(after);
        ownerShares(before)
                .forEach((from, shareBefore) -> sharesAfter.forEach(
                        (to, shareAfter) -> flows.add(new Flow(from, to, shareBefore.times(shareAfter)))));
        return flows;
    }

    /** Returns each node's share. If no node is active, everything belongs to {@link Node#NONE}. */
    private static Map<Node, Share> ownerShares(Placement placement) {
        if (Ownership.of(placement).nodes().isEmpty()) {
            return Map.of(Node.NONE, Share.of(1, 1));
        }
        Map<Node, Share> shares = new LinkedHashMap<>();
        Balance.of(placement).nodes().forEach(nodeShare -> shares.put(nodeShare.node(), nodeShare.share()));
        return shares;
    }
}
