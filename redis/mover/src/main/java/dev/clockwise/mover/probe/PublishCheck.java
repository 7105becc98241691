package dev.clockwise.mover.probe;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.resharding.RecentPlacements;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.wire.resp.Value;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Checks that the connected routers and the servers can serve a topology, before it is published. Read-only. */
public final class PublishCheck {
    private static final int SAMPLE_KEYS = 1_000;

    private final int databases;
    private final boolean addsDatabases;
    private final Topology current;
    private final Topology next;

    /**
     * The outcome of a check, as lines for the user.
     *
     * @param routerRefusals why routers would fail after the publish
     * @param serverRefusals why servers would fail
     * @param risks the added databases that have keys on servers which do not own them
     * @param unchecked the servers of the next topology that did not answer
     */
    public record Result(
            List<String> routerRefusals, List<String> serverRefusals, List<String> risks, List<String> unchecked) {}

    /** One server's facts. Those read before a {@code failure} count, because a refusal cannot be overridden. */
    record Facts(
            @Nullable String selectError,
            List<Presence> routers,
            List<Sample> samples,
            @Nullable MoveException failure) {}

    /** A sample of an added database: the number of keys scanned, and how many of them other servers own. */
    record Sample(int database, long scanned, long misplaced) {}

    public PublishCheck(Topology current, Topology next) {
        databases = next.databases();
        addsDatabases = databases > current.databases();
        this.current = current;
        this.next = next;
    }

    /** Returns the nodes that a complete check connects to. Most changes need none. */
    public List<Node> nodesToAsk() {
        if (addsDatabases) {
            return Stream.concat(activeServers(next), activeServers(current))
                    .distinct()
                    .toList();
        }
        if (databases == 1) {
            return List.of();
        }
        Set<String> known =
                activeServers(current).map(NodeClientFactory::hostAndPort).collect(Collectors.toSet());
        return activeServers(next)
                .filter(node -> !known.contains(NodeClientFactory.hostAndPort(node)))
                .toList();
    }

    /** Queries some or all of {@link #nodesToAsk}. */
    public Result run(List<Node> nodes, UnaryOperator<NodeOptions> options) {
        if (nodes.isEmpty()) {
            return check(Survey.empty());
        }
        try (NodeClientFactory factory = NodeClientFactory.unfenced(options)) {
            return check(Survey.read(factory, nodes, client -> read(factory, client)));
        }
    }

    private Facts read(NodeClientFactory factory, BlockingNodeClient client) {
        // Selects the last database, because a server may deny CONFIG GET.
        String selectError = databases > 1
                        && next.nodes().contains(client.node())
                        && client.send("SELECT", databases - 1) instanceof Value.Error error
                ? error.text()
                : null;
        List<Presence> routers = List.of();
        List<Sample> samples = new ArrayList<>();
        try {
            if (addsDatabases) {
                routers = Presence.parseAll(client.clients());
            }
            if (addsDatabases && current.nodes().contains(client.node())) {
                client.await("INFO", client.async().info("keyspace"))
                        .keysByDatabase()
                        .subMap(current.databases(), databases)
                        .forEach((database, keys) -> samples.add(sample(factory, client.node(), database)));
            }
            return new Facts(selectError, routers, samples, null);
        } catch (MoveException e) {
            return new Facts(selectError, routers, samples, e);
        }
    }

    private Sample sample(NodeClientFactory factory, Node node, int database) {
        Placement placement = RecentPlacements.of(current);
        try (BlockingNodeClient client = new BlockingNodeClient(factory, node, database, Long.MAX_VALUE)) {
            long misplaced = 0;
            while (client.hasMoreKeys(SAMPLE_KEYS)) {
                misplaced += client.nextKeys().stream()
                        .map(key -> NodeClientFactory.hostAndPort(placement.owner(key)))
                        .filter(owner -> !owner.equalsIgnoreCase(NodeClientFactory.hostAndPort(node)))
                        .count();
            }
            return new Sample(database, client.scannedKeys(), misplaced);
        }
    }

    /** Checks a survey. A server that failed is reported as unchecked, unless the change removes it. */
    Result check(Survey<Facts> survey) {
        Set<String> routers = new TreeSet<>();
        Set<String> servers = new TreeSet<>();
        Set<String> risks = new TreeSet<>();
        Map<Node, MoveException> failures = new HashMap<>(survey.failures());
        survey.answers().forEach((node, facts) -> {
            facts.routers().forEach(router -> checkRouter(router, routers));
            facts.samples().stream()
                    .filter(sample -> sample.misplaced() > 0)
                    .forEach(sample -> risks.add(describeMisplacedKeys(node, sample)));
            if (facts.selectError() != null) {
                servers.add(describeSelectError(node, facts.selectError()));
            }
            if (facts.failure() != null) {
                failures.put(node, facts.failure());
            }
        });
        failures.keySet().retainAll(next.nodes());
        List<String> unchecked = failures.values().stream()
                .map(failure -> "could not check a server: " + failure.getMessage())
                .sorted()
                .toList();
        return new Result(List.copyOf(routers), List.copyOf(servers), List.copyOf(risks), unchecked);
    }

    private void checkRouter(Presence router, Set<String> refusals) {
        if (addsDatabases && router.rerouteTtlMillis() > 0) {
            refusals.add("router " + router.router()
                    + " uses the reroute policy, which supports only one database: restart it without that policy");
        }
    }

    /** Keys of other owners suggest an application that uses this server directly. */
    private static String describeMisplacedKeys(Node node, Sample sample) {
        return "database " + sample.database() + " of " + AsyncNodeClient.describe(node)
                + " has keys that other nodes own (" + sample.misplaced() + " of " + sample.scanned()
                + " sampled), which routers would not serve and moves could delete or leave behind: copy that database elsewhere and empty it first";
    }

    private String describeSelectError(Node node, String error) {
        return AsyncNodeClient.describe(node) + " refuses SELECT " + (databases - 1) + " (" + error + "): "
                + (error.startsWith("NOPERM")
                        ? "add +select to its ACL"
                        : "set \"databases " + databases + "\" in its configuration, or use fewer databases");
    }

    private static Stream<Node> activeServers(Topology topology) {
        return topology.nodes().stream().filter(Node::isActive).filter(PublishCheck::hasServer);
    }

    static boolean hasServer(Node node) {
        try {
            NodeAddress unused = NodeAddress.of(node);
            return true;
        } catch (IllegalArgumentException notRedisAddress) {
            return false;
        }
    }
}
