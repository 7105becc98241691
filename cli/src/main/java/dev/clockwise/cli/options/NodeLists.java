package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.KeyArguments;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Whitespace;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Parses comma-separated node lists in command-line options. Whitespace around items and equals signs is ignored.
 * Existing ids may contain commas and whitespace, so an argument that exactly matches a node is not split.
 */
public final class NodeLists {

    /** Characters other than whitespace that users mistakenly type instead of a comma. */
    private static final String OTHER_SEPARATORS = ";|，、";

    /**
     * Matches an item left with a quote or an unbalanced bracket after splitting. Does not match the balanced brackets
     * of an IPv6 address.
     */
    private static final Pattern STRAY_QUOTE_OR_BRACKET = Pattern.compile("['\"‘“].*|.*['\"’”]|\\[[^]]*|[^\\[]*]");

    /** One {@code ID=VALUE} item of an option. */
    public record Setting(String id, String value) {}

    private NodeLists() {}

    /** Splits a list at commas and trims the items. */
    public static List<String> split(String option, String list) {
        return Stream.of(KeyArguments.requireUtf8(option, list).split(",", -1))
                .map(Whitespace::strip)
                .toList();
    }

    /**
     * Parses {@code --nodes}. An id that looks mistyped is an error if it is the only item, and a warning otherwise.
     */
    static List<Node> parseInlineNodes(String option, String list, Terminal terminal) {
        List<String> items = split(option, list);
        if (list.endsWith(",")) {
            throw new CliException(option + " ends with a comma (was " + Formatting.quoted(list)
                    + "): remove the comma; if the shell split the list at a space, quote the list");
        }
        Optional<String> typo = findLikelyTypo(option, items, c -> false);
        if (typo.isPresent() && items.size() == 1) {
            throw new CliException(typo.get());
        }
        List<Node> nodes = items.stream().map(item -> parseNode(option, item)).toList();
        typo.ifPresent(text -> terminal.warn("warning: " + text));
        warnIfCount(option, list, terminal);
        return nodes;
    }

    /** Parses the nodes to add. A new id may contain a separator-like character only if an existing id does too. */
    public static List<Node> parseNewNodes(String option, List<String> lists, Topology topology, Terminal terminal) {
        List<Node> nodes = new ArrayList<>();
        for (String list : lists) {
            List<String> items = split(option, list);
            Optional<String> typo = findLikelyTypo(
                    option,
                    items,
                    c -> topology.nodes().stream().anyMatch(node -> node.id().indexOf(c) >= 0));
            if (typo.isPresent()) {
                throw new CliException(typo.get());
            }
            items.forEach(item -> nodes.add(parseNode(option, item)));
        }
        if (lists.size() == 1
                && topology.nodes().stream().noneMatch(node -> node.id().matches("[0-9]+"))) {
            warnIfCount(option, lists.get(0), terminal);
        }
        return nodes;
    }

    /** Warns about a list that is a single number, which was probably meant as a count. */
    private static void warnIfCount(String option, String list, Terminal terminal) {
        String id = Whitespace.strip(list);
        if (id.matches("[0-9]+")) {
            terminal.warn("warning: " + option + " " + id + " is one node with the id \"" + id
                    + "\", not a number of nodes: list the ids, as in " + option + " node-1,node-2, or write " + id
                    + "=1 if that id is intended");
        }
    }

    /** Parses lists of node ids or addresses, without checking that the nodes exist. */
    public static List<String> parseNames(String option, List<String> lists, Topology topology) {
        return lists.stream()
                .flatMap(list -> isKnown(list, topology) ? Stream.of(list) : split(option, list).stream())
                .toList();
    }

    /**
     * Parses {@code ID=VALUE} items, splitting each at its last equals sign. {@code syntax} is shown in error messages.
     */
    public static List<Setting> parseSettings(String option, String syntax, List<String> lists, Topology topology) {
        List<Setting> settings = new ArrayList<>();
        for (String list : lists) {
            int lastEquals = KeyArguments.requireUtf8(option, list).lastIndexOf('=');
            boolean isSingleSetting = lastEquals > 0
                    && (isKnown(list.substring(0, lastEquals), topology)
                            || isKnown(Whitespace.strip(list.substring(0, lastEquals)), topology));
            for (String item : isSingleSetting ? List.of(list) : List.of(list.split(",", -1))) {
                int equals = item.lastIndexOf('=');
                if (equals < 1) {
                    throw new CliException(option + " must be " + syntax + " (was \"" + item + "\")");
                }
                String id = item.substring(0, equals);
                boolean exact = isSingleSetting
                        ? isKnown(id, topology)
                        : !isKnown(Whitespace.strip(id), topology) && isKnown(id, topology);
                settings.add(
                        new Setting(exact ? id : Whitespace.strip(id), Whitespace.strip(item.substring(equals + 1))));
            }
        }
        return settings;
    }

    private static boolean isKnown(String name, Topology topology) {
        return TopologyOptions.findNode(topology, name).isPresent();
    }

    private static Optional<String> findLikelyTypo(String option, List<String> items, IntPredicate isAllowed) {
        String previousItem = "";
        for (String item : items) {
            String id = parseId(item);
            if (id.chars()
                    .anyMatch(c ->
                            (Whitespace.isWhitespace(c) || OTHER_SEPARATORS.indexOf(c) >= 0) && !isAllowed.test(c))) {
                return Optional.of(option + " has an id that looks like several ids (" + Formatting.quoted(id)
                        + "): separate ids with commas; if it is a single id, define it in a topology document");
            }
            if (STRAY_QUOTE_OR_BRACKET.matcher(id).matches()
                    && id.chars().noneMatch(c -> "'\"[]".indexOf(c) >= 0 && isAllowed.test(c))) {
                return Optional.of(option + " has an id that contains a quote or bracket (" + Formatting.quoted(id)
                        + "): remove the character, or define the id in a topology document");
            }
            if (item.matches("[0-9]+")
                    && previousItem.matches(".*=\\s*[0-9]+")
                    && !parseId(previousItem).matches("[0-9]+")) {
                return Optional.of(option + " has the numeric id " + Formatting.quoted(item)
                        + " right after a weight: write " + Formatting.abbreviate(previousItem + "." + item)
                        + " for a decimal weight, or " + Formatting.abbreviate(item) + "=1 for a node");
            }
            previousItem = item;
        }
        return Optional.empty();
    }

    private static String parseId(String item) {
        int equals = item.lastIndexOf('=');
        return equals < 0 ? item : Whitespace.strip(item.substring(0, equals));
    }

    /** Parses {@code ID} or {@code ID=WEIGHT}, splitting at the last equals sign. */
    private static Node parseNode(String option, String item) {
        if (parseId(item).isEmpty()) {
            throw new CliException(option + " has a node without an id (was \"" + item + "\"): write ID or ID=WEIGHT");
        }
        Node node;
        try {
            node = Node.of(parseId(item));
        } catch (IllegalArgumentException e) {
            throw new CliException(e.getMessage() + ": choose another id", e);
        }
        int equals = item.lastIndexOf('=');
        return equals < 0 ? node : TopologyOptions.withWeight(node, Whitespace.strip(item.substring(equals + 1)));
    }
}
