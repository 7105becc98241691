package dev.clockwise.internal.placement;

import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.Share;
import dev.clockwise.Space;
import java.math.BigInteger;
import java.util.Arrays;
import java.util.List;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Ownership determined by a {@link Ranking}. Expected shares are proportional to the ranking's weights, and each lookup
 * runs the ranking. Under a {@link KeyedRule}, lookups need the whole key, so position-based methods throw
 * {@link UnsupportedOperationException}. Immutable and thread-safe.
 */
public final class RankedOwnership implements ExpectedOwnership {

    private static final byte[] NO_KEY = new byte[0];

    private final Space space;
    private final ActiveNodes activeNodes;
    private final Ranking ranking;
    private final Ranking.@Nullable Ranker ranker;
    /** Maps a node's index in list order to its index in id order. */
    private final int[] nodeIndexes;

    private final BigInteger[] weights;
    private final List<Node> listed;
    private final boolean needsWholeKey;

    RankedOwnership(Space space, ActiveNodes activeNodes, List<Node> listed, Ranking ranking, boolean needsWholeKey) {
        this.space = space;
        this.needsWholeKey = needsWholeKey;
        this.activeNodes = activeNodes;
        this.ranking = ranking;
        this.listed = listed;
        this.ranker = listed.size() < 2 ? null : ranking.ranker(listed);
        nodeIndexes = activeNodes.indexesOf(listed);
        weights = activeNodes.active().stream()
                .map(node -> ranking.weight(node)
                        .movePointRight(Node.MAX_WEIGHT_DECIMALS)
                        .toBigIntegerExact())
                .toArray(BigInteger[]::new);
    }

    /** Returns the ranking. */
    public Ranking ranking() {
        return ranking;
    }

    /** Returns how the ranking responds to topology changes. */
    public Ranking.Kind kind() {
        return ranking.kind();
    }

    /** Returns the active nodes in {@linkplain Listing list order}. */
    public List<Node> listed() {
        return listed;
    }

    /** Returns the weight of the node at an index of {@link #nodes()}, in units of 10^-9. */
    public BigInteger weight(int node) {
        return weights[node];
    }

    /** Returns indexes into {@link #nodes()}, best first for the key. Empty if no node is active. */
    private int[] rank(long position, byte[] key, int offset, int length, int count) {
        if (ranker == null) {
            return nodeIndexes;
        }
        int[] ranked = ranker.rank(position, key, offset, length, count);
        for (int i = 0; i < ranked.length; i++) {
            ranked[i] = nodeIndexes[ranked[i]];
        }
        return ranked;
    }

    /** Returns the preference list of a key under a {@link KeyedRule}. */
    PreferenceList preferenceList(byte[] key, int offset, int length, int copies) {
        int[] numbers = new int[activeNodes.listSize(copies)];
        writePreferenceList(0, key, offset, length, numbers, numbers.length);
        return activeNodes.toPreferenceList(numbers, copies);
    }

    private void writePreferenceList(long position, byte[] key, int offset, int length, int[] result, int size) {
        if (ranker instanceof NumberedRanker numbered) {
            NodeOrder indexesInIdOrder = (first, step) -> nodeIndexes[numbered.candidate(position, first, step)];
            activeNodes.writePreferenceList(indexesInIdOrder, ranker.first(position), numbered.steps(), result, size);
        } else {
            int[] ranked = rank(position, key, offset, length, size == 0 ? 0 : activeNodes.count());
            activeNodes.writePreferenceList((cell, step) -> ranked[step], 0, ranked.length, result, size);
        }
    }

    /** Returns the ranked nodes as candidates for an explanation. */
    Stream<LookupTracer.Candidate> candidates(long position, byte[] key) {
        int[] ranked = rank(position, key, 0, key.length, activeNodes.count());
        return IntStream.range(0, ranked.length)
                .mapToObj(i -> new LookupTracer.Candidate(activeNodes.node(ranked[i]), "rank " + (i + 1)));
    }

    /** Returns the owner of a key under a {@link KeyedRule}. */
    Node owner(byte[] key, int offset, int length) {
        return activeNodes.node(activeNodes.count() == 0 ? 0 : rank(0, key, offset, length, 1)[0]);
    }

    private void requirePositions() {
        if (needsWholeKey) {
            throw positionsUnsupported();
        }
    }

    UnsupportedOperationException positionsUnsupported() {
        return new UnsupportedOperationException("a placement with " + ranking.canonical()
                + " hashes the whole key for each node and does not support positions: look up the key instead");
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
        BigInteger sum = Arrays.stream(weights).reduce(BigInteger.ZERO, BigInteger::add);
        return Arrays.stream(weights).map(weight -> Share.of(weight, sum)).toList();
    }

    @Override
    public Node ownerAt(long position) {
        return activeNodes.node(ownerNumberAt(position));
    }

    @Override
    public int ownerNumberAt(long position) {
        requirePositions();
        return ranker == null ? 0 : nodeIndexes[ranker.first(position)];
    }

    @Override
    public void writeOwnerNumbersAt(long position, int[] result, int size) {
        requirePositions();
        writePreferenceList(position, NO_KEY, 0, 0, result, size);
    }
}
