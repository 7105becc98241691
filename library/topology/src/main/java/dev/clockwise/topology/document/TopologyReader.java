package dev.clockwise.topology.document;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.RefusedNodeException;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.dialect.DialectRule;
import dev.clockwise.placement.RingRule;
import dev.clockwise.topology.document.Value.Mapping;
import dev.clockwise.topology.document.Value.Scalar;
import dev.clockwise.topology.text.Wording;
import java.time.DateTimeException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Reads a whole document, node by node. For one use, by one thread. */
final class TopologyReader {

    /** The version of the format that is read and written. */
    static final int VERSION = 1;

    private static final String OWNER = "a topology document";
    static final List<String> FIELDS = List.of(
            "clockwise",
            "version",
            "epoch",
            "placement",
            "replicas",
            "nodes",
            "state",
            "next",
            "deadline",
            "held",
            ReplicationFormat.FIELD);
    private static final List<String> NEXT_FIELDS = List.of("epoch", "placement", "replicas", "nodes");

    private final ValueReader values;
    private final Map<String, Place> seen = new LinkedHashMap<>();
    private final List<PlacedNode> nodes = new ArrayList<>();
    private final Map<String, Place> ids = new HashMap<>();
    /** Nodes that stand before the placement, which says how they are read. */
    private final List<Mapping> waiting = new ArrayList<>();

    private PlacementRule rule = RingRule.NATIVE;
    private PlacementFormat<?> format = PlacementFormats.of(rule);
    private int points;
    private long epoch = 1;
    private int replicas = 1;

    private @Nullable Long version;
    private Revision.State state = Revision.State.PLAIN;
    private Optional<Topology> following = Optional.empty();
    private Optional<Instant> deadline = Optional.empty();
    private List<Long> held = List.of();
    private Optional<Replication> replication = Optional.empty();

    TopologyReader(Tokens tokens) {
        this(new ValueReader(tokens));
    }

    private TopologyReader(ValueReader values) {
        this.values = values;
    }

    Revision read() {
        Token root = values.next();
        if (root.kind() == Token.Kind.END) {
            throw root.place().error(OWNER + " must not be empty: begin it with clockwise: " + VERSION);
        }
        if (root.kind() != Token.Kind.MAPPING) {
            throw values.read(root).isNot(OWNER, "a mapping", ": begin it with clockwise: " + VERSION);
        }
        readFields(root, OWNER, FIELDS, List.of("clockwise", "nodes"));
        values.requireEnd();
        Topology topology = topology(root.place());
        try {
            return new Revision(
                    version == null ? epoch : version, topology, state, following, deadline, held, replication);
        } catch (IllegalArgumentException e) {
            Place place = seen.getOrDefault("state", seen.getOrDefault("next", root.place()));
            throw place.error(String.valueOf(e.getMessage()), e);
        }
    }

    private Topology readNext() {
        Token start = values.next();
        if (start.kind() != Token.Kind.MAPPING) {
            values.read(start).mapping("next");
        }
        readFields(start, "next", NEXT_FIELDS, List.of("epoch", "nodes"));
        return topology(start.place());
    }

    private void readFields(Token start, String owner, List<String> known, List<String> required) {
        for (Token name = values.nextName(seen); name != null; name = values.nextName(seen)) {
            Spelling.requireKnown(name.place(), owner, name.text(), known);
            readField(name);
        }
        for (String field : required) {
            if (!seen.containsKey(field)) {
                new Mapping(Map.of(), start.place()).require(owner, field);
            }
        }
    }

    private static Revision.State state(Value value) {
        List<Revision.State> states = List.of(Revision.State.values());
        List<String> words = states.stream().map(Revision.State::word).toList();
        return states.get(words.indexOf(value.word("state", words)));
    }

    private static Instant deadline(Value value) {
        try {
            return Instant.parse(value instanceof Scalar scalar ? scalar.text() : "");
        } catch (DateTimeException e) {
            throw value.isNot("deadline", "a time", ": write it like \"2030-01-31T12:00:00Z\"");
        }
    }

    private static List<Long> digests(Value value) {
        return value.sequence("held").items().stream()
                .map(item -> item.integer("a digest in held", 0, 0xffff_ffffL))
                .toList();
    }

    private void readField(Token name) {
        switch (name.text()) {
            case "clockwise" -> requireVersion(values.read());
            case "version" -> version = values.read().integer("version", 0, Long.MAX_VALUE);
            case "state" -> state = state(values.read());
            case "next" -> following = Optional.of(new TopologyReader(values).readNext());
            case "deadline" -> deadline = Optional.of(deadline(values.read()));
            case "held" -> held = digests(values.read());
            case ReplicationFormat.FIELD -> replication = Optional.of(ReplicationFormat.read(values.read()));
            case "epoch" -> epoch = values.read().integer("epoch", 0, Long.MAX_VALUE);
            case "placement" -> readPlacement(values.read().mapping("placement"));
            case "replicas" -> replicas = (int) values.read().integer("replicas", 1, Topology.MAX_REPLICAS);
            default -> readNodes(values.next());
        }
    }

    private void readPlacement(Mapping placement) {
        format = PlacementFormats.of(placement);
        rule = format.read(new OptionReader(format, placement));
    }

    /** Refuses another version of the format than this program reads. */
    static void requireVersion(Value value) {
        String expected = VERSION + ", the version of the format that this program reads";
        String text = value instanceof Scalar scalar ? scalar.text() : "";
        if (UnquotedText.isInteger(text) && !text.equals(Integer.toString(VERSION))) {
            throw value.isNot(
                    "clockwise", expected, ": use a newer program, or write the document in version " + VERSION);
        }
        if (!UnquotedText.isInteger(text) || ((Scalar) value).quoted()) {
            throw value.isNot("clockwise", expected, ": write it in digits, without quotes");
        }
    }

    private void readNodes(Token first) {
        if (first.kind() != Token.Kind.SEQUENCE) {
            values.read(first).sequence("nodes");
        }
        for (Token next = values.next(); next.kind() != Token.Kind.SEQUENCE_END; next = values.next()) {
            Mapping fields = values.read(next).mapping("a node");
            if (seen.containsKey("placement")) {
                add(fields);
            } else {
                waiting.add(fields);
            }
        }
    }

    private void add(Mapping fields) {
        PlacedNode placed = NodeReader.read(fields, format);
        Node node = placed.node();
        Place earlier = ids.putIfAbsent(node.id(), placed.id());
        if (earlier != null) {
            throw placed.id()
                    .error("node ids must be distinct (" + Wording.quoted(node.id()) + " is on line " + earlier.line()
                            + " already): rename or remove one");
        }
        points += node.points().size();
        if (points > TopologyDocument.MAX_POINTS) {
            throw NodeCensus.tooManyPoints(placed.points());
        }
        nodes.add(placed);
    }

    private Topology topology(Place root) {
        waiting.forEach(this::add);
        requirePoints();
        List<Node> plain = nodes.stream().map(PlacedNode::node).toList();
        Topology topology = Topology.of(rule, plain).withReplicas(replicas).withEpoch(epoch);
        try {
            require(topology);
        } catch (RefusedNodeException e) {
            throw placed(e.id()).placeOf(e.field()).error(String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            Place place = seen.getOrDefault("placement", seen.getOrDefault("nodes", root));
            throw place.error(String.valueOf(e.getMessage()), e);
        }
        return topology;
    }

    /** Refuses what could not be placed, or not by the other system. */
    private void require(Topology topology) {
        rule.check(topology);
        if (rule instanceof DialectRule dialect) {
            dialect.requireNumbers(topology);
        }
    }

    private PlacedNode placed(String id) {
        return nodes.stream()
                .filter(placed -> placed.node().id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    /** Points and attributes belong to nodes where the placement says so, and nowhere else. */
    private void requirePoints() {
        Optional<PointField> taken = format.pointField();
        Optional<Space> space = rule.spaceOfGivenPoints();
        for (PlacedNode placed : nodes) {
            placed.requireAttributes(format, rule);
            if (taken.isPresent() && space.isPresent()) {
                placed.requirePoints(taken.get(), space.get());
            } else {
                placed.requireNoPoints();
            }
        }
    }
}
