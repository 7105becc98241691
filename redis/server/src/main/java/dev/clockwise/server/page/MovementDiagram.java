package dev.clockwise.server.page;

import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.internal.movement.Arc;
import dev.clockwise.internal.placement.Ownership;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Converts a key movement to the JSON that the web UI draws: nodes with their shares, and arcs with their owners before
 * and after. Angles are fractions of a full turn, from 0 to 1.
 *
 * <p>The <em>ring</em> layout draws each arc at its hash position. If the placement has no arcs or too many, the
 * <em>wheel</em> layout is used instead: a pie chart with the moving shares first. Immutable.
 */
public final class MovementDiagram {

    /** The node index for keys without an owner. */
    private static final int NO_OWNER = -1;

    /** The node index for a merged segment whose keys go to several nodes. */
    private static final int SEVERAL_OWNERS = -2;

    /** An arc's start and the indexes of its owners. The arcs cover the ring, so each ends where the next one starts. */
    public record DrawnArc(double from, int before, int after) {}

    /** A node's share, and the share that its weight asks for. */
    public record DrawnShare(double share, double asked) {}

    /** A node's shares before and after the movement, which are null while it is absent. */
    public record DrawnNode(
            String id,
            @Nullable DrawnShare before,
            @Nullable DrawnShare after) {}

    /** The diagram. */
    public record Frame(String layout, String method, double moved, List<DrawnNode> nodes, List<DrawnArc> arcs) {}

    /** A wheel segment that has not been positioned yet. */
    private record Segment(double share, int before, int after) {}

    private final Movement movement;
    private final int maxArcs;
    private final Map<String, Balance.NodeShare> before;
    private final Map<String, Balance.NodeShare> after;
    private final List<String> ids;
    private final Map<String, Integer> indexById = new HashMap<>();

    /**
     * Creates the diagram of a movement.
     *
     * @param maxArcs the number of arcs above which the wheel layout is used; also the number of flows above which
     *     smaller ones are merged
     */
    public MovementDiagram(Movement movement, int maxArcs) {
        this.movement = movement;
        this.maxArcs = maxArcs;
        before = shares(movement.before());
        after = shares(movement.after());
        ids = Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .toList();
        ids.forEach(id -> indexById.put(id, indexById.size()));
    }

    private static Map<String, Balance.NodeShare> shares(Placement placement) {
        Map<String, Balance.NodeShare> shares = new HashMap<>();
        Balance.of(placement)
                .nodes()
                .forEach(nodeShare -> shares.put(nodeShare.node().id(), nodeShare));
        return shares;
    }

    public Frame frame() {
        boolean useRingLayout = !movement.arcs().isEmpty() && movement.arcs().size() <= maxArcs;
        return new Frame(
                useRingLayout ? "ring" : "wheel",
                movement.method().toString(),
                movement.moved().toDouble(),
                ids.stream()
                        .map(id -> new DrawnNode(id, drawn(before.get(id)), drawn(after.get(id))))
                        .toList(),
                useRingLayout ? layOutRing() : layOutWheel());
    }

    private static @Nullable DrawnShare drawn(Balance.@Nullable NodeShare node) {
        return node == null
                ? null
                : new DrawnShare(node.share().toDouble(), node.ideal().toDouble());
    }

    private List<DrawnArc> layOutRing() {
        Space space = Ownership.of(movement.after()).space();
        List<DrawnArc> arcs = new ArrayList<>();
        for (Arc arc : movement.arcs()) {
            arcs.add(new DrawnArc(rounded(toTurns(space, arc.from())), indexOf(arc.before()), indexOf(arc.after())));
        }
        return arcs;
    }

    private List<DrawnArc> layOutWheel() {
        List<Segment> segments = movingSegments();
        Map<Integer, Double> unmovedShares = new TreeMap<>(Map.of(NO_OWNER, 1.0));
        for (Balance.NodeShare nodeShare : before.values()) {
            unmovedShares.put(indexOf(nodeShare.node()), nodeShare.share().toDouble());
            unmovedShares.merge(NO_OWNER, -nodeShare.share().toDouble(), Double::sum);
        }
        segments.forEach(segment -> unmovedShares.merge(segment.before, -segment.share, Double::sum));
        unmovedShares.values().removeIf(share -> share < 1e-12);
        unmovedShares.forEach((node, share) -> segments.add(new Segment(share, node, node)));

        // Normalize, because sampled flows and exact shares may not add up to exactly 1.
        double total = segments.stream().mapToDouble(Segment::share).sum();
        List<DrawnArc> arcs = new ArrayList<>();
        double from = 0;
        for (Segment segment : segments) {
            arcs.add(new DrawnArc(rounded(from), segment.before, segment.after));
            from += segment.share / total;
        }
        return arcs;
    }

    /** Returns a segment for each of the largest flows, and merges the rest by source node. */
    private List<Segment> movingSegments() {
        List<Segment> segments = new ArrayList<>();
        Map<Integer, Double> mergedShares = new TreeMap<>();
        for (Flow flow : movement.flows()) {
            if (segments.size() < maxArcs) {
                segments.add(new Segment(flow.share().toDouble(), indexOf(flow.from()), indexOf(flow.to())));
            } else {
                mergedShares.merge(indexOf(flow.from()), flow.share().toDouble(), Double::sum);
            }
        }
        segments.sort(Comparator.comparingInt(Segment::after).thenComparingInt(Segment::before));
        mergedShares.forEach((node, share) -> segments.add(new Segment(share, node, SEVERAL_OWNERS)));
        return segments;
    }

    private int indexOf(Node node) {
        return indexById.getOrDefault(node.id(), NO_OWNER);
    }

    /** Returns the angle of a position on the ring, from 0 to 1. */
    static double toTurns(Space space, Position position) {
        return position.toBigInteger().doubleValue() / space.size().doubleValue();
    }

    /** Rounds an angle to five decimal places. The rounding error is far less than one pixel. */
    static double rounded(double turn) {
        return Math.round(turn * 1e5) / 1e5;
    }
}
