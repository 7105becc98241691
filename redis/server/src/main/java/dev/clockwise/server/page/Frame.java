package dev.clockwise.server.page;

import dev.clockwise.Arc;
import dev.clockwise.Balance;
import dev.clockwise.Flow;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Position;
import dev.clockwise.Space;
import dev.clockwise.topology.json.Json;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A movement as the page draws it: the nodes with their shares, and arcs with their owners before and after.
 *
 * <p>On a <em>ring</em> each arc lies at its position. Some rules have no arcs, or too many to see. They get a
 * <em>wheel</em>: first all that moves, then what stays, each part as long as its share. Immutable.
 */
public final class Frame {

    /** In place of a node's number: these keys have no owner. */
    private static final int NOBODY = -1;

    /** In place of a node's number: these keys go to several nodes. */
    private static final int SEVERAL = -2;

    /** An arc in turns, with the numbers of its owners. */
    private record Drawn(double from, double to, int before, int after) {}

    /** A part of the wheel that has no place yet. */
    private record Part(double share, int before, int after) {}

    private final Movement movement;
    private final int mostArcs;
    private final Map<String, Balance.NodeShare> before;
    private final Map<String, Balance.NodeShare> after;
    private final List<String> ids;
    private final Map<String, Integer> numbers = new HashMap<>();

    /**
     * The frame of a movement.
     *
     * @param mostArcs a movement with more arcs becomes a wheel; a wheel with more flows sums up the smaller ones
     */
    public Frame(Movement movement, int mostArcs) {
        this.movement = movement;
        this.mostArcs = mostArcs;
        before = shares(movement.before());
        after = shares(movement.after());
        ids = Stream.concat(before.keySet().stream(), after.keySet().stream())
                .distinct()
                .sorted()
                .toList();
        ids.forEach(id -> numbers.put(id, numbers.size()));
    }

    private static Map<String, Balance.NodeShare> shares(Placement placement) {
        Map<String, Balance.NodeShare> shares = new HashMap<>();
        Balance.of(placement).nodes().forEach(each -> shares.put(each.node().id(), each));
        return shares;
    }

    /** Writes the frame as fields of the object that is open. */
    public void write(Json json) {
        boolean ring = !movement.arcs().isEmpty() && movement.arcs().size() <= mostArcs;
        json.text("layout", ring ? "ring" : "wheel")
                .text("method", movement.method().toString())
                .number("moved", movement.moved().toDouble())
                .objects("nodes", ids, id -> {
                    json.text("id", id);
                    side(json, "before", before.get(id));
                    side(json, "after", after.get(id));
                })
                .objects(
                        "arcs",
                        ring ? ring() : wheel(),
                        arc -> json.number("from", rounded(arc.from))
                                .number("to", rounded(arc.to))
                                .number("before", arc.before)
                                .number("after", arc.after));
    }

    private static void side(Json json, String name, Balance.@Nullable NodeShare node) {
        json.objectOrNull(
                name,
                node,
                owned -> json.number("share", owned.share().toDouble())
                        .number("asked", owned.ideal().toDouble()));
    }

    private List<Drawn> ring() {
        Space space = movement.after().ownership().space();
        double onePosition = 1 / space.size().doubleValue();
        List<Drawn> arcs = new ArrayList<>();
        for (Arc arc : movement.arcs()) {
            int wrap = arc.from().compareTo(arc.to()) > 0 ? 1 : 0;
            double to = turn(space, arc.to()) + onePosition + wrap;
            arcs.add(new Drawn(turn(space, arc.from()), to, number(arc.before()), number(arc.after())));
        }
        return arcs;
    }

    private List<Drawn> wheel() {
        List<Part> parts = moving();
        Map<Integer, Double> staying = new TreeMap<>(Map.of(NOBODY, 1.0));
        for (Balance.NodeShare each : before.values()) {
            staying.put(number(each.node()), each.share().toDouble());
            staying.merge(NOBODY, -each.share().toDouble(), Double::sum);
        }
        parts.forEach(part -> staying.merge(part.before, -part.share, Double::sum));
        staying.values().removeIf(share -> share < 1e-12);
        staying.forEach((node, share) -> parts.add(new Part(share, node, node)));

        // Counted flows do not fit exact shares to the last digit.
        double whole = parts.stream().mapToDouble(Part::share).sum();
        List<Drawn> arcs = new ArrayList<>();
        double from = 0;
        for (Part part : parts) {
            double to = from + part.share / whole;
            arcs.add(new Drawn(from, to, part.before, part.after));
            from = to;
        }
        return arcs;
    }

    /** The largest flows one by one, and the others summed up for the node that they leave. */
    private List<Part> moving() {
        List<Part> parts = new ArrayList<>();
        Map<Integer, Double> smaller = new TreeMap<>();
        for (Flow flow : movement.flows()) {
            if (parts.size() < mostArcs) {
                parts.add(new Part(flow.share().toDouble(), number(flow.from()), number(flow.to())));
            } else {
                smaller.merge(number(flow.from()), flow.share().toDouble(), Double::sum);
            }
        }
        parts.sort(Comparator.comparingInt(Part::after).thenComparingInt(Part::before));
        smaller.forEach((node, share) -> parts.add(new Part(share, node, SEVERAL)));
        return parts;
    }

    private int number(Node node) {
        return numbers.getOrDefault(node.id(), NOBODY);
    }

    /** How far round the ring a position lies, from 0 to 1. */
    static double turn(Space space, Position position) {
        return position.toBigInteger().doubleValue() / space.size().doubleValue();
    }

    /** A millionth of a turn is far less than a pixel. */
    static double rounded(double turn) {
        return Math.round(turn * 1e6) / 1e6;
    }
}
