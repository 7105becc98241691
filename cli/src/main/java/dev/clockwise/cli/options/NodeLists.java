package dev.clockwise.cli.options;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.keys.Arguments;
import dev.clockwise.cli.keys.Blanks;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.function.IntPredicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Lists in flags, as people type them. Commas divide, and blanks around an item or an equals sign do not count. A stored
 * id may hold commas and blanks, so an argument that names a node exactly is taken as it stands.
 */
public final class NodeLists {

    /** What people type between ids instead of a comma, besides blanks. */
    private static final String OTHER_SEPARATORS = ";|，、";

    /** What is left of quotes or brackets around a list. The brackets of an IPv6 address are a pair. */
    private static final Pattern WRAPPED = Pattern.compile("['\"‘“].*|.*['\"’”]|\\[[^]]*|[^\\[]*]");

    /** An {@code ID=VALUE} of a flag. */
    public record Setting(String id, String value) {}

    private NodeLists() {}

    /** The items of a list. */
    public static List<String> items(String option, String list) {
        return Stream.of(Arguments.text(option, list).split(",", -1))
                .map(Blanks::strip)
                .toList();
    }

    /** The nodes of {@code --nodes}. If commas divide the list, an id that looks like several gets only a warning. */
    static List<Node> inline(String option, String list, Terminal terminal) {
        List<String> items = items(option, list);
        if (list.endsWith(",")) {
            throw new Fault(option + " ends with a comma (was " + Wording.quoted(list)
                    + "): remove it, or put the list in quotes if blanks follow its commas");
        }
        Optional<String> doubt = doubt(option, items, c -> false);
        if (doubt.isPresent() && items.size() == 1) {
            throw new Fault(doubt.get());
        }
        List<Node> nodes = items.stream().map(item -> node(option, item)).toList();
        doubt.ifPresent(text -> terminal.warn("warning: " + text));
        return nodes;
    }

    /** The nodes that join. An id may hold another separator only if a present id does. */
    public static List<Node> joiners(String option, List<String> lists, Topology topology) {
        List<Node> joiners = new ArrayList<>();
        for (String list : lists) {
            List<String> items = items(option, list);
            Optional<String> doubt = doubt(
                    option,
                    items,
                    c -> topology.nodes().stream().anyMatch(node -> node.id().indexOf(c) >= 0));
            if (doubt.isPresent()) {
                throw new Fault(doubt.get());
            }
            items.forEach(item -> joiners.add(node(option, item)));
        }
        return joiners;
    }

    /** The names of nodes that are in the topology, or are meant to be. */
    public static List<String> names(String option, List<String> lists, Topology topology) {
        return lists.stream()
                .flatMap(list -> isKnown(list, topology) ? Stream.of(list) : items(option, list).stream())
                .toList();
    }

    /** The settings of nodes; the last equals sign of each divides. A refusal shows {@code form}. */
    public static List<Setting> settings(String option, String form, List<String> lists, Topology topology) {
        List<Setting> settings = new ArrayList<>();
        for (String list : lists) {
            int last = Arguments.text(option, list).lastIndexOf('=');
            boolean one = last > 0
                    && (isKnown(list.substring(0, last), topology)
                            || isKnown(Blanks.strip(list.substring(0, last)), topology));
            for (String item : one ? List.of(list) : List.of(list.split(",", -1))) {
                int equals = item.lastIndexOf('=');
                if (equals < 1) {
                    throw new Fault(option + " must be " + form + " (was \"" + item + "\")");
                }
                String id = item.substring(0, equals);
                boolean exact =
                        one ? isKnown(id, topology) : !isKnown(Blanks.strip(id), topology) && isKnown(id, topology);
                settings.add(new Setting(exact ? id : Blanks.strip(id), Blanks.strip(item.substring(equals + 1))));
            }
        }
        return settings;
    }

    private static boolean isKnown(String name, Topology topology) {
        return TopologyOptions.findNode(topology, name).isPresent();
    }

    private static Optional<String> doubt(String option, List<String> items, IntPredicate usual) {
        String before = "";
        for (String item : items) {
            String id = id(item);
            if (id.chars().anyMatch(c -> (Blanks.is(c) || OTHER_SEPARATORS.indexOf(c) >= 0) && !usual.test(c))) {
                return Optional.of(option + " has an id that looks like several (" + Wording.quoted(id)
                        + "): ids are separated by commas; if it is one id, write it in a topology document");
            }
            if (WRAPPED.matcher(id).matches() && id.chars().noneMatch(c -> "'\"[]".indexOf(c) >= 0 && usual.test(c))) {
                return Optional.of(option + " has an id with a quote or a bracket (" + Wording.quoted(id)
                        + "), which is part of the id: remove it, or write the id in a topology document");
            }
            if (item.matches("[0-9]+")
                    && before.matches(".*=\\s*[0-9]+")
                    && !id(before).matches("[0-9]+")) {
                return Optional.of(option + " names a node " + Wording.quoted(item) + " behind a weight: write "
                        + Wording.brief(before + "." + item) + " for a decimal weight, or " + Wording.brief(item)
                        + "=1 for that node");
            }
            before = item;
        }
        return Optional.empty();
    }

    private static String id(String item) {
        int equals = item.lastIndexOf('=');
        return equals < 0 ? item : Blanks.strip(item.substring(0, equals));
    }

    /** A node as {@code ID} or {@code ID=WEIGHT}; the last equals sign divides. */
    private static Node node(String option, String item) {
        if (id(item).isEmpty()) {
            throw new Fault(option + " has a node without an id (was \"" + item + "\"): write ID or ID=WEIGHT");
        }
        Node node;
        try {
            node = Node.of(id(item));
        } catch (IllegalArgumentException e) {
            throw new Fault(e.getMessage() + ": name it otherwise", e);
        }
        int equals = item.lastIndexOf('=');
        return equals < 0 ? node : TopologyOptions.weighing(node, Blanks.strip(item.substring(equals + 1)));
    }
}
