package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.HashTagWarning;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.dialect.DialectRule;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.hash.HashTag;
import dev.clockwise.imports.Format;
import dev.clockwise.internal.placement.Listing;
import dev.clockwise.placement.RingRule;
import dev.clockwise.planner.Planner;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.server.page.Lesson;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.document.PlacementFormats;
import dev.clockwise.topology.internal.document.ShardingFormat;
import dev.clockwise.topology.internal.text.Formatting;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that select a topology: a file, a store, or an inline node list. */
public final class TopologyOptions {

    /** The warning for a topology without an active node. */
    public static final String NO_OWNER_WARNING = "warning: no node has a weight above 0, so no key has an owner";

    private static final String PLACEMENT = "--placement";

    /** The placement name for the ring in the web UI's tutorial, which keeps the tutorial's example commands short. */
    private static final String LESSON = "lesson";

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "FILE",
            description = "The topology: a YAML or JSON file, zk://HOSTS/PATH, etcd://HOSTS/KEY, or"
                    + " cluster://HOSTS for Redis Cluster. Read-only commands accept - for standard input."
                    + " Commands other than up default to the topology of a local clockwise up.")
    private @Nullable TopologyLocation location;

    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    @Option(
            names = "--nodes",
            paramLabel = "LIST",
            description = "Comma-separated nodes to use instead of a topology file, each as ID or ID=WEIGHT (default"
                    + " weight 1). Uses a ring unless --placement is given.")
    private @Nullable String nodes;

    @Option(
            names = "--points",
            paramLabel = "N",
            description = "Points (virtual nodes) per unit of weight for the ring built from --nodes (default 160).")
    private @Nullable String points;

    @Option(
            names = PLACEMENT,
            paramLabel = "TYPE",
            description =
                    "Placement for --nodes, such as \"{ type: slots, bits: 18 }\". For the default settings of a type or dialect, give only its name, such as slots or twemproxy-ketama (default ring). The type"
                            + " \"lesson\" is the ring from the web page's tutorial. With plan -t, sets the new placement.")
    private @Nullable String placement;

    /** Returns whether any of these options was specified. */
    public boolean isGiven() {
        return location != null || nodes != null || points != null || placement != null;
    }

    /** Falls back to the topology of a local {@code clockwise up} if none was specified. */
    public void defaultToLocal(Terminal terminal) {
        if (!hasTopology()) {
            location = RouterRegistration.findTopology(terminal).orElse(null);
        }
    }

    /** Returns whether {@code -t} or {@code --nodes} is set. */
    public boolean hasTopology() {
        return location != null || nodes != null;
    }

    /** Returns the new placement if {@code --placement} is combined with {@code -t}, or null otherwise. */
    public @Nullable Topology targetPlacement() {
        return location == null || placement == null ? null : parseTargetPlacement(placement);
    }

    /** Parses {@code --placement} for an existing topology. The result has no nodes. */
    public static Topology parseTargetPlacement(String placement) {
        Topology parsed = parsePlacement(placement, null);
        rejectIfExplicitPointsRequired(parsed.rule(), "they cannot be generated");
        return parsed;
    }

    /** Returns the file or store given with {@code -t}, or null. */
    public @Nullable TopologyLocation location() {
        return location;
    }

    /** Formats these options as command-line arguments. */
    public String toArguments() {
        if (location != null) {
            return "-t " + Formatting.shellQuote(location.toString());
        }
        String list = nodes == null ? "" : "--nodes " + Formatting.shellQuote(nodes);
        return list
                + (points == null ? "" : " --points " + points)
                + (placement == null ? "" : " --placement " + Formatting.shellQuote(placement));
    }

    /** Reads the topology and builds its placement. */
    public Placement buildPlacement(Terminal terminal) {
        return buildPlacement(terminal, read(terminal).topology());
    }

    /** Reads the topology, showing progress on a terminal if it is slow. */
    public NamedTopology read(Terminal terminal) {
        defaultToLocal(terminal);
        return BusyIndicator.run(terminal, "reading the topology", () -> read(terminal, false));
    }

    /**
     * Reads inline nodes for use by a router. Unless a placement is specified, enables Redis hash tags so that keys
     * with the same tag share a node. Keys without a tag are placed as by {@link #read(Terminal)}.
     */
    public Topology readInlineWithHashTags(Terminal terminal) {
        Topology topology = read(terminal).topology();
        if (placement != null) {
            return topology;
        }
        return Topology.of(ringWithHashTags(), topology.nodes());
    }

    private RingRule ringWithHashTags() {
        int pointsPerWeight = points == null ? RingRule.DEFAULT_POINTS : parsePoints(points);
        return RingRule.NATIVE.withPoints(pointsPerWeight).withTag(HashTag.BRACES);
    }

    /** Returns the warning for keys that {@link #readInlineWithHashTags} would place differently. */
    public HashTagWarning hashTagWarning() {
        return nodes != null && placement == null
                ? HashTagWarning.ofInlineRing(ringWithHashTags(), points != null)
                : HashTagWarning.NONE;
    }

    /**
     * Reads the topology before a change. With {@code -t}, {@code --placement} describes the change and is not applied
     * here.
     */
    public NamedTopology readBeforeChange(Terminal terminal) {
        return BusyIndicator.run(terminal, "reading the topology", () -> read(terminal, true));
    }

    /** Sets the credentials for reading a Redis Cluster, in addition to those in its URI. */
    public void setCredentials(NodeCredentialOptions value) {
        credentials = value;
    }

    private NamedTopology read(Terminal terminal, boolean placementIsTarget) {
        if (location != null && nodes != null) {
            throw new CliException("-t and --nodes are mutually exclusive");
        }
        if (nodes == null && points != null) {
            throw new CliException("--points requires --nodes: in a topology file, set the \"placement.points\" field");
        }
        if (nodes == null && placement != null && !(placementIsTarget && location != null)) {
            throw new CliException("--placement requires --nodes: in a topology file, set the \"placement\" field");
        }
        if (location != null) {
            NamedTopology document = NamedTopology.read(location, credentials);
            location = location.resolve(document.revision());
            return document.withClusterResolved(credentials);
        }
        if (nodes == null) {
            throw new CliException("no topology: specify -t FILE or --nodes ID[=W],…");
        }
        return new NamedTopology(
                "nodes given inline",
                Revision.of(buildInlineTopology(NodeLists.parseInlineNodes("--nodes", nodes, terminal))));
    }

    /** Builds a topology from inline nodes, using {@code --placement} or {@code --points}. */
    private Topology buildInlineTopology(List<Node> inlineNodes) {
        if (placement == null) {
            return Topology.of(points == null ? RingRule.NATIVE : RingRule.ofPoints(parsePoints(points)), inlineNodes);
        }
        if (points != null && !placement.equals(LESSON)) {
            throw new CliException(
                    "--points and --placement are mutually exclusive: use --placement \"{ type: ring, points: " + points
                            + " }\"");
        }
        Topology parsed = parsePlacement(placement, points);
        PlacementRule rule = parsed.rule();
        Topology topology = parsed.withRuleAndNodes(rule, withListOrder(inlineNodes, rule));
        ShardingFormat.validate(topology);
        rejectIfExplicitPointsRequired(rule, "--nodes cannot provide them");
        Optional<Planner> planner = Planner.of(rule);
        return planner.map(rulePlanner -> rulePlanner.plan(Topology.of(rule, List.of()), topology))
                .orElse(topology);
    }

    /**
     * Rejects a rule whose points or slots must be listed in a file. For a dialect (a placement that reproduces another
     * system's hashing), generated points would not match that system's assignment.
     */
    private static void rejectIfExplicitPointsRequired(PlacementRule rule, String reason) {
        boolean canGeneratePoints =
                !(rule instanceof DialectRule) && Planner.of(rule).isPresent();
        if (rule.spaceOfGivenPoints().isPresent() && !canGeneratePoints) {
            String field = PlacementFormats.pointField(rule).orElse("points");
            throw new CliException(PLACEMENT + " " + rule.type() + " requires each node to list its " + field + ", and "
                    + reason + ": use a file that lists them, or a placement that assigns them automatically, such as "
                    + (field.equals("slots") ? "slot-table" : "tokens"));
        }
    }

    /** Sets each node's list position attribute if the rule uses it. */
    private static List<Node> withListOrder(List<Node> nodes, PlacementRule rule) {
        if (!rule.attributes().contains(Listing.ORDER)) {
            return nodes;
        }
        List<Node> numbered = new ArrayList<>();
        for (Node node : nodes) {
            numbered.add(node.withAttribute(Listing.ORDER, Integer.toString(numbered.size())));
        }
        return numbered;
    }

    private static int parsePoints(String points) {
        return NumericOptions.parseInt("--points", points, 1, RingRule.LARGEST_MAX_POINTS, "160");
    }

    private static Topology parsePlacement(String placement, @Nullable String points) {
        if (placement.equals(LESSON)) {
            return Topology.of(Lesson.rule(points == null ? RingRule.DEFAULT_POINTS : parsePoints(points)));
        }
        boolean isBareName = placement.matches("[A-Za-z0-9_-]+");
        if (!isBareName && !isSingleMapping(placement)) {
            throw new CliException(PLACEMENT + " must be a type or a single mapping in braces (was \"" + placement
                    + "\"): for example slots or \"{ type: slots, bits: 18 }\"");
        }
        if (isBareName && !PlacementFormats.placements().contains(placement)) {
            List<String> known = PlacementFormats.placements();
            throw new CliException(
                    PLACEMENT + " must be a type or a dialect (was \"" + placement + "\"): "
                            + NameSuggestions.suggest(placement, known, "choose a supported one")
                            + "; see docs/guides/choosing-a-placement.md for the types, and clockwise dialects for the dialects");
        }
        String field = Dialects.named(placement).isPresent() ? "dialect" : "type";
        String options = isBareName ? "{ " + field + ": " + placement + " }" : placement;
        try {
            return TopologyDocument.parse("clockwise: 1\nnodes: []\nplacement: " + options, PLACEMENT);
        } catch (DocumentException e) {
            throw new CliException(
                    PLACEMENT + ": " + e.problem(), e); // omit the line number, since the document is synthetic
        }
    }

    /**
     * Returns whether the text is exactly one YAML flow mapping, so that embedding it in a document cannot inject other
     * fields.
     */
    private static boolean isSingleMapping(String text) {
        int depth = 0;
        char quote = 0;
        char previous = ','; // the last non-space character
        for (int i = 0; i < text.length(); i++) {
            char c = text.charAt(i);
            if (Character.isISOControl(c) || (i == 0 && c != '{')) {
                return false;
            }
            if (quote != 0) {
                i += quote == '"' && c == '\\' ? 1 : 0;
                quote = c == quote ? 0 : quote;
            } else if ((c == '"' || c == '\'') && "{[,:".indexOf(previous) >= 0) {
                quote = c;
            } else {
                depth += c == '{' ? 1 : c == '}' ? -1 : 0;
                if (depth == 0) {
                    return i == text.length() - 1;
                }
            }
            previous = c == ' ' ? previous : c;
        }
        return false;
    }

    /** Builds the placement, from the previous one if possible, and shows progress on a terminal if it is slow. */
    public static Placement buildPlacement(Terminal terminal, Topology topology) {
        return buildPlacement(terminal, () -> RecentPlacements.of(topology));
    }

    /** Runs a function that builds a placement, and shows progress on a terminal if it is slow. */
    public static Placement buildPlacement(Terminal terminal, Supplier<Placement> build) {
        return BusyIndicator.run(terminal, "building the placement", build);
    }

    /** Fails if no node has a positive weight. */
    public static void requireActiveNode(Topology topology) {
        if (topology.nodes().stream().noneMatch(Node::isActive)) {
            throw new CliException(
                    "no node has a positive weight, so keys have no owner: give at least one node a weight above 0");
        }
    }

    /**
     * Returns an error that suggests {@code clockwise import} if the file is another system's configuration, or the
     * original error otherwise.
     */
    public static RuntimeException withImportAdvice(DocumentException error) {
        String name = error.document();
        Format format = detectImportFormat(Path.of(name));
        return format == null
                ? error
                : new CliException(
                        name + " is not a topology document but looks like " + format.description()
                                + ": convert it first with clockwise import " + Formatting.shellQuote(name)
                                + " --out FILE",
                        error);
    }

    /** Returns the importable format that the file appears to have, or null. */
    private static @Nullable Format detectImportFormat(Path file) {
        try {
            return Format.guess(DocumentFile.read(file), file.toString()).orElse(null);
        } catch (DocumentException e) {
            return null;
        }
    }

    /** Finds a node by id or, failing that, by a unique address. The address scheme is optional. */
    public static Optional<Node> findNode(Topology topology, String name) {
        Optional<Node> node = topology.node(name);
        if (node.isPresent()) {
            return node;
        }
        List<Node> matches = topology.nodes().stream()
                .filter(candidate -> candidate.address() != null && matchesAddress(candidate.address(), name))
                .toList();
        return matches.size() == 1 ? Optional.of(matches.get(0)) : Optional.empty();
    }

    /** Like {@link #findNode}, but fails if there is no match. */
    public static Node requireNode(Topology topology, String option, String id) {
        return findNode(topology, id).orElseThrow(() -> unknownNode(option, id));
    }

    /** Returns the error for an option that refers to an unknown node. */
    public static CliException unknownNode(String option, String id) {
        return new CliException(option + ": node \"" + id + "\" is not in the topology");
    }

    private static boolean matchesAddress(String address, String name) {
        return address.equals(name) || address.endsWith("://" + name);
    }

    /** Returns the node with a weight parsed from an option value. */
    public static Node withWeight(Node node, String weight) {
        try {
            return node.withWeight(weight);
        } catch (IllegalArgumentException e) {
            throw new CliException(e.getMessage() + ": for example 2.5, or 0 to drain the node", e);
        }
    }
}
