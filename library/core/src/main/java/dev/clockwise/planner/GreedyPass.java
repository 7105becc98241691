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
        PriorityQueue<Holding> givers = new PriorityQueue<>(EMPTIEST_FIRST.reversed());
        PriorityQueue<Holding> takers = new PriorityQueue<>(EMPTIEST_FIRST);
        holdings.values().forEach(node -> (canGive(node.id()).signum() > 0 ? givers : takers).add(node));
        while (!givers.isEmpty() && !takers.isEmpty()) {
            String giver = givers.remove().id();
            String taker = takers.remove().id();
            BigInteger limit = canGive(giver).min(canTake(taker));
            if (limit.signum() > 0) {
                givePiece(giver, taker, limit);
            }
            if (canGive(giver).signum() > 0) {
                givers.add(holding(giver));
            }
            if (canTake(taker).signum() > 0) {
                takers.add(holding(taker));
            }
        }
    }

    /** A neighbour that takes a whole arc saves a token. Without this, many changes would crumble the ring. */
    private void offerToNeighbours(OwnedArc arc) {
        String before = ring.ownerBefore(arc);
        String after = ring.ownerAfter(arc);
        String taker = canTake(before).compareTo(canTake(after)) > 0 ? before : after;
        if (ring.count() > tokens && arc.length().compareTo(canGive(arc.owner()).min(canTake(taker))) <= 0) {
            hand(arc, arc.length(), ZERO, taker);
        }
    }

    /** Cuts long arcs while tokens are few. Else prefers a piece that needs no new token. */
    private void givePiece(String giver, String taker, BigInteger limit) {
        OwnedArc longest = ring.ownedBy(giver).last();
        BigInteger length = limit.min(usualLength);
        BigInteger rest = longest.length().subtract(length);
        if (ring.count() < tokens && holding(giver).most().signum() > 0 && rest.compareTo(usualLength) > 0) {
            hand(longest, length, rest.shiftRight(1), taker);
            return;
        }
        OwnedArc whole = ring.ownedBy(giver).floor(new OwnedArc(ring.space(), limit, giver));
        if (whole != null) {
            hand(whole, whole.length(), ZERO, taker);
            return;
        }
        OwnedArc arc = ring.ownedBy(giver).descendingSet().stream()
                .filter(each -> ring.ownerBefore(each).equals(taker)
                        || ring.ownerAfter(each).equals(taker))
                .findFirst()
                .orElse(longest);
        hand(arc, length, ring.ownerBefore(arc).equals(taker) ? arc.length().subtract(length) : ZERO, taker);
    }

    private void hand(OwnedArc arc, BigInteger length, BigInteger kept, String takerId) {
        Holding giver = holding(arc.owner());
        Holding taker = holding(takerId);
        surplus = surplus.subtract(length.min(giver.excess())).add(length.min(taker.lack()));
        holdings.put(giver.id(), giver.plus(length.negate()));
        holdings.put(takerId, taker.plus(length));
        ring.hand(arc, length, kept, takerId);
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
