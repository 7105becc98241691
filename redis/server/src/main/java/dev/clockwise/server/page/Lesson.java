package dev.clockwise.server.page;

import dev.clockwise.Explanation;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Position;
import dev.clockwise.PreferenceList;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.Partition;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.json.ExplanationJson;
import dev.clockwise.topology.json.Json;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * The small world that the scenes teach with: the nodes A to E, the keys {@code user:0}, {@code user:1}, …, and the ring
 * that many articles use. It has nothing to do with the nodes that a router serves. Thread-safe.
 */
public final class Lesson {

    private static final String DOCUMENT = """
            clockwise: 1
            nodes: []
            placement: { type: custom-ring, hash: md5, cut: { bytes: 4 }, space: 2^32, label: "{id}#{i}", points: N }
            """;

    private static final int MOST_POINTS = 20;

    private static final PositionHash HASH = ring(List.of(), 1).keyHash();

    /** The positions of the keys that are drawn. */
    private static final long[] DRAWN = positions(1_000);

    /** The positions of the keys that are counted. They are hashed when a scene first asks for them. */
    private static final class Counted {
        static final long[] POSITIONS = positions(100_000);
    }

    private Lesson() {}

    /** The rule of the lesson's ring, with so many points for each unit of weight. */
    public static PlacementRule rule(int points) {
        return TopologyDocument.parse(DOCUMENT.replace("points: N", "points: " + points), "the lesson")
                .rule();
    }

    /** These nodes on the lesson's ring. Each id is one letter. */
    public static Placement ring(List<Node> nodes, int points) {
        return Placement.of(Topology.of(rule(points), nodes));
    }

    private static long[] positions(int keys) {
        return IntStream.range(0, keys)
                .mapToObj(i -> ("user:" + i).getBytes(StandardCharsets.UTF_8))
                .mapToLong(key -> HASH.positionAsLong(key, 0, key.length))
                .toArray();
    }

    /** Writes where the drawn keys lie. Four digits are right to a tenth of a pixel. */
    public static void keys(Json json) {
        json.array(
                "turns",
                Arrays.stream(DRAWN).mapToObj(Position::of).toList(),
                position -> json.number(Math.round(Frame.turn(HASH.space(), position) * 1e4) / 1e4));
    }

    /** Writes the frame of a change, its points, and who owns each drawn key. */
    public static void frame(Json json, Placement before, Placement after) {
        new Frame(Movement.between(before, after), Integer.MAX_VALUE).write(json);
        json.object("points", () -> {
            points(json, "before", before);
            points(json, "after", after);
        });
        json.object("keys", () -> owners(json, before, after));
    }

    /** Writes who owns each drawn key if modulo places them on the nodes of these rings. */
    public static void modulo(Json json, Placement before, Placement after) {
        ModuloRule modulo = new ModuloRule(HASH);
        owners(json, modulo.place(before.topology()), modulo.place(after.topology()));
    }

    /** Writes who owns each drawn key if another rule places them on these nodes, numbered in their order. */
    public static void owners(Json json, PlacementRule rule, List<Node> before, List<Node> after) {
        json.text("before", letters(rule, before)).text("after", letters(rule, after));
    }

    private static String letters(PlacementRule rule, List<Node> nodes) {
        List<Node> numbered = IntStream.range(0, nodes.size())
                .mapToObj(i -> nodes.get(i).withAttribute(Listing.ORDER, Integer.toString(i)))
                .toList();
        Placement placement =
                Placement.of(Topology.of(rule, rule.attributes().contains(Listing.ORDER) ? numbered : nodes));
        return IntStream.range(0, DRAWN.length)
                .mapToObj(i -> placement.owner("user:" + i).id())
                .collect(Collectors.joining());
    }

    /** Writes who keeps the second copy of each drawn key, and of each point's arc. A single node is its own replica. */
    public static void replicas(Json json, Placement ring) {
        Function<Position, String> replica = position -> {
            PreferenceList holders = ring.ownersAt(position, 2);
            return holders.get(holders.size() - 1).id();
        };
        json.text(
                        "keys",
                        Arrays.stream(DRAWN).mapToObj(Position::of).map(replica).collect(Collectors.joining()))
                .text("points", points(ring).keySet().stream().map(replica).collect(Collectors.joining()));
    }

    /** The points of a ring, or none if they are too many to get a letter each. */
    private static Map<Position, Node> points(Placement ring) {
        Map<Position, Node> points = new TreeMap<>();
        Position from = Position.of(0);
        boolean few = ((Partition) ring.ownership()).cells() <= MOST_POINTS;
        while (few) {
            Explanation.Step next = ring.explainAt(from, 1).walk().get(0);
            Position point = Objects.requireNonNull(next.position());
            if (points.put(point, next.node()) != null) {
                break; // once round
            }
            from = Position.of(point.low() + 1);
        }
        return points;
    }

    private static void points(Json json, String name, Placement ring) {
        json.array(
                name,
                List.copyOf(points(ring).entrySet()),
                point -> json.object(() -> json.node("node", point.getValue())
                        .number("turn", Frame.rounded(Frame.turn(HASH.space(), point.getKey())))));
    }

    private static void owners(Json json, Placement before, Placement after) {
        json.text("before", letters(before)).text("after", letters(after));
    }

    private static String letters(Placement placement) {
        return Arrays.stream(DRAWN)
                .mapToObj(position -> placement.ownerAt(position).id())
                .collect(Collectors.joining());
    }

    /** Writes how many of the counted keys each node owns. */
    public static void count(Json json, Placement ring) {
        Map<String, long[]> owned = new TreeMap<>();
        for (long position : Counted.POSITIONS) {
            owned.computeIfAbsent(ring.ownerAt(position).id(), id -> new long[1])[0]++;
        }
        json.number("keys", Counted.POSITIONS.length)
                .object("owned", () -> owned.forEach((id, keys) -> json.number(id, keys[0])));
    }

    /** Writes what {@code explain --json} prints, and where the key and each step of its walk lie. */
    public static void walk(Json json, Placement ring, byte[] key, int copies) {
        Explanation way = ring.explain(key, copies);
        Space space = HASH.space();
        ExplanationJson.write(json, way);
        json.number("turn", Frame.turn(space, Objects.requireNonNull(way.position())))
                .array(
                        "turns",
                        way.walk(),
                        step -> json.number(Frame.turn(space, Objects.requireNonNull(step.position()))));
    }
}
