package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.DialectRule;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.hash.HashTag;
import dev.clockwise.imports.Format;
import dev.clockwise.placement.Listing;
import dev.clockwise.placement.RingRule;
import dev.clockwise.planner.Planner;
import dev.clockwise.server.page.Lesson;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.text.Wording;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that name a topology: a file, a store, or nodes inline. */
public final class TopologyOptions {

    /** The warning for a topology without an active node. */
    public static final String NO_OWNER = "warning: no node has a weight above 0, so no key has an owner";

    private static final String PLACEMENT = "--placement";

    /** The ring that the page teaches with, so that the commands on the page are short. */
    private static final String LESSON = "lesson";

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "FILE",
            description =
                    "The topology document (YAML or JSON): a file, zk://HOSTS/PATH or etcd://HOSTS/KEY; or a Redis Cluster, cluster://HOSTS. Verbs that only read it take - for standard input. Except in up, the default is the topology of a local clockwise up.")
    private @Nullable TopologyName file;

    @Option(
            names = "--nodes",
            paramLabel = "LIST",
            description = "Nodes inline instead of a file, separated by commas, each as ID or ID=W; W is its weight"
                    + " (default 1). A native ring, or see --placement.")
    private @Nullable String nodes;

    @Option(
            names = "--points",
            paramLabel = "N",
            description = "Points (virtual nodes) per unit of weight of a ring given by --nodes (default 160).")
    private @Nullable String points;

    @Option(
            names = PLACEMENT,
            paramLabel = "TYPE",
            description = "How nodes given by --nodes are placed: a type such as slots, a dialect such as"
                    + " twemproxy-ketama, or one of these with options as in a document, such as"
                    + " \"{ type: slots, bits: 18 }\" (default ring). The type lesson is the ring that the page of up"
                    + " teaches with. In plan with -t: how they are placed afterwards.")
    private @Nullable String placement;

    /** Whether any option was given. */
    public boolean isGiven() {
        return file != null || nodes != null || points != null || placement != null;
    }

    /** Uses the topology of a local {@code up} if none was named. */
    public void defaultToLocal(Terminal terminal) {
        if (!namesNodes()) {
            file = LocalUp.findTopology(terminal).orElse(null);
        }
    }

    /** Whether a file or nodes are named. */
    public boolean namesNodes() {
        return file != null || nodes != null;
    }

    /** The rule that {@link #PLACEMENT} names for the nodes of a file afterwards; null where it names none. */
    public @Nullable PlacementRule placementAfter() {
        return file == null || placement == null ? null : plannedRule(placement);
    }

    /** The rule that {@code --placement} names for nodes that have another rule now. */
    public static PlacementRule plannedRule(String placement) {
        PlacementRule rule = rule(placement, null);
        requireMap(rule, "the plan has none to give");
        return rule;
    }

    /** The file or store named; null where none is. */
    public @Nullable TopologyName name() {
        return file;
    }

    /** The options as they would be written on a command line. */
    public String words() {
        if (file != null) {
            return "-t " + Wording.shell(file.toString());
        }
        String list = nodes == null ? "" : "--nodes " + Wording.shell(nodes);
        return list
                + (points == null ? "" : " --points " + points)
                + (placement == null ? "" : " --placement " + Wording.shell(placement));
    }

    /** The placement of the topology named. */
    public Placement place(Terminal terminal) {
        return place(terminal, read(terminal).topology());
    }

    /** The topology named. A terminal shows progress if this is slow. */
    public NamedTopology read(Terminal terminal) {
        defaultToLocal(terminal);
        return Phase.of(terminal, "reading the topology", () -> read(terminal, false));
    }

    /**
     * Nodes given inline, for clients of Redis: where no placement is named, keys with the same {tag} have the same node.
     * Keys without braces have the nodes that they have in the ring of {@link #read(Terminal)}.
     */
    public Topology readInlineTagged(Terminal terminal) {
        Topology read = read(terminal).topology();
        if (placement != null) {
            return read;
        }
        int each = points == null ? RingRule.DEFAULT_POINTS : points(points);
        return Topology.of(RingRule.NATIVE.withPoints(each).withTag(HashTag.BRACES), read.nodes());
    }

    /** The topology named, where the placement that is given beside a file is the one after. */
    public NamedTopology readBefore(Terminal terminal) {
        return Phase.of(terminal, "reading the topology", () -> read(terminal, true));
    }

    private NamedTopology read(Terminal terminal, boolean plans) {
        if (file != null && nodes != null) {
            throw new Fault("-t and --nodes name two topologies: give one of them");
        }
        if (nodes == null && points != null) {
            throw new Fault("--points goes with --nodes: in a file, set points under placement");
        }
        if (nodes == null && placement != null && !(plans && file != null)) {
            throw new Fault("--placement goes with --nodes: in a file, set placement");
        }
        if (file != null) {
            return NamedTopology.read(file);
        }
        if (nodes == null) {
            throw new Fault("no topology: name one with -t FILE or --nodes ID[=W],…");
        }
        return new NamedTopology(
                "nodes given inline", Revision.of(inline(NodeLists.inline("--nodes", nodes, terminal))));
    }

    /** These nodes, placed as {@link #PLACEMENT} or {@code --points} says. */
    private Topology inline(List<Node> given) {
        if (placement == null) {
            return Topology.of(points == null ? RingRule.NATIVE : RingRule.ofPoints(points(points)), given);
        }
        if (points != null && !placement.equals(LESSON)) {
            throw new Fault("--points and --placement both say how nodes are placed: give one, as --placement \"{ type:"
                    + " ring, points: " + points + " }\"");
        }
        PlacementRule rule = rule(placement, points);
        Topology topology = Topology.of(rule, numbered(given, rule));
        requireMap(rule, "--nodes names none");
        Optional<Planner> planner = Planner.of(rule);
        return planner.map(each -> each.plan(Topology.of(rule, List.of()), topology))
                .orElse(topology);
    }

    /** Refuses rules whose map only a file reports: a planner's would not be what another system's nodes hold. */
    private static void requireMap(PlacementRule rule, String none) {
        boolean planned = !(rule instanceof DialectRule) && Planner.of(rule).isPresent();
        if (rule.spaceOfGivenPoints().isPresent() && !planned) {
            String field = TopologyDocument.pointField(rule).orElse("points");
            throw new Fault(PLACEMENT + " " + rule.type() + " takes " + field + " that the nodes name, and " + none
                    + ": use a file that has them, or a placement that is planned, such as "
                    + (field.equals("slots") ? "slot-table" : "tokens"));
        }
    }

    /** The nodes with their places in the list, if the rule asks for them. */
    private static List<Node> numbered(List<Node> nodes, PlacementRule rule) {
        if (!rule.attributes().contains(Listing.ORDER)) {
            return nodes;
        }
        List<Node> numbered = new ArrayList<>();
        for (Node node : nodes) {
            numbered.add(node.withAttribute(Listing.ORDER, Integer.toString(numbered.size())));
        }
        return numbered;
    }

    private static int points(String points) {
        return Numbers.whole("--points", points, 1, RingRule.LARGEST_MAX_POINTS, "160");
    }

    private static PlacementRule rule(String placement, @Nullable String points) {
        if (placement.equals(LESSON)) {
            return Lesson.rule(points == null ? RingRule.DEFAULT_POINTS : points(points));
        }
        boolean word = placement.matches("[A-Za-z0-9_-]+");
        if (!word && !isOneMapping(placement)) {
            throw new Fault(PLACEMENT + " must be a type, or one mapping in braces (was \"" + placement
                    + "\"): write it as in slots or \"{ type: slots, bits: 18 }\"");
        }
        if (word && !TopologyDocument.placements().contains(placement)) {
            List<String> known = TopologyDocument.placements();
            throw new Fault(PLACEMENT + " must be a type or a dialect (was \"" + placement + "\"): "
                    + NearNames.remedy(placement, known, "choose one")
                    + "; docs/choosing.md explains the types, clockwise dialects the dialects");
        }
        String field = Dialects.named(placement).isPresent() ? "dialect" : "type";
        String options = word ? "{ " + field + ": " + placement + " }" : placement;
        try {
            return TopologyDocument.parse("clockwise: 1\nnodes: []\nplacement: " + options, PLACEMENT)
                    .rule();
        } catch (DocumentException e) {
            throw new Fault(PLACEMENT + ": " + e.problem(), e); // its place is in a document that nobody wrote
        }
    }

    /** Whether a text is a mapping in braces and nothing after it, so that it says nothing else in a document. */
    private static boolean isOneMapping(String text) {
        int depth = 0;
        char quote = 0;
        char before = ','; // the last character that is no blank
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) || (i == 0 && c != '{')) {
                return false;
            }
            if (quote != 0) {
                i += quote == '"' && c == '\\' ? 1 : 0;
                quote = c == quote ? 0 : quote;
            } else if ((c == '"' || c == '\'') && "{[,:".indexOf(before) >= 0) {
                quote = c;
            } else {
                depth += c == '{' ? 1 : c == '}' ? -1 : 0;
                if (depth == 0) {
                    return i == text.length() - 1;
                }
            }
            before = c == ' ' ? before : c;
        }
        return false;
    }

    /** The placement of a topology. A terminal shows progress if this is slow. */
    public static Placement place(Terminal terminal, Topology topology) {
        return Phase.of(terminal, "building the placement", () -> Placement.of(topology));
    }

    /** Refuses a topology in which no node can own a key. */
    public static void requireActive(Topology topology) {
        if (topology.nodes().stream().noneMatch(Node::isActive)) {
            throw new Fault("no node of positive weight, so no placement owns a key: give one a weight above 0");
        }
    }

    /** The error of a file, or the advice to import the file if it belongs to another system. */
    public static RuntimeException withImportAdvice(DocumentException error) {
        String name = error.document();
        Format format = foreignFormat(Path.of(name));
        return format == null
                ? error
                : new Fault(
                        name + " is no topology document but looks like " + format.description()
                                + ": write its document with clockwise import " + Wording.shell(name)
                                + " --out FILE first",
                        error);
    }

    /** The format of another system that a file seems to have; null if there is none. */
    private static @Nullable Format foreignFormat(Path file) {
        try {
            return Format.guess(DocumentFile.read(file), file.toString()).orElse(null);
        } catch (DocumentException e) {
            return null;
        }
    }

    /** The node with this id, or else the only node with this address. The scheme may be left out. */
    public static Optional<Node> findNode(Topology topology, String name) {
        Optional<Node> node = topology.node(name);
        if (node.isPresent()) {
            return node;
        }
        List<Node> addressed = topology.nodes().stream()
                .filter(each -> each.address() != null && isAddress(each.address(), name))
                .toList();
        return addressed.size() == 1 ? Optional.of(addressed.get(0)) : Optional.empty();
    }

    /** Returns the node that an option names, as {@link #findNode} finds it. */
    public static Node requireNode(Topology topology, String option, String id) {
        return findNode(topology, id).orElseThrow(() -> unknownNode(option, id));
    }

    /** Returns the error for an option that names an unknown node. */
    public static Fault unknownNode(String option, String id) {
        return new Fault(option + " names node \"" + id + "\", which is not in the topology: name one that is");
    }

    private static boolean isAddress(String address, String name) {
        return address.equals(name) || address.endsWith("://" + name);
    }

    /** A node with the weight that an option gives it. */
    public static Node weighing(Node node, String weight) {
        try {
            return node.withWeight(weight);
        } catch (IllegalArgumentException e) {
            throw new Fault(e.getMessage() + ": give one such as 2.5, or 0 to drain the node", e);
        }
    }
}
