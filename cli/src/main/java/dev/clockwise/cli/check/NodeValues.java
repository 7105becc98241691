package dev.clockwise.cli.check;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.NodeLists;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Sizes;
import java.math.BigDecimal;
import java.math.MathContext;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Parses options of the form {@code ID=VALUE,…} that assign a positive number or a size to nodes. */
final class NodeValues {

    /** Maximum number of digits in a value. Expanding a value such as 1e999999999 would exhaust memory. */
    private static final int MAX_DIGITS = 30;

    private NodeValues() {}

    /** Returns the values by node id, in the order given. Each id must refer to an active node and appear only once. */
    static Map<String, BigDecimal> parse(String option, List<String> lists, Topology topology) {
        Map<String, BigDecimal> values = new LinkedHashMap<>();
        List<String> withoutUnit = new ArrayList<>();
        for (NodeLists.Setting setting : NodeLists.parseSettings(option, "ID=VALUE,…", lists, topology)) {
            String id = requireActive(option, setting.id(), topology).id();
            Optional<BigDecimal> size =
                    Sizes.parse(setting.value(), 1, Long.MAX_VALUE).map(NodeValues::inGibibytes);
            if (size.isEmpty()) {
                withoutUnit.add(Formatting.quoted(id));
            }
            if (values.put(id, size.orElseGet(() -> parseValue(option, id, setting.value()))) != null) {
                throw new CliException(option + " lists node \"" + id + "\" twice");
            }
        }
        if (!withoutUnit.isEmpty() && withoutUnit.size() < values.size()) {
            throw new CliException(option + " has a unit for some nodes, but not for " + Formatting.list(withoutUnit, 3)
                    + ": give a unit for all nodes, or for none");
        }
        return values;
    }

    /** Only ratios matter, so this unit just keeps the numbers in suggested commands short. */
    private static BigDecimal inGibibytes(long bytes) {
        return new BigDecimal(bytes)
                .divide(new BigDecimal(1 << 30), MathContext.DECIMAL32)
                .stripTrailingZeros();
    }

    private static Node requireActive(String option, String id, Topology topology) {
        Node node = TopologyOptions.requireNode(topology, option, id);
        if (!node.isActive()) {
            throw new CliException(option + " lists node \"" + id + "\", which is drained (weight 0): omit it");
        }
        return node;
    }

    private static BigDecimal parseValue(String option, String id, String text) {
        String requirement = option + " of node \"" + id + "\" must be a number above 0";
        BigDecimal value;
        try {
            value = new BigDecimal(text);
        } catch (NumberFormatException e) {
            throw new CliException(requirement + " (was \"" + text + "\"): write it as 145, 1.5 or 145GB", e);
        }
        boolean withinLimits = Math.abs((long) value.precision() - value.scale()) <= MAX_DIGITS
                && Math.abs((long) value.scale()) <= MAX_DIGITS;
        if (value.signum() <= 0 || !withinLimits) {
            throw new CliException(requirement + " with at most " + MAX_DIGITS + " digits (was " + text + ")");
        }
        return value;
    }

    /** Verifies that every active node has a value. */
    static void requireAll(String option, Map<String, BigDecimal> values, Topology topology) {
        List<String> missing = topology.nodes().stream()
                .filter(node -> node.isActive() && !values.containsKey(node.id()))
                .map(Node::quotedId)
                .toList();
        if (!missing.isEmpty()) {
            throw new CliException(option + " must list every active node (missing " + Formatting.list(missing, 3)
                    + "), because loads are compared with each other");
        }
    }
}
