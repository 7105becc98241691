package dev.clockwise.inspect;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.MoveException;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.resharding.RecentPlacements;
import dev.clockwise.topology.document.Feature;
import dev.clockwise.wire.reply.InfoReply;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks that the connected routers and the servers can serve a topology, before it is published. Read-only. */
public final class PublishCheck {
    private static final int SAMPLE_KEYS = 1_000;

    private final List<Feature> newFeatures;
    private final int databases;
    private final boolean addsDatabases;
    private final Topology current;
    private final Topology next;

    /**
     * The outcome of a check, as lines for the user.
     *
     * @param refusals what would fail after the publish
     * @param risks the added databases that have keys on servers which do not own them
     * @param unchecked the servers of the next topology that did not answer
     */
    public record Result(List<String> refusals, List<String> risks, List<String> unchecked) {}

    public PublishCheck(Topology current, Topology next) {
        newFeatures = Feature.introduced(current, next);
        databases = next.databases();
        addsDatabases = databases > current.databases();
        this.current = current;
        this.next = next;
    }

    /** Returns the nodes that a complete check connects to. Most changes need none. */
    public List<Node> nodesToAsk() {
        if (concernsRouters()) {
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
            return new Result(List.of(), List.of(), List.of());
        }
        Set<String> refusals = new ConcurrentSkipListSet<>();
        Set<String> risks = new ConcurrentSkipListSet<>();
        Set<String> unchecked = new ConcurrentSkipListSet<>();
        try (NodeClientFactory factory = NodeClientFactory.unfenced(options)) {
            BlockingNodeClient.forEachConcurrently(nodes, node -> {
                boolean stays = next.nodes().contains(node);
                try (BlockingNodeClient client = new BlockingNodeClient(factory, node, Long.MAX_VALUE)) {
                    if (stays && databases > 1) {
                        checkServer(client, refusals);
                    }
                    if (concernsRouters()) {
                        Presence.parseAll(client.clients()).forEach(router -> checkRouter(router, refusals));
                    }
                    if (addsDatabases && current.nodes().contains(node)) {
                        checkAddedDatabases(factory, client, risks);
                    }
                } catch (MoveException e) {
                    if (stays) {
                        unchecked.add("could not check a server: " + e.getMessage());
                    }
                }
            });
        }
        return new Result(List.copyOf(refusals), List.copyOf(risks), List.copyOf(unchecked));
    }

    private boolean concernsRouters() {
        return addsDatabases || !newFeatures.isEmpty();
    }

    private void checkRouter(Presence router, Set<String> refusals) {
        for (Feature feature : newFeatures) {
            if (!feature.isSupportedBy(router.router())) {
                refusals.add("router " + router.router() + " runs an older release, which rejects the field \""
                        + feature.field() + "\": upgrade or stop it first");
            }
        }
        if (addsDatabases && router.rerouteTtlMillis() > 0) {
            refusals.add("router " + router.router()
                    + " uses the reroute policy, which supports only one database: restart it without that policy");
        }
    }

    /** Samples the added databases. Keys of other owners suggest an application that uses this server directly. */
    private void checkAddedDatabases(NodeClientFactory factory, BlockingNodeClient server, Set<String> risks) {
        Node node = server.node();
        InfoReply keyspace = server.await("INFO", server.async().info("keyspace"));
        for (int database :
                keyspace.keysByDatabase().subMap(current.databases(), databases).keySet()) {
            Placement placement = RecentPlacements.of(current);
            try (BlockingNodeClient client = new BlockingNodeClient(factory, node, database, Long.MAX_VALUE)) {
                long misplaced = 0;
                while (client.hasMoreKeys(SAMPLE_KEYS)) {
                    misplaced += client.nextKeys().stream()
                            .map(key -> NodeClientFactory.hostAndPort(placement.owner(key)))
                            .filter(owner -> !owner.equalsIgnoreCase(NodeClientFactory.hostAndPort(node)))
                            .count();
                }
                if (misplaced > 0) {
                    risks.add(
                            "database " + database + " of " + AsyncNodeClient.describe(node)
                                    + " has keys that other nodes own (" + misplaced + " of " + client.scannedKeys()
                                    + " sampled), which routers would not serve and moves could delete or leave behind: copy that database elsewhere and empty it first");
                }
            }
        }
    }

    /** Selects the last database, because a server may deny {@code CONFIG GET}. */
    private void checkServer(BlockingNodeClient client, Set<String> refusals) {
        if (client.send("SELECT", databases - 1) instanceof Value.Error error) {
            refusals.add(AsyncNodeClient.describe(client.node()) + " refuses SELECT " + (databases - 1) + " ("
                    + error.text() + "): "
                    + (error.text().startsWith("NOPERM")
                            ? "add +select to its ACL"
                            : "set \"databases " + databases + "\" in its configuration, or use fewer databases"));
        }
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
