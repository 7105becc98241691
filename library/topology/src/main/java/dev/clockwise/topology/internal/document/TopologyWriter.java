package dev.clockwise.topology.internal.document;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Space;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.text.Formatting;
import java.math.BigDecimal;
import java.util.Iterator;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Serializes a topology document. The counterpart of {@link TopologyReader}. Single-use and not thread-safe. */
public final class TopologyWriter {

    private static final int MAX_LINE_LENGTH = 100;

    private final DocumentFormat format;
    private final StringBuilder out = new StringBuilder();

    public TopologyWriter(DocumentFormat format) {
        this.format = format;
    }

    public String write(Revision revision) {
        MappingWriter header = new MappingWriter(format).number("clockwise", TopologyReader.FORMAT_VERSION);
        if (revision.version() != revision.topology().epoch()) {
            header.number("version", revision.version());
        }
        if (revision.state() != Revision.State.PLAIN) {
            header.text("state", revision.state().word());
        }
        revision.deadline().ifPresent(deadline -> header.raw("deadline", "\"" + deadline + "\""));
        if (!revision.held().isEmpty()) {
            header.raw("held", revision.held().toString());
        }
        revision.replication()
                .ifPresent(replication ->
                        header.raw(ReplicationFormat.FIELD, ReplicationFormat.write(replication, format)));
        revision.next().ifPresent(next -> {
            String text = new TopologyWriter(format)
                    .write(new MappingWriter(format), next)
                    .stripTrailing();
            header.raw("next", (format == DocumentFormat.YAML ? "\n" + text : text).replace("\n", "\n  "));
        });
        return write(header, revision.topology());
    }

    private String write(MappingWriter header, Topology topology) {
        requireWritable(topology);
        header.number("epoch", topology.epoch())
                .raw("placement", formatPlacement(topology))
                .number("replicas", topology.replicas());
        if (topology.databases() > 1) {
            header.number("databases", topology.databases());
        }
        if (topology.isCache()) {
            header.raw("cache", "true");
        }
        boolean empty = topology.nodes().isEmpty();
        if (format == DocumentFormat.YAML) {
            header.lines().forEach(line -> out.append(line).append('\n'));
            out.append(empty ? "nodes: []\n" : "nodes:\n");
            appendNodes(topology, "  - ", "\n");
        } else {
            out.append("{\n");
            header.lines().forEach(line -> out.append("  ").append(line).append(",\n"));
            out.append(empty ? "  \"nodes\": []\n" : "  \"nodes\": [\n");
            appendNodes(topology, "    ", ",\n");
            out.append(empty ? "}\n" : "  ]\n}\n");
        }
        return out.toString();
    }

    /** Formats the placement on one line, or with one option per line if that would be too long. */
    private String formatPlacement(Topology topology) {
        MappingWriter options = PlacementFormats.write(topology.rule(), format);
        topology.sharding().ifPresent(sharding -> ShardingFormat.write(sharding, options));
        String line = options.onOneLine();
        if (line.length() <= MAX_LINE_LENGTH) {
            return line;
        }
        return format == DocumentFormat.YAML
                ? "\n  " + String.join("\n  ", options.lines())
                : "{\n    " + String.join(",\n    ", options.lines()) + "\n  }";
    }

    /** Rejects a topology that could not be read back. */
    private static void requireWritable(Topology topology) {
        if (topology.nodes().size() > TopologyDocument.MAX_NODES) {
            throw new IllegalArgumentException("a topology document may have at most " + TopologyDocument.MAX_NODES
                    + " nodes (was " + topology.nodes().size() + "): split the topology; nothing was written");
        }
        topology.rule()
                .spaceOfGivenPoints()
                .ifPresentOrElse(space -> requirePointsWithinLimits(topology, space), () -> requireNoPoints(topology));
        TopologyReader.findDatabaseConflict(topology).ifPresent(conflict -> {
            throw new IllegalArgumentException(conflict + ": lower the count first; nothing was written");
        });
        ShardingFormat.validate(topology);
        requireKnownAttributes(topology);
        requireRoundTrip(topology.rule());
        topology.rule().check(topology);
        topology.rule().requireNumbers(topology);
    }

    /** Rejects a rule that document options cannot fully express, such as the internal rule of a dialect. */
    private static void requireRoundTrip(PlacementRule rule) {
        if (!rule.equals(readBack(rule))) {
            throw new IllegalArgumentException(
                    "version " + TopologyReader.FORMAT_VERSION + " of the topology format cannot express " + rule
                            + ": use a dialect, or choose another rule; nothing was written");
        }
    }

    /** Serializes a rule and parses it again. Returns null if parsing fails. */
    private static @Nullable PlacementRule readBack(PlacementRule rule) {
        String placement = PlacementFormats.write(rule, DocumentFormat.YAML).onOneLine();
        try {
            return TopologyDocument.parse("clockwise: 1\nplacement: " + placement + "\nnodes: []", "placement")
                    .rule();
        } catch (DocumentException e) {
            return null;
        }
    }

    private static void requireKnownAttributes(Topology topology) {
        PlacementFormat<?> placement = PlacementFormats.of(topology.rule());
        for (Node node : topology.nodes()) {
            for (String name : node.attributes().keySet()) {
                if (!topology.rule().attributes().contains(name)) {
                    throw new IllegalArgumentException("node " + Formatting.quoted(node.id()) + " has the attribute \""
                            + name + "\", which a placement of " + placement.typeField() + " " + placement.type()
                            + " does not use: remove the attribute; nothing was written");
                }
            }
        }
    }

    private static void requireNoPoints(Topology topology) {
        topology.nodes().stream()
                .filter(node -> !node.points().isEmpty())
                .findFirst()
                .ifPresent(node -> {
                    throw new IllegalArgumentException("node " + Formatting.quoted(node.id())
                            + " must not have points, because this placement generates them: remove them; nothing"
                            + " was written");
                });
    }

    private static void requirePointsWithinLimits(Topology topology, Space space) {
        PointField field = PlacementFormats.of(topology.rule()).pointField().orElseThrow();
        long total = 0;
        for (Node node : topology.nodes()) {
            total += node.points().size();
            ParsedNode.findPointOutside(node, space).ifPresent(point -> {
                throw new IllegalArgumentException("points of node " + Formatting.quoted(node.id())
                        + " must be below the size of the space, " + space + " (was " + point.toBigInteger()
                        + "): lower them; nothing was written");
            });
            if (node.points().size() > field.maxPoints()) {
                throw new IllegalArgumentException(
                        "points of node " + Formatting.quoted(node.id()) + " must have at most " + field.maxPoints()
                                + " entries (was " + node.points().size() + "): list fewer; nothing was written");
            }
        }
        if (total > TopologyDocument.MAX_POINTS) {
            throw new IllegalArgumentException("a topology may list at most " + TopologyDocument.MAX_POINTS
                    + " points in total (was " + total + "): list fewer; nothing was written");
        }
    }

    private void appendNodes(Topology topology, String prefix, String separator) {
        Optional<PointField> pointField = PlacementFormats.of(topology.rule()).pointField();
        for (Iterator<Node> nodes = topology.nodes().iterator(); nodes.hasNext(); ) {
            out.append(prefix)
                    .append(fields(nodes.next(), pointField).onOneLine())
                    .append(nodes.hasNext() ? separator : "\n");
        }
    }

    private MappingWriter fields(Node node, Optional<PointField> pointField) {
        MappingWriter fields = new MappingWriter(format).text("id", node.id());
        if (node.address() != null) {
            fields.text("address", node.address());
        }
        if (node.weight().compareTo(BigDecimal.ONE) != 0) {
            fields.raw("weight", node.weight().toPlainString());
        }
        if (node.zone() != null) {
            fields.text("zone", node.zone());
        }
        node.attributes().forEach((name, value) -> {
            if (UnquotedText.isInteger(value)) {
                fields.raw(name, value);
            } else {
                fields.text(name, value);
            }
        });
        if (!node.points().isEmpty()) {
            pointField.orElseThrow().write(node.points(), fields);
        }
        return fields;
    }
}
