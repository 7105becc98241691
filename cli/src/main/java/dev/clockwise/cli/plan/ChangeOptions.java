package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.ClusterOptions;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.NodeLists;
import dev.clockwise.cli.options.NodeLists.Setting;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.cluster.WeightChange;
import dev.clockwise.placement.Listing;
import dev.clockwise.planner.Planner;
import dev.clockwise.topology.text.Wording;
import java.math.BigDecimal;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.BiFunction;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that change the nodes of a topology. */
public final class ChangeOptions {

    private static final String ADDRESS = "--address";

    @Option(
            names = "--add",
            paramLabel = "ID[=W]",
            description = "A node that joins. Here and below, commas divide several.")
    private List<String> added = List.of();

    @Option(
            names = "--remove",
            paramLabel = "ID",
            description = "A node that leaves. Here and below an address that one node has names it too.")
    private List<String> removed = List.of();

    @Option(names = "--weight", paramLabel = "ID=W", description = "A node whose weight changes; 0 drains it.")
    private List<String> weights = List.of();

    @Option(names = "--zone", paramLabel = "ID=ZONE", description = "A node, added or known, whose zone is set.")
    private List<String> zones = List.of();

    @Option(
            names = {ADDRESS, "--replace"},
            paramLabel = "ID=ADDRESS",
            description =
                    "A node, added or known, whose address is set. A known node stays the owner of its keys; move brings them to the new server. With the address embedded, up starts a server for it.")
    private List<String> addresses = List.of();

    /** Whether no option was given. */
    public boolean isEmpty() {
        return added.isEmpty() && removed.isEmpty() && weights.isEmpty() && zones.isEmpty() && addresses.isEmpty();
    }

    /**
     * The topology with these changes, a version later unless it is as before; its map is planned anew where the
     * placement keeps one.
     */
    public NamedTopology of(NamedTopology before, @Nullable PlacementRule rule, Terminal terminal) {
        Topology topology = before.topology();
        if (topology.epoch() == Long.MAX_VALUE) {
            throw new Fault("the topology is at the last epoch, " + topology.epoch() + ", and cannot change: "
                    + Wording.startLower("epoch and version in " + before.name()));
        }
        Topology placed = rule == null || rule.equals(topology.rule()) ? topology : placedBy(rule, topology);
        Topology changed = changed(placed, terminal);
        if (changed.withEpoch(topology.epoch()).equals(topology)) {
            return before;
        }
        Topology next = changed.withEpoch(topology.nextEpoch());
        Optional<Planner> planner = Planner.of(next.rule());
        Topology from = placed.rule().equals(topology.rule()) ? topology : Topology.of(next.rule());
        Topology planned = planner.isEmpty()
                ? next
                : Phase.of(terminal, "planning", () -> planner.get().plan(from, next));
        return new NamedTopology(before.name(), before.revision().then(planned));
    }

    /** The change of a Redis Cluster that {@code --add}, {@code --remove} and {@code --weight} name. */
    public WeightChange ofCluster() {
        return new WeightChange(
                weighted("--add", added),
                items("--remove", removed)
                        .map(item -> ClusterOptions.server("--remove", item))
                        .toList(),
                weighted("--weight", weights));
    }

    private static Stream<String> items(String option, List<String> lists) {
        return lists.stream().flatMap(list -> NodeLists.items(option, list).stream());
    }

    private static Map<String, BigDecimal> weighted(String option, List<String> lists) {
        List<Node> nodes = new ArrayList<>();
        for (String item : items(option, lists).toList()) {
            int equals = item.contains("@") ? -1 : item.lastIndexOf('=');
            Node node = Node.of(ClusterOptions.server(
                    option, equals < 0 ? item : item.substring(0, equals).strip()));
            if (equals < 0 && option.equals("--weight")) {
                throw new Fault("--weight must be ID=VALUE (was " + Wording.quoted(item) + ")");
            }
            nodes.add(
                    equals < 0
                            ? node
                            : TopologyOptions.weighing(
                                    node, item.substring(equals + 1).strip()));
        }
        requireOnce(option, nodes.stream().map(Node::id));
        return nodes.stream().collect(Collectors.toMap(Node::id, Node::weight));
    }

    /** The same nodes under another rule, without the points and attributes that it does not take. */
    private static Topology placedBy(PlacementRule rule, Topology topology) {
        List<String> taken = rule.attributes();
        List<Node> nodes = new ArrayList<>();
        for (Node node : topology.nodes()) {
            Node plain = node.withPoints(List.of());
            for (String attribute : node.attributes().keySet()) {
                plain = taken.contains(attribute) ? plain : plain.withAttribute(attribute, null);
            }
            nodes.add(plain);
        }
        return Topology.of(rule, nodes).withReplicas(topology.replicas()).withEpoch(topology.epoch());
    }

    private Topology changed(Topology topology, Terminal terminal) {
        List<Node> joiners = NodeLists.joiners("--add", added, topology);
        List<String> leavers = NodeLists.names("--remove", removed, topology);
        requireOnce("--add", joiners.stream().map(Node::id));
        requireOnce("--remove", leavers.stream());
        Topology next = topology;
        for (Node joiner : joiners) {
            if (leavers.contains(joiner.id())) {
                throw new Fault("--add and --remove both name node \"" + joiner.id()
                        + "\": name it in one of them, or change it with --weight, --zone or --address");
            }
        }
        for (String id : leavers) {
            next = next.minus(TopologyOptions.requireNode(next, "--remove", id).id());
        }
        for (Node joiner : joiners) {
            if (next.node(joiner.id()).isPresent()) {
                throw new Fault("--add names node \"" + joiner.id()
                        + "\", which is in the topology already: change it with --weight, --zone or --address");
            }
            next = next.plus(Listing.joining(joiner, next));
        }
        next = set(
                next, "--weight", NodeLists.settings("--weight", "ID=VALUE", weights, next), TopologyOptions::weighing);
        next = set(next, "--zone", NodeLists.settings("--zone", "ID=VALUE", zones, next), ChangeOptions::inZone);
        List<Setting> addressed = new ArrayList<>();
        for (String list : addresses) {
            addressed.addAll(AddressList.parse(ADDRESS, list, next, terminal));
        }
        return set(next, ADDRESS, addressed, ChangeOptions::at);
    }

    private static Topology set(
            Topology topology, String option, List<Setting> settings, BiFunction<Node, String, Node> change) {
        requireOnce(option, settings.stream().map(Setting::id));
        Topology next = topology;
        for (Setting setting : settings) {
            next = next.with(change.apply(TopologyOptions.requireNode(next, option, setting.id()), setting.value()));
        }
        return next;
    }

    /** Refuses to drop one of two things that are said of a node. */
    private static void requireOnce(String option, Stream<String> ids) {
        Set<String> seen = new HashSet<>();
        ids.forEach(id -> {
            if (!seen.add(id)) {
                throw new Fault(option + " names node \"" + id + "\" twice: name it once");
            }
        });
    }

    private static Node at(Node node, String address) {
        String name = node.id();
        if (address.isEmpty()) {
            throw new Fault(ADDRESS + " of node \"" + name + "\" must not be empty: write it as " + name
                    + "=redis://HOST:PORT");
        }
        try {
            return node.withAddress(address);
        } catch (IllegalArgumentException e) {
            throw new Fault(
                    ADDRESS + " of node \"" + name + "\" must be well-formed Unicode of at most " + Node.MAX_ID_BYTES
                            + " bytes: give a shorter one",
                    e);
        }
    }

    private static Node inZone(Node node, String zone) {
        if (zone.isEmpty()) {
            throw new Fault(
                    "--zone of node \"" + node.id() + "\" must not be empty: write it as " + node.id() + "=ZONE");
        }
        return node.withZone(zone);
    }
}
