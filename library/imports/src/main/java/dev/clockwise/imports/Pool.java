package dev.clockwise.imports;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.RefusedNodeException;
import dev.clockwise.Topology;
import dev.clockwise.dialect.Dialect;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.placement.Listing;
import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.Place;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.BiConsumer;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * A group of servers in a configuration, and the rule that gives them their keys. Not thread-safe.
 */
public final class Pool {

    /** How many lines of a setting are named. */
    private static final int MOST_LINES = 5;

    private record Parameter(Place place, String value) {}

    private final Place place;
    private final List<Remark> remarks = new ArrayList<>();
    private final Map<String, SortedSet<Integer>> ignored = new TreeMap<>();
    private final Map<String, Parameter> parameters = new LinkedHashMap<>();
    private final Map<String, Node> nodes = new LinkedHashMap<>();
    private final Map<String, Place> places = new HashMap<>();
    private final SortedSet<Integer> skipped = new TreeSet<>();
    private String name;
    private String dialect = "";
    private @Nullable DocumentException refusal;
    private @Nullable Topology built;
    private @Nullable UnaryOperator<String> addresses;
    private String reason = "";

    Pool(String name, Place place) {
        this.name = name;
        this.place = place;
    }

    // Importers fill the pool with these methods.

    /** Places by that dialect. */
    void dialect(String name) {
        dialect = name;
    }

    /** Sets it apart from a pool of the same name in another configuration of the file. */
    void rename(String distinct) {
        name = distinct;
    }

    /** Where it begins. */
    Place place() {
        return place;
    }

    /** Whether keys are placed by that dialect. */
    boolean hasDialect(String name) {
        return name.equals(dialect);
    }

    /** Chooses a value of a parameter of the dialect. */
    void parameter(String parameter, Word value) {
        parameter(parameter, value.place(), value.text());
    }

    /** Chooses a value of a parameter of the dialect. */
    void parameter(String parameter, Place at, String value) {
        parameters.put(parameter, new Parameter(at, value));
    }

    /** Adds a server at the end. A pool with two servers of one name has no topology. */
    void node(Place at, Node node) {
        if (nodes.putIfAbsent(node.id(), node) != null) {
            refuse(at, "its servers must be distinct (" + Wording.quoted(node.id()) + " was given twice)");
        }
        places.putIfAbsent(node.id(), at);
    }

    /** Visits each server with its place. */
    void forEachNode(BiConsumer<Node, Place> visitor) {
        nodes.values().forEach(node -> visitor.accept(node, places.getOrDefault(node.id(), place)));
    }

    /** Makes the address of each node from its host and port. An address never decides an owner. */
    void spellAddresses(UnaryOperator<String> spelling) {
        addresses = spelling;
    }

    /** Says in the addresses that the servers are not Redis, so that the router refuses them. */
    void markAsMemcached() {
        spellAddresses(server -> "memcached://" + server);
        note(place, "this is a memcached pool: you can plan and check it, but clockwise up serves only Redis");
    }

    /** Whether it is known to have no topology, so that more of its servers need not be read. */
    boolean isRefused() {
        return refusal != null;
    }

    boolean hasNodes() {
        return !nodes.isEmpty();
    }

    /** Warns that keys may not be found where the running system has them. */
    void warn(Place at, String text) {
        remarks.add(new Remark(at.line(), true, text));
    }

    /** Says something that changes no owner. */
    void note(Place at, String text) {
        remarks.add(new Remark(at.line(), false, text));
    }

    /** Lists a line in the note about lines around the configuration. */
    void skip(int line) {
        skipped.add(line);
    }

    /** Lists a setting in the note about ignored settings. */
    void ignore(Word setting) {
        ignore(setting.place(), setting.text());
    }

    /** The same. No system has a setting beyond ASCII, so such a name may hide one that moves keys. */
    void ignore(Place at, String setting) {
        if (!Word.isAscii(setting)) {
            warn(at, Wording.quoted(setting) + " was left out: it has a character beyond ASCII, so type it again");
            return;
        }
        ignored.computeIfAbsent(Wording.brief(setting), unused -> new TreeSet<>())
                .add(at.line());
    }

    /** Warns of an unknown setting, because it may move keys. */
    void unknown(Word setting) {
        unknown(setting.place(), Wording.brief(setting.text()));
    }

    /** The same, for a setting of several words. */
    void unknown(Place at, String setting) {
        warn(at, setting + " was left out: it is not known here whether it decides owners");
    }

    /** Notes that a later setting replaces an earlier one. */
    void overridden(Word by, Word setting) {
        note(
                setting.place(),
                Wording.brief(setting.text()) + " was left out: the one in line "
                        + by.place().line() + " takes its place");
    }

    /** Says that the pool has no topology. The first reason counts. */
    void refuse(Place at, String reason) {
        if (refusal == null) {
            refusal = at.error("pool " + Wording.quoted(name) + " has no topology: " + reason);
            this.reason = reason;
        }
    }

    // Users read the pool with these methods.

    /** Its name. */
    public String name() {
        return name;
    }

    /** The line where it begins. */
    public int line() {
        return place.line();
    }

    /** Why it has no topology, for example because it does not hash keys. */
    public Optional<String> refusal() {
        return refusal == null ? Optional.empty() : Optional.of(reason);
    }

    /**
     * What its topology leaves out, in the order of the lines. The last note lists all ignored settings.
     *
     * @throws DocumentException if its dialect cannot place its servers
     */
    public List<Remark> remarks() {
        if (refusal == null) {
            Topology unused = topology(); // Placing the servers can add warnings.
        }
        List<Remark> sorted = new ArrayList<>(new LinkedHashSet<>(remarks));
        if (!skipped.isEmpty()) {
            sorted.add(
                    new Remark(skipped.first(), false, "skipped, as no part of the configuration: " + lines(skipped)));
        }
        sorted.sort(Comparator.comparingInt(Remark::line));
        if (!ignored.isEmpty()) {
            String settings = ignored.entrySet().stream()
                    .map(each -> each.getKey() + " (" + lines(each.getValue()) + ")")
                    .collect(Collectors.joining(", "));
            sorted.add(new Remark(line(), false, "left out, and not known to move keys: " + settings));
        }
        return List.copyOf(sorted);
    }

    private static String lines(SortedSet<Integer> lines) {
        return (lines.size() == 1 ? "line " : "lines ")
                + Wording.list(lines.stream().map(String::valueOf).toList(), MOST_LINES);
    }

    /**
     * Its topology, at epoch 1.
     *
     * @throws DocumentException if it has none, or its dialect cannot place its servers
     */
    public Topology topology() {
        if (refusal != null) {
            throw refusal;
        }
        if (built == null) {
            built = build();
        }
        return built;
    }

    private Topology build() {
        Dialect found = Dialects.named(dialect).orElseThrow();
        PlacementRule rule = rule(found);
        Topology topology = place.check(() -> Topology.of(rule, listed(found)));
        Placement placement = placed(topology);
        if (nodes.values().stream().noneMatch(Node::isActive)) {
            warn(place, "no server of the pool weighs more than 0 here, so that no key has an owner");
        } else {
            warnOfNarrowHash(placement);
        }
        return topology;
    }

    /** The placement. If the rule refuses a server, the error names the line of that server. */
    private Placement placed(Topology topology) {
        try {
            topology.rule().check(topology);
            return Placement.of(topology);
        } catch (RefusedNodeException e) {
            throw places.getOrDefault(e.id(), place).error(String.valueOf(e.getMessage()), e);
        } catch (IllegalArgumentException e) {
            throw place.error(String.valueOf(e.getMessage()), e);
        }
    }

    private PlacementRule rule(Dialect found) {
        Map<String, String> values = new LinkedHashMap<>();
        parameters.forEach((parameter, chosen) -> values.put(parameter, chosen.value()));
        try {
            return found.rule(values);
        } catch (IllegalArgumentException e) {
            Parameter blamed = parameters.get(found.blamed(values).orElse(""));
            throw (blamed == null ? place : blamed.place()).error(String.valueOf(e.getMessage()), e);
        }
    }

    /** The servers with the attributes that the dialect asks for, among them the place in the list. */
    private List<Node> listed(Dialect found) {
        List<String> asked =
                found.attributes().stream().map(Dialect.Attribute::name).toList();
        List<Node> listed = new ArrayList<>();
        for (Node node : nodes.values()) {
            Node next = node.withAttribute(Listing.ORDER, Integer.toString(listed.size()));
            for (String attribute : next.attributes().keySet()) {
                next = asked.contains(attribute) ? next : next.withAttribute(attribute, null);
            }
            String server = node.address() == null ? node.id() : node.address();
            listed.add(addresses == null ? next : next.withAddress(addresses.apply(server)));
        }
        return listed;
    }

    private void warnOfNarrowHash(Placement placement) {
        NarrowHash.warning(placement).ifPresent(text -> {
            Parameter hash = parameters.get("hash");
            warn(hash == null ? place : hash.place(), text);
        });
    }

    /** What was read, for tests: the rule, then a server a line. */
    @Override
    public String toString() {
        StringBuilder text = new StringBuilder();
        if (refusal != null) {
            return text.append("refused: ").append(refusal.getMessage()).toString();
        }
        text.append(dialect);
        parameters.forEach((parameter, chosen) ->
                text.append(' ').append(parameter).append('=').append(chosen.value()));
        nodes.values().forEach(node -> {
            text.append('\n').append(node);
            if (node.address() != null) {
                text.append(" address=").append(node.address());
            }
            node.attributes()
                    .forEach((attribute, value) ->
                            text.append(' ').append(attribute).append('=').append(value));
            if (!node.points().isEmpty()) {
                text.append(" points=").append(node.points().size());
            }
        });
        return text.toString();
    }
}
