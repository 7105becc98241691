package dev.clockwise.planner;

import static java.math.BigInteger.ZERO;

import dev.clockwise.planner.DraftRing.OwnedArc;
import java.math.BigInteger;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.PriorityQueue;
import java.util.TreeMap;

/**
 * Rebalances a ring by repeatedly moving a range from the most overloaded node to the most underloaded one, until every
 * node is within its bounds.
 */
final class GreedyRebalancer {

    private static final Comparator<NodeAllocation> EMPTIEST_FIRST =
            Comparator.comparing(NodeAllocation::fullness).thenComparing(NodeAllocation::id);

    private final DraftRing ring;
    private final Map<String, NodeAllocation> allocations = new TreeMap<>();
    private final int targetTokenCount;
    private final BigInteger targetArcLength;

    /**
     * The number of positions by which nodes exceed their maximums, minus the number by which nodes fall short of their
     * minimums. Nodes that are already within bounds give or take only enough to cover this difference.
     */
    private BigInteger surplus;

    /** Creates a rebalancer that aims for the given total number of tokens. */
    GreedyRebalancer(DraftRing ring, List<NodeAllocation> nodes, int targetTokenCount) {
        this.ring = ring;
        this.targetTokenCount = targetTokenCount;
        nodes.forEach(node -> allocations.put(node.id(), node));
        targetArcLength =
                ring.spaceSize().divide(BigInteger.valueOf(targetTokenCount)).add(BigInteger.ONE);
        surplus = NodeAllocation.sum(nodes, NodeAllocation::excess)
                .subtract(NodeAllocation.sum(nodes, NodeAllocation::deficit));
    }

    void run() {
        allocations.values().stream()
                .filter(node -> node.excess().signum() > 0)
                .flatMap(node -> ring.ownedBy(node.id()).stream())
                .sorted(DraftRing.SHORTEST_FIRST)
                .toList()
                .forEach(this::offerToNeighbors);
        PriorityQueue<NodeAllocation> sources = new PriorityQueue<>(EMPTIEST_FIRST.reversed());
        PriorityQueue<NodeAllocation> targets = new PriorityQueue<>(EMPTIEST_FIRST);
        allocations.values().forEach(node -> (maxToGive(node.id()).signum() > 0 ? sources : targets).add(node));
        while (!sources.isEmpty() && !targets.isEmpty()) {
            String source = sources.remove().id();
            String target = targets.remove().id();
            BigInteger limit = maxToGive(source).min(maxToTake(target));
            if (limit.signum() > 0) {
                transferPiece(source, target, limit);
            }
            if (maxToGive(source).signum() > 0) {
                sources.add(allocation(source));
            }
            if (maxToTake(target).signum() > 0) {
                targets.add(allocation(target));
            }
        }
    }

    /**
     * Tries to merge a whole arc into a neighbor, which removes a token. Without this, repeated changes would fragment
     * the ring.
     */
    private void offerToNeighbors(OwnedArc arc) {
        String before = ring.ownerBefore(arc);
        String after = ring.ownerAfter(arc);
        String target = maxToTake(before).compareTo(maxToTake(after)) > 0 ? before : after;
        if (ring.arcCount() > targetTokenCount
                && arc.length().compareTo(maxToGive(arc.owner()).min(maxToTake(target))) <= 0) {
            transfer(arc, arc.length(), ZERO, target);
        }
    }

    /**
     * Transfers up to {@code limit} positions from the source to the target. Prefers splitting a long arc if the ring
     * has too few tokens, and otherwise prefers a transfer that adds no token.
     */
    private void transferPiece(String source, String target, BigInteger limit) {
        OwnedArc longest = ring.ownedBy(source).last();
        BigInteger length = limit.min(targetArcLength);
        BigInteger rest = longest.length().subtract(length);
        if (ring.arcCount() < targetTokenCount
                && allocation(source).max().signum() > 0
                && rest.compareTo(targetArcLength) > 0) {
            transfer(longest, length, rest.shiftRight(1), target);
            return;
        }
        OwnedArc fittingArc = ring.ownedBy(source).floor(new OwnedArc(ring.spaceSize(), limit, source));
        if (fittingArc != null) {
            transfer(fittingArc, fittingArc.length(), ZERO, target);
            return;
        }
        OwnedArc arc = ring.ownedBy(source).descendingSet().stream()
                .filter(candidate -> ring.ownerBefore(candidate).equals(target)
                        || ring.ownerAfter(candidate).equals(target))
                .findFirst()
                .orElse(longest);
        transfer(
                arc, length, ring.ownerBefore(arc).equals(target) ? arc.length().subtract(length) : ZERO, target);
    }

    private void transfer(OwnedArc arc, BigInteger length, BigInteger tailLength, String targetId) {
        NodeAllocation source = allocation(arc.owner());
        NodeAllocation target = allocation(targetId);
        surplus = surplus.subtract(length.min(source.excess())).add(length.min(target.deficit()));
        allocations.put(source.id(), source.plus(length.negate()));
        allocations.put(targetId, target.plus(length));
        ring.transfer(arc, length, tailLength, targetId);
    }

    private BigInteger maxToGive(String id) {
        NodeAllocation node = allocation(id);
        return node.excess().subtract(surplus.min(ZERO)).min(node.owned().subtract(node.min()));
    }

    private BigInteger maxToTake(String id) {
        NodeAllocation node = allocation(id);
        return node.deficit().add(surplus.max(ZERO)).min(node.max().subtract(node.owned()));
    }

    private NodeAllocation allocation(String id) {
        return Objects.requireNonNull(allocations.get(id));
    }
}
