package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Space;
import java.math.BigInteger;
import java.util.List;
import java.util.stream.IntStream;

/**
 * Ownership by weighted rendezvous hashing. A position belongs to the highest-ranked node, and its preference list
 * follows the ranking, spread across zones.
 *
 * <p>A node's expected share is its weight divided by the total weight. Weighted scores use fixed-point logarithms. The fraction of keys whose owner changes because of rounding is at most 2^-47 × (total weight / smallest weight). This is
 * because the owner changes only if the two best scores differ by less than the rounding error g. Scores are
 * exponentially distributed, so the probability of that is at most g × the sum of their rates. If all weights are
 * equal, no logarithms are needed and there is no error.
 *
 * <p>Lookups are O(nodes), and each node uses 28 bytes. Immutable and thread-safe.
 */
public final class RendezvousOwnership implements ExpectedOwnership {

    private final Space space;
    private final ActiveNodes activeNodes;
    private final RendezvousScores scores;

    public RendezvousOwnership(Space space, ActiveNodes activeNodes) {
        this.space = space;
        this.activeNodes = activeNodes;
        this.scores = new RendezvousScores(activeNodes);
    }

    @Override
    public Space space() {
        return space;
    }

    @Override
    public ActiveNodes activeNodes() {
        return activeNodes;
    }

    @Override
    public List<Share> shares() {
        BigInteger sum = sumOfWeights();
        return IntStream.range(0, activeNodes.count())
                .mapToObj(node -> Share.of(weight(node), sum))
                .toList();
    }

    private BigInteger sumOfWeights() {
        return IntStream.range(0, activeNodes.count()).mapToObj(this::weight).reduce(BigInteger.ZERO, BigInteger::add);
    }

    /** Returns the weight of the node at an index of {@link #nodes()}, in units of 10^-9. */
    public BigInteger weight(int node) {
        return BigInteger.valueOf(scores.weight(node));
    }

    @Override
    public Node ownerAt(long position) {
        return activeNodes.node(ownerNumberAt(position));
    }

    @Override
    public int ownerNumberAt(long position) {
        return scores.bestNode(position);
    }

    @Override
    public void writeOwnerNumbersAt(long position, int[] result, int size) {
        writeOwnerNumbersStartingWith(Shortlist.BEST, position, result, size);
    }

    /** Writes a preference list that starts with the given node and continues in rank order. */
    void writeOwnerNumbersStartingWith(int owner, long position, int[] result, int size) {
        scores.writePreferenceList(owner, position, result, size, 1);
    }
}
