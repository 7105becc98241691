package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A ring as data: how points (virtual nodes) are labelled, hashed and cut, how many a node has, and which point owns a position.
 *
 * <p>{@link #NATIVE} is the native ring, version 1. Any other ring is described by changing parts of it:
 *
 * <pre>{@code
 * RingRule homeGrown = RingRule.of(PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.bits(32)))
 *         .withLabel("{id}#{i}")
 *         .withPoints(100)
 *         .withBoundary(Boundary.STRICTLY_AFTER);
 * }</pre>
 *
 * <p>By default a node of weight w has {@code points * w} points, rounded half up. An active node has at least one.
 * A part that is out of range is refused with {@link IllegalArgumentException}. Immutable and thread-safe.
 *
 * @param keyHash how a key becomes a position; its space and its sign are those of the whole ring
 * @param pointRule how the nodes get their points
 * @param boundary which point owns a position
 * @param tie which node owns a point that several nodes have
 * @param maxPoints the most points that {@link #place} builds; it decides no owner
 */
public record RingRule(PositionHash keyHash, PointRule pointRule, Boundary boundary, Tie tie, int maxPoints)
        implements PlacementRule {

    /** Points per unit of weight in a native ring, unless asked otherwise. */
    public static final int DEFAULT_POINTS = 160;

    /** The greatest number of points in a ring, unless asked otherwise. */
    public static final int DEFAULT_MAX_POINTS = 1 << 20;

    /** The greatest cap that can be asked for. */
    public static final int LARGEST_MAX_POINTS = 1 << 28;

    /** The native ring, version 1: {@value #DEFAULT_POINTS} points per unit of weight, XXH3-64, at or after. */
    public static final RingRule NATIVE = of(PositionHash.NATIVE);

    /**
     * The native ring with the points that its nodes name ({@link Node#points()}), instead of points made from their
     * ids.
     */
    public static final RingRule TOKENS = NATIVE.withGivenPoints();

    /**
     * A sorted list that is sliced: a node's points are the starts of its slices in the native space, and a key belongs
     * to the last start at or before its position, below the lowest one to the highest. Weights only distinguish drained nodes
     * from active ones; a node that leaves gives its slices to the neighbours below.
     */
    public static final RingRule RANGE = TOKENS.withBoundary(Boundary.AT_OR_BEFORE);

    /** Checks the cap, and brings the points into the space of the keys. */
    public RingRule {
        requireCount("maxPoints", maxPoints);
        if (pointRule instanceof LabelledPoints labels) {
            pointRule = labels.inSpaceOf(keyHash);
        } else if (pointRule instanceof GivenPoints) {
            pointRule = new GivenPoints(keyHash.space());
        }
    }

    static void requireCount(String what, int count) {
        if (count < 1 || count > LARGEST_MAX_POINTS) {
            throw new IllegalArgumentException(
                    what + " must be from 1 to " + LARGEST_MAX_POINTS + " (was " + count + ")");
        }
    }

    /** The native ring with another hash for keys and labels. A tag or a prefix applies to keys only. */
    public static RingRule of(PositionHash hash) {
        return new RingRule(hash, LabelledPoints.of(hash), Boundary.AT_OR_AFTER, Tie.LOWEST_ID, DEFAULT_MAX_POINTS);
    }

    /** The native ring with another number of points per unit of weight. */
    public static RingRule ofPoints(int points) {
        return NATIVE.withPoints(points);
    }

    /** This ring in another space. */
    public RingRule withSpace(Space space) {
        return new RingRule(keyHash.withSpace(space), pointRule, boundary, tie, maxPoints);
    }

    /** This ring with another hash for keys. The ring keeps its space. */
    public RingRule withKeyHash(PositionHash hash) {
        return new RingRule(hash.withSpace(keyHash.space()), pointRule, boundary, tie, maxPoints);
    }

    /** This ring with only the tagged part of a key hashed; null hashes the whole key. */
    public RingRule withTag(@Nullable HashTag tag) {
        return withKeyHash(keyHash.withTag(tag));
    }

    /** This ring with another hash for labels. The ring keeps its space. */
    public RingRule withPointHash(PositionHash hash) {
        return withPointRule(new LabelledPoints(hash, pointsPerLabel(), label(), points(), count()));
    }

    /** This ring with so many points cut from the digest of each label. */
    public RingRule withPointsPerLabel(int perLabel) {
        return withPointRule(new LabelledPoints(pointHash(), perLabel, label(), points(), count()));
    }

    /** This ring with other labels. For a label without a number, lower the points first. */
    public RingRule withLabel(LabelTemplate label) {
        return withPointRule(new LabelledPoints(pointHash(), pointsPerLabel(), label, points(), count()));
    }

    /** This ring with other labels, written as a {@link LabelTemplate}. */
    public RingRule withLabel(String template) {
        return withLabel(LabelTemplate.parse(template));
    }

    /** This ring with so many points per unit of weight, made from labels. */
    public RingRule withPoints(int points) {
        return withPointRule(new LabelledPoints(pointHash(), pointsPerLabel(), label(), points, count()));
    }

    /** This ring with another way from weights to numbers of points. */
    public RingRule withCount(PointCount count) {
        return withPointRule(new LabelledPoints(pointHash(), pointsPerLabel(), label(), points(), count));
    }

    /** This ring with the points that its nodes name. Weights then only report which nodes are drained. */
    public RingRule withGivenPoints() {
        return withPointRule(new GivenPoints(keyHash.space()));
    }

    /** This ring with points that are made in another way. */
    public RingRule withPointRule(PointRule pointRule) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /** This ring with another boundary. */
    public RingRule withBoundary(Boundary boundary) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /** This ring with another winner of ties. */
    public RingRule withTie(Tie tie) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /** This ring with another cap on its points. */
    public RingRule withMaxPoints(int maxPoints) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /** A ring without labels answers with the native ones. */
    private LabelledPoints labels() {
        return pointRule instanceof LabelledPoints labels ? labels : LabelledPoints.of(keyHash);
    }

    /**
     * {@code ring} for a native ring, {@code tokens} for one whose points are given, {@code range} where those start
     * slices, {@code custom-ring} for any other.
     */
    @Override
    public String type() {
        return isNative() ? "ring" : isTokens() ? "tokens" : isRange() ? "range" : "custom-ring";
    }

    /** Whether this is the native ring, whatever its number of points. */
    public boolean isNative() {
        return hasLabels() && canonical().equals(ofPoints(points()).canonical());
    }

    /** Whether this is {@link #TOKENS}, whatever its greatest number of points. */
    public boolean isTokens() {
        return hasGivenPoints() && canonical().equals(TOKENS.canonical());
    }

    /** Whether this is {@link #RANGE}, whatever its greatest number of points. */
    public boolean isRange() {
        return hasGivenPoints() && canonical().equals(RANGE.canonical());
    }

    /** How a label becomes the first of its points. */
    public PositionHash pointHash() {
        return labels().hash();
    }

    /** How many points one label gives, by consecutive cuts of its digest. */
    public int pointsPerLabel() {
        return labels().perLabel();
    }

    /** How labels are spelled. */
    public LabelTemplate label() {
        return labels().label();
    }

    /** Points per unit of weight, or what else {@link #count} says; not used where labels make no points. */
    public int points() {
        return labels().points();
    }

    /** How weights become numbers of points; not used where labels make no points. */
    public PointCount count() {
        return labels().count();
    }

    /** Whether points are made from labels, so that these, their hash and their number decide. */
    public boolean hasLabels() {
        return pointRule instanceof LabelledPoints;
    }

    /** Whether each node names its own points ({@link Node#points()}), so that labels, weights and counts make none. */
    public boolean hasGivenPoints() {
        return pointRule instanceof GivenPoints;
    }

    @Override
    public Optional<Space> spaceOfGivenPoints() {
        return hasGivenPoints() ? Optional.of(keyHash.space()) : Optional.empty();
    }

    /** Whether these are tokens; the points of other rings with given points are as their user gives them. */
    @Override
    public boolean isPlanned() {
        return isTokens();
    }

    @Override
    public List<String> canonical() {
        return List.of("key-hash=" + keyHash, pointRule.canonical(), "boundary=" + boundary, "tie=" + tie);
    }

    @Override
    public List<String> allOptions() {
        List<String> options = new ArrayList<>(canonical());
        options.add("max-points=" + maxPoints);
        return options;
    }

    /** What labels are spelled with, and the place in the {@linkplain Listing list} where ties go by that. */
    @Override
    public List<String> attributes() {
        Stream<String> ofLabels = hasLabels() ? label().attributes().stream() : Stream.of();
        Stream<String> ofTies = tie.isListed() ? Stream.of(Listing.ORDER) : Stream.of();
        return Stream.concat(ofLabels, ofTies).distinct().sorted().toList();
    }

    @Override
    public Footprint footprint(Topology topology) {
        if (attributes().contains(Listing.ORDER)) {
            Listing.requireDistinct(topology);
        }
        List<Node> nodes = topology.nodes().stream().filter(Node::isActive).toList();
        int total = countPoints(pointRule.maker(topology), nodes);
        int active = nodes.size();
        if (active < 2) {
            return RingArcs.footprint(keyHash.space(), 0, active);
        }
        if (total == 0) {
            throw new IllegalArgumentException(
                    "a ring must have a point (no active node has weight enough for one): raise the"
                            + " weights or the points; nothing was built");
        }
        return RingArcs.footprint(keyHash.space(), total, active);
    }

    /** How many points the active nodes have together. Refuses more than the cap. */
    int countPoints(PointRule.Maker maker, List<Node> active) {
        BigInteger total = BigInteger.ZERO;
        for (Node node : active) {
            total = total.add(BigInteger.valueOf(maker.count(node)));
        }
        if (total.compareTo(BigInteger.valueOf(maxPoints)) > 0) {
            BigInteger bytes = total.multiply(BigInteger.valueOf(RingArcs.bytesOfPoint(keyHash.space())));
            throw new IllegalArgumentException("a ring has at most " + maxPoints + " points (" + total
                    + " were asked for, about " + bytes
                    + " bytes): lower points or weights, or raise maxPoints; nothing was built");
        }
        return total.intValue();
    }

    @Override
    public Placement place(Topology topology) {
        Footprint footprint = footprint(topology);
        ActiveNodes members = new ActiveNodes(topology);
        RingArcs arcs = members.count() < 2
                ? RingArcs.whole(keyHash.space(), members)
                : new ArcCompiler(this, new RingPoints(this, topology, members)).compile(members);
        return new PositionPlacement(topology, keyHash, arcs, footprint, Walk.ofRing(this, topology, members));
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
