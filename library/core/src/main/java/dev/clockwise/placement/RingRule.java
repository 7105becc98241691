package dev.clockwise.placement;

import dev.clockwise.Footprint;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.internal.placement.ActiveNodes;
import dev.clockwise.internal.placement.ArcCompiler;
import dev.clockwise.internal.placement.Boundary;
import dev.clockwise.internal.placement.GivenPoints;
import dev.clockwise.internal.placement.LabelTemplate;
import dev.clockwise.internal.placement.LabeledPoints;
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.internal.placement.LookupTracer;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.PointCount;
import dev.clockwise.internal.placement.PointRule;
import dev.clockwise.internal.placement.PositionPlacement;
import dev.clockwise.internal.placement.RingArcs;
import dev.clockwise.internal.placement.RingPoints;
import dev.clockwise.internal.placement.RingUpdate;
import dev.clockwise.internal.placement.Tie;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Describes a hash ring: how its points (virtual nodes) are labeled and hashed, how many each node has, and which point
 * owns a position.
 *
 * <p>{@link #NATIVE} is Clockwise's own ring, version 1. Describe any other ring by overriding its settings:
 *
 * <pre>{@code
 * RingRule homeGrown = RingRule.of(PositionHash.of(HashFunction.MD5, DigestCut.first(4), Space.bits(32)))
 *         .withLabel("{id}#{i}")
 *         .withPoints(100)
 *         .withBoundary(Boundary.STRICTLY_AFTER);
 * }</pre>
 *
 * <p>By default a node of weight w has {@code points * w} points, rounded half up, and every active node has at least
 * one. Out-of-range settings throw {@link IllegalArgumentException}. Immutable and thread-safe.
 *
 * @param keyHash maps keys to positions; its space and signedness apply to the whole ring
 * @param pointRule generates each node's points
 * @param boundary selects the point that owns a position
 * @param tie selects the owner if several nodes have a point at the same position
 * @param maxPoints the maximum number of points that {@link #place} will build; does not affect ownership
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden
public record RingRule(PositionHash keyHash, PointRule pointRule, Boundary boundary, Tie tie, int maxPoints)
        implements NativeRule {

    /** The default number of points per unit of weight. */
    public static final int DEFAULT_POINTS = 160;

    /** The default limit on the total number of points. */
    public static final int DEFAULT_MAX_POINTS = 1 << 20;

    /** The highest allowed value of {@link #maxPoints}. */
    public static final int LARGEST_MAX_POINTS = 1 << 28;

    /**
     * The default ring, version 1: {@value #DEFAULT_POINTS} points per unit of weight, XXH3-64 and
     * the first point at or after a position as its owner.
     */
    public static final RingRule NATIVE = of(PositionHash.NATIVE);

    /** The default ring with {@linkplain Node#points() explicit points} instead of points generated from node ids. */
    public static final RingRule TOKENS = NATIVE.withGivenPoints();

    /**
     * Range partitioning with the default key hash. A node's explicit points are the starts of its ranges, and a key
     * belongs to the last start at or before its position, wrapping around to the highest. Weights only distinguish
     * active from drained nodes. A removed node's ranges merge into the preceding ranges.
     *
     * @hidden internal
     */
    public static final RingRule RANGE = TOKENS.withBoundary(Boundary.AT_OR_BEFORE);

    /**
     * Validates {@code maxPoints} and adapts the point rule to the key hash's space.
     *
     * @hidden internal
     */
    public RingRule {
        RingPoints.requireCount("maxPoints", maxPoints);
        if (pointRule instanceof LabeledPoints labels) {
            pointRule = labels.inSpaceOf(keyHash);
        } else if (pointRule instanceof GivenPoints) {
            pointRule = new GivenPoints(keyHash.space());
        }
    }

    /**
     * Creates a ring with default settings that uses the given hash for keys and labels. The hash tag, prefix and salt
     * apply only to keys.
     */
    public static RingRule of(PositionHash hash) {
        return new RingRule(hash, LabeledPoints.of(hash), Boundary.AT_OR_AFTER, Tie.LOWEST_ID, DEFAULT_MAX_POINTS);
    }

    /** Creates a default ring with the given number of points per unit of weight. */
    public static RingRule ofPoints(int points) {
        return NATIVE.withPoints(points);
    }

    /** Returns a copy that uses the given hash space. */
    public RingRule withSpace(Space space) {
        return new RingRule(keyHash.withSpace(space), pointRule, boundary, tie, maxPoints);
    }

    /** Returns a copy with the given key hash, including its tag and salt. The ring's space is unchanged. */
    public RingRule withKeyHash(PositionHash hash) {
        return new RingRule(hash.withSpace(keyHash.space()), pointRule, boundary, tie, maxPoints);
    }

    /** Returns a copy that uses the given hash tag, or hashes whole keys if it is null. */
    public RingRule withTag(@Nullable HashTag tag) {
        return withKeyHash(keyHash.withTag(tag));
    }

    @Override
    public RingRule withSalt(@Nullable String salt) {
        return new RingRule(keyHash.withSalt(salt), pointRule, boundary, tie, maxPoints);
    }

    /** Returns a copy with the given hash for point labels. The ring's space is unchanged. */
    public RingRule withPointHash(PositionHash hash) {
        return withPointRule(new LabeledPoints(hash, pointsPerLabel(), label(), points(), count()));
    }

    /** Returns a copy that derives the given number of points from each label's digest. */
    public RingRule withPointsPerLabel(int perLabel) {
        return withPointRule(new LabeledPoints(pointHash(), perLabel, label(), points(), count()));
    }

    /**
     * Returns a copy with the given label template. If the template has no label number, first reduce {@link #points}
     * to at most {@link #pointsPerLabel}.
     *
     * @hidden internal
     */
    public RingRule withLabel(LabelTemplate label) {
        return withPointRule(new LabeledPoints(pointHash(), pointsPerLabel(), label, points(), count()));
    }

    /** Returns a copy with the given label template. {@code specs/formats/topology-v1.md} lists the placeholders. */
    public RingRule withLabel(String template) {
        return withLabel(LabelTemplate.parse(template));
    }

    /** Returns a copy that generates the given number of points per unit of weight from labels. */
    public RingRule withPoints(int points) {
        return withPointRule(new LabeledPoints(pointHash(), pointsPerLabel(), label(), points, count()));
    }

    /**
     * Returns a copy with the given rule for converting weights to point counts.
     *
     * @hidden internal
     */
    public RingRule withCount(PointCount count) {
        return withPointRule(new LabeledPoints(pointHash(), pointsPerLabel(), label(), points(), count));
    }

    /** Returns a copy that uses the nodes' explicit points. Weights then only distinguish active from drained nodes. */
    public RingRule withGivenPoints() {
        return withPointRule(new GivenPoints(keyHash.space()));
    }

    /**
     * Returns a copy with the given point rule.
     *
     * @hidden internal
     */
    public RingRule withPointRule(PointRule pointRule) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /**
     * Returns a copy with the given boundary rule.
     *
     * @hidden internal
     */
    public RingRule withBoundary(Boundary boundary) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /**
     * Returns a copy with the given tie-breaking rule.
     *
     * @hidden internal
     */
    public RingRule withTie(Tie tie) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /** Returns a copy with the given limit on the total number of points. */
    public RingRule withMaxPoints(int maxPoints) {
        return new RingRule(keyHash, pointRule, boundary, tie, maxPoints);
    }

    /** Returns the label settings, or the defaults if this ring does not use labels. */
    private LabeledPoints labels() {
        return pointRule instanceof LabeledPoints labels ? labels : LabeledPoints.of(keyHash);
    }

    /**
     * Returns {@code ring}, {@code tokens} or {@code range} for the predefined rings, and {@code custom-ring} for any
     * other.
     */
    @Override
    public String type() {
        return isNative() ? "ring" : isTokens() ? "tokens" : isRange() ? "range" : "custom-ring";
    }

    /** Returns whether this is {@link #NATIVE}, ignoring the salt, the number of points and {@code maxPoints}. */
    public boolean isNative() {
        return hasLabels() && equalsExceptSalt(ofPoints(points()));
    }

    /** Returns whether this is {@link #TOKENS}, ignoring the salt and {@code maxPoints}. */
    public boolean isTokens() {
        return hasGivenPoints() && equalsExceptSalt(TOKENS);
    }

    /** Returns whether this is {@link #RANGE}, ignoring the salt and {@code maxPoints}. */
    public boolean isRange() {
        return hasGivenPoints() && equalsExceptSalt(RANGE);
    }

    private boolean equalsExceptSalt(RingRule predefined) {
        return withSalt(null).canonical().equals(predefined.canonical());
    }

    /** Returns the hash that maps a label to its first point. */
    public PositionHash pointHash() {
        return labels().hash();
    }

    /** Returns the number of points taken from consecutive slices of each label's digest. */
    public int pointsPerLabel() {
        return labels().perLabel();
    }

    /**
     * Returns the label template.
     *
     * @hidden internal
     */
    public LabelTemplate label() {
        return labels().label();
    }

    /**
     * Returns the base point count that {@link #count} scales, normally per unit of weight. Unused unless
     * {@link #hasLabels}.
     */
    public int points() {
        return labels().points();
    }

    /**
     * Returns the rule that converts weights to point counts. Unused unless {@link #hasLabels}.
     *
     * @hidden internal
     */
    public PointCount count() {
        return labels().count();
    }

    /** Returns whether points are generated by hashing labels. */
    public boolean hasLabels() {
        return pointRule instanceof LabeledPoints;
    }

    /** Returns whether the ring uses each node's {@linkplain Node#points() explicit points}. */
    public boolean hasGivenPoints() {
        return pointRule instanceof GivenPoints;
    }

    @Override
    public Optional<Space> spaceOfGivenPoints() {
        return hasGivenPoints() ? Optional.of(keyHash.space()) : Optional.empty();
    }

    /** Returns true only for a {@link #TOKENS} ring. In other rings, explicit points are considered user-defined. */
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

    /**
     * Returns the attributes used in labels, plus {@code order} if ties are broken by list order.
     */
    @Override
    public List<String> attributes() {
        Stream<String> labelAttributes = hasLabels() ? label().attributes().stream() : Stream.of();
        Stream<String> tieAttributes = tie.usesListOrder() ? Stream.of(Listing.ORDER) : Stream.of();
        return Stream.concat(labelAttributes, tieAttributes).distinct().sorted().toList();
    }

    @Override
    public Footprint footprint(Topology topology) {
        if (attributes().contains(Listing.ORDER)) {
            Listing.requireDistinct(topology);
        }
        List<Node> nodes = topology.nodes().stream().filter(Node::isActive).toList();
        int total = RingPoints.countPoints(this, pointRule.maker(topology), nodes);
        int active = nodes.size();
        if (active < 2) {
            return RingArcs.footprint(keyHash.space(), 0, active);
        }
        if (total == 0) {
            throw new IllegalArgumentException(
                    "a ring must have at least one point (no active node has enough weight for one):"
                            + " raise the weights or the points; nothing was built");
        }
        return RingArcs.footprint(keyHash.space(), total, active);
    }

    @Override
    public Placement place(Topology topology) {
        return build(topology, null);
    }

    /** Reuses the points of unchanged nodes, if they do not depend on the other nodes. */
    @Override
    public Placement patch(Placement before, Topology after) {
        boolean patchable = before.topology().rule().equals(this) && RingUpdate.supports(this);
        return build(after, patchable && Ownership.of(before) instanceof RingArcs arcs ? arcs : null);
    }

    private Placement build(Topology topology, @Nullable RingArcs previous) {
        Footprint footprint = footprint(topology);
        ActiveNodes activeNodes = new ActiveNodes(topology);
        RingArcs arcs = null;
        if (activeNodes.count() < 2) {
            arcs = RingArcs.singleOwner(keyHash.space(), activeNodes);
        } else if (previous != null) {
            arcs = RingUpdate.tryApply(this, previous, activeNodes, (int) footprint.points());
        }
        if (arcs == null) {
            arcs = new ArcCompiler(this, new RingPoints(this, topology, activeNodes)).compile(activeNodes);
        }
        return new PositionPlacement(
                topology, keyHash, arcs, footprint, LookupTracer.ofRing(this, topology, activeNodes));
    }

    @Override
    public String toString() {
        return type() + " " + canonical();
    }
}
