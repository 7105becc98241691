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

/** The fullest node gives a piece of the ring to the emptiest, until every node is within its bounds. */
final class GreedyPass {

    private static final Comparator<Holding> EMPTIEST_FIRST =
            Comparator.comparing(Holding::fullness).thenComparing(Holding::id);

    private final DraftRing ring;
    private final Map<String, Holding> holdings = new TreeMap<>();
    private final int tokens;
    private final BigInteger usualLength;

    /** What nodes must give, less what nodes must take. Nodes within their bounds make up for it, and do no more. */
    private BigInteger surplus;

    /** A pass that aims at so many tokens. */
    GreedyPass(DraftRing ring, List<Holding> nodes, int tokens) {
        this.ring = ring;
        this.tokens = tokens;
        nodes.forEach(node -> holdings.put(node.id(), node));
        usualLength = ring.space().divide(BigInteger.valueOf(tokens)).add(BigInteger.ONE);
        surplus = Holding.sum(nodes, Holding::excess).subtract(Holding.sum(nodes, Holding::lack));
    }

    void run() {
        holdings.values().stream()
                .filter(node -> node.excess().signum() > 0)
                .flatMap(node -> ring.ownedBy(node.id()).stream())
                .sorted(DraftRing.SHORTEST_FIRST)
                .toList()
                .forEach(this::offerToNeighbours);
        PriorityQueue<Holding> sources = new PriorityQueue<>(EMPTIEST_FIRST.reversed());
        PriorityQueue<Holding> targets = new PriorityQueue<>(EMPTIEST_FIRST);
        holdings.values().forEach(node -> (canGive(node.id()).signum() > 0 ? sources : targets).add(node));
        while (!sources.isEmpty() && !targets.isEmpty()) {
            String source = sources.remove().id();
            String target = targets.remove().id();
            BigInteger limit = canGive(source).min(canTake(target));
            if (limit.signum() > 0) {
                givePiece(source, target, limit);
            }
            if (canGive(source).signum() > 0) {
                sources.add(holding(source));
            }
            if (canTake(target).signum() > 0) {
                targets.add(holding(target));
            }
        }
    }

    /** A neighbour that takes a whole arc saves a token. Without this, many changes would crumble the ring. */
    private void offerToNeighbours(OwnedArc arc) {
        String before = ring.ownerBefore(arc);
        String after = ring.ownerAfter(arc);
        String target = canTake(before).compareTo(canTake(after)) > 0 ? before : after;
        if (ring.count() > tokens && arc.length().compareTo(canGive(arc.owner()).min(canTake(target))) <= 0) {
            hand(arc, arc.length(), ZERO, target);
        }
    }

    /** Cuts long arcs while tokens are few. Else prefers a piece that needs no new token. */
    private void givePiece(String source, String target, BigInteger limit) {
        OwnedArc longest = ring.ownedBy(source).last();
        BigInteger length = limit.min(usualLength);
        BigInteger rest = longest.length().subtract(length);
        if (ring.count() < tokens && holding(source).most().signum() > 0 && rest.compareTo(usualLength) > 0) {
            hand(longest, length, rest.shiftRight(1), target);
            return;
        }
        OwnedArc whole = ring.ownedBy(source).floor(new OwnedArc(ring.space(), limit, source));
        if (whole != null) {
            hand(whole, whole.length(), ZERO, target);
            return;
        }
        OwnedArc arc = ring.ownedBy(source).descendingSet().stream()
                .filter(each -> ring.ownerBefore(each).equals(target)
                        || ring.ownerAfter(each).equals(target))
                .findFirst()
                .orElse(longest);
        hand(arc, length, ring.ownerBefore(arc).equals(target) ? arc.length().subtract(length) : ZERO, target);
    }

    private void hand(OwnedArc arc, BigInteger length, BigInteger kept, String targetId) {
        Holding source = holding(arc.owner());
        Holding target = holding(targetId);
        surplus = surplus.subtract(length.min(source.excess())).add(length.min(target.lack()));
        holdings.put(source.id(), source.plus(length.negate()));
        holdings.put(targetId, target.plus(length));
        ring.hand(arc, length, kept, targetId);
    }

    private BigInteger canGive(String id) {
        Holding node = holding(id);
        return node.excess().subtract(surplus.min(ZERO)).min(node.owned().subtract(node.least()));
    }

    private BigInteger canTake(String id) {
        Holding node = holding(id);
        return node.lack().add(surplus.max(ZERO)).min(node.most().subtract(node.owned()));
    }

    private Holding holding(String id) {
        return Objects.requireNonNull(holdings.get(id));
    }
}
