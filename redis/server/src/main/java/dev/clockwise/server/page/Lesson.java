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
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.internal.placement.Partition;
import dev.clockwise.load.SubKeys;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.server.json.ExplanationJson;
import dev.clockwise.server.json.Inline;
import dev.clockwise.topology.document.TopologyDocument;
import java.nio.charset.StandardCharsets;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/**
 * The sample data for the lesson, the web UI's interactive tutorial on consistent hashing: nodes A to E and keys
 * {@code user:0}, {@code user:1}, … on a textbook MD5 ring. Independent of the router's real topology. Thread-safe.
 */
public final class Lesson {

    private static final String DOCUMENT = """
            clockwise: 1
            nodes: []
            placement: { type: custom-ring, hash: md5, cut: { bytes: 4 }, space: 2^32, label: "{id}#{i}", points: N }
            """;

    private static final int MAX_LABELED_POINTS = 20;

    private static final String HOT_KEY = "user:42";

    private static final PositionHash HASH = ring(List.of(), 1).advanced().keyHash();

    private static final long[] DRAWN_KEY_POSITIONS = positions(1_000);

    /** Lazily computed positions of the larger key set that is used to measure balance. */
    private static final class CountedKeys {
        static final long[] POSITIONS = positions(100_000);
    }

    /** The angles of the 1,000 keys that the page draws, as fractions of a full turn. */
    public record Keys(List<Double> turns) {}

    /** A value before and after a change. */
    public record Change<T>(T before, T after) {}

    /** A point of the ring. */
    public record Point(Node node, double turn) {}

    /** The diagram of a change, the ring's points, and one letter for the owner of each drawn key. */
    public record Frame(@Inline MovementDiagram.Frame diagram, Change<List<Point>> points, Change<String> keys) {}

    /** One letter for the second node of each drawn key and each point, or for the first if there is only one. */
    public record Replicas(String keys, String points) {}

    /** How many of the sample keys each node owns. */
    public record KeyCounts(int keys, Map<String, Long> owned) {}

    /** The requests that each node serves, and the positions of the hot key or its sub-keys. */
    public record HotKeyLoad(String key, int hotRequests, Map<String, Long> served, List<Point> parts) {}

    /** The output of {@code explain --json}, and the angles of the key and of each lookup step. */
    public record Lookup(@Inline ExplanationJson explanation, double turn, List<Double> turns) {}

    private Lesson() {}

    /** Returns the lesson's ring rule with the given number of points per unit of weight. */
    public static PlacementRule rule(int points) {
        return TopologyDocument.parse(DOCUMENT.replace("points: N", "points: " + points), "the lesson")
                .rule();
    }

    /** Places nodes on the lesson's ring. Each id must be a single letter. */
    public static Placement ring(List<Node> nodes, int points) {
        return Placement.of(Topology.of(rule(points), nodes));
    }

    private static long[] positions(int keys) {
        return IntStream.range(0, keys)
                .mapToObj(i -> ("user:" + i).getBytes(StandardCharsets.UTF_8))
                .mapToLong(key -> HASH.positionAsLong(key, 0, key.length))
                .toArray();
    }

    public static Keys keys() {
        return new Keys(Arrays.stream(DRAWN_KEY_POSITIONS)
                .mapToObj(Position::of)
                .map(Lesson::drawnTurn)
                .toList());
    }

    /** Four decimal places are accurate to a tenth of a pixel. */
    private static double drawnTurn(Position position) {
        return Math.round(MovementDiagram.toTurns(HASH.space(), position) * 1e4) / 1e4;
    }

    public static Frame change(Placement before, Placement after) {
        return new Frame(
                new MovementDiagram(Movement.between(before, after), Integer.MAX_VALUE).frame(),
                new Change<>(drawnPoints(before), drawnPoints(after)),
                owners(before, after));
    }

    /** Returns the owner of each drawn key under modulo hashing over the same nodes. */
    public static Change<String> moduloOwners(Placement before, Placement after) {
        ModuloRule modulo = new ModuloRule(HASH);
        return owners(modulo.place(before.topology()), modulo.place(after.topology()));
    }

    /** Returns the owner of each drawn key under the given rule, with the nodes in list order. */
    public static Change<String> owners(PlacementRule rule, List<Node> before, List<Node> after) {
        return new Change<>(ownerLetters(rule, before), ownerLetters(rule, after));
    }

    private static String ownerLetters(PlacementRule rule, List<Node> nodes) {
        List<Node> numbered = IntStream.range(0, nodes.size())
                .mapToObj(i -> nodes.get(i).withAttribute(Listing.ORDER, Integer.toString(i)))
                .toList();
        Placement placement =
                Placement.of(Topology.of(rule, rule.attributes().contains(Listing.ORDER) ? numbered : nodes));
        return drawnKeyOwners(placement).map(Node::id).collect(Collectors.joining());
    }

    /** Returns the owner of each drawn key, under any hash function. */
    static Stream<Node> drawnKeyOwners(Placement placement) {
        return IntStream.range(0, DRAWN_KEY_POSITIONS.length).mapToObj(i -> placement.owner("user:" + i));
    }

    public static Replicas replicas(Placement ring) {
        Function<Position, String> replica = position -> {
            PreferenceList owners = ring.advanced().ownersAt(position, 2);
            return owners.get(owners.size() - 1).id();
        };
        return new Replicas(
                Arrays.stream(DRAWN_KEY_POSITIONS)
                        .mapToObj(Position::of)
                        .map(replica)
                        .collect(Collectors.joining()),
                points(ring).keySet().stream().map(replica).collect(Collectors.joining()));
    }

    /** Returns the points of a ring, or an empty map if there are too many to label. */
    private static Map<Position, Node> points(Placement ring) {
        Map<Position, Node> points = new TreeMap<>();
        Position from = Position.of(0);
        boolean canLabel = ((Partition) Ownership.of(ring)).cells() <= MAX_LABELED_POINTS;
        while (canLabel) {
            Explanation.Step next = ring.advanced().explainAt(from, 1).walk().get(0);
            Position point = Objects.requireNonNull(next.position());
            if (points.put(point, next.node()) != null) {
                break; // wrapped around
            }
            from = Position.of(point.low() + 1);
        }
        return points;
    }

    private static List<Point> drawnPoints(Placement ring) {
        return points(ring).entrySet().stream()
                .map(point -> new Point(
                        point.getValue(),
                        MovementDiagram.rounded(MovementDiagram.toTurns(HASH.space(), point.getKey()))))
                .toList();
    }

    private static Change<String> owners(Placement before, Placement after) {
        return new Change<>(ownerLetters(before), ownerLetters(after));
    }

    private static String ownerLetters(Placement placement) {
        return Arrays.stream(DRAWN_KEY_POSITIONS)
                .mapToObj(position -> placement.advanced().ownerAt(position).id())
                .collect(Collectors.joining());
    }

    public static KeyCounts keyCounts(Placement ring) {
        return new KeyCounts(
                CountedKeys.POSITIONS.length,
                countById(Arrays.stream(CountedKeys.POSITIONS).mapToObj(ring.advanced()::ownerAt)));
    }

    private static Map<String, Long> countById(Stream<Node> nodes) {
        return nodes.collect(Collectors.groupingBy(Node::id, TreeMap::new, Collectors.counting()));
    }

    /**
     * Returns how many requests each node serves if every drawn key is requested once, and one of them as often again as
     * all together. With more than one sub-key, those additional requests go to the sub-keys in turn.
     */
    public static HotKeyLoad hotKeyLoad(Placement ring, int subKeys) {
        List<String> names =
                subKeys == 1 ? List.of(HOT_KEY) : SubKeys.of(subKeys).names(HOT_KEY);
        int hotRequests = DRAWN_KEY_POSITIONS.length;
        Map<String, Long> served = countById(Stream.concat(
                Arrays.stream(DRAWN_KEY_POSITIONS).mapToObj(ring.advanced()::ownerAt),
                IntStream.range(0, hotRequests).mapToObj(i -> ring.owner(names.get(i % subKeys)))));
        List<Point> parts = names.stream()
                .map(name -> name.getBytes(StandardCharsets.UTF_8))
                .map(key -> HASH.position(key, 0, key.length))
                .map(position -> new Point(ring.advanced().ownerAt(position), drawnTurn(position)))
                .toList();
        return new HotKeyLoad(HOT_KEY, hotRequests, served, parts);
    }

    public static Lookup lookup(Placement ring, byte[] key, int copies) {
        Explanation explanation = ring.advanced().explain(key, copies);
        Space space = HASH.space();
        return new Lookup(
                ExplanationJson.of(explanation),
                MovementDiagram.toTurns(space, Objects.requireNonNull(explanation.position())),
                explanation.walk().stream()
                        .map(step -> MovementDiagram.toTurns(space, Objects.requireNonNull(step.position())))
                        .toList());
    }
}
