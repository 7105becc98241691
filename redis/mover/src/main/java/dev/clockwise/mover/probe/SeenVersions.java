package dev.clockwise.mover.probe;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.client.AsyncNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.inspect.client.Survey;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.identity.ServerIdentity;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.store.StoreBehindException;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.Runbook;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * The topology versions that servers have seen, from their fences and their connected routers. A version is published
 * before any server sees it, so a store that is read afterward and has a lower one is behind. Immutable.
 *
 * <p>A server that does not answer is omitted, so that it cannot block its own replacement. The result can therefore
 * prove that a store is behind, but not that it is current.
 */
public record SeenVersions(List<Server> servers) {

    /** A hung server must not delay the change that replaces it. */
    private static final Duration TIMEOUT = Duration.ofSeconds(3);

    private static final int MAX_LISTED_NODES = 3;

    /**
     * One server's evidence. {@code fence} includes the version in its replication state. {@code hasKeys} covers all
     * databases, but not the reserved keys. {@code listsClients} is false if the routers are unknown.
     */
    public record Server(
            Node node,
            long fence,
            boolean fencedSinceRestart,
            List<Presence> routers,
            boolean hasKeys,
            boolean listsClients) {

        long version() {
            return routers.stream().mapToLong(Presence::version).reduce(fence, Math::max);
        }
    }

    /** How a store or a document contradicts the servers, and sentences that say what to do. */
    public record Contradiction(String problem, String advice) {}

    /**
     * Returns the nodes to query. Out-of-sync nodes are omitted, because another fleet may have taken their addresses.
     */
    public static List<Node> nodesToQuery(Revision revision) {
        return revision.topology().nodes().stream()
                .filter(node -> node.isActive()
                        && revision.replication()
                                .flatMap(replication -> replication.member(node.id()))
                                .filter(member -> member.state() == Member.State.OUT_OF_SYNC)
                                .isEmpty())
                .toList();
    }

    public static SeenVersions read(Revision revision, UnaryOperator<NodeOptions> options) {
        return read(nodesToQuery(revision), options);
    }

    /** Queries the nodes, and omits those that are not standalone servers or do not answer. Read-only. */
    public static SeenVersions read(List<Node> nodes, UnaryOperator<NodeOptions> options) {
        List<Node> active = nodes.stream()
                .filter(Node::isActive)
                .filter(PublishCheck::hasServer)
                .toList();
        if (active.isEmpty()) {
            return new SeenVersions(List.of());
        }
        try (NodeClientFactory factory =
                NodeClientFactory.unfenced(defaults -> options.apply(defaults).withReplyTimeout(TIMEOUT))) {
            return of(Survey.collect(active, node -> read(factory.newClient(node))));
        }
    }

    /** Returns the evidence in a survey, in which a cluster member has an empty answer. */
    static SeenVersions of(Survey<Optional<Server>> survey) {
        return new SeenVersions(
                survey.answers().values().stream().flatMap(Optional::stream).toList());
    }

    private static CompletableFuture<Optional<Server>> read(AsyncNodeClient client) {
        CompletableFuture<Long> storedFence = client.readFence();
        CompletableFuture<Boolean> sinceRestart =
                storedFence.thenCompose(client::hasFenceSinceRestart).exceptionally(denied -> false);
        CompletableFuture<Long> fence = storedFence.thenCombine(readReplicationVersion(client), Math::max);
        CompletableFuture<List<Presence>> listed = client.clients().thenApply(Presence::parseAll);
        CompletableFuture<List<Presence>> routers = listed.exceptionally(denied -> List.of());
        CompletableFuture<Long> keys =
                ServerIdentity.countKeys(client.withRawErrors()).exceptionally(denied -> -1L);
        CompletableFuture<Boolean> isCluster = client.info("cluster")
                .thenApply(info -> info.number("cluster_enabled") == 1)
                .exceptionally(denied -> false);
        return CompletableFuture.allOf(fence, sinceRestart, routers, keys, isCluster)
                .thenApply(done -> isCluster.join()
                        ? Optional.empty()
                        : Optional.of(new Server(
                                client.node(),
                                fence.join(),
                                sinceRestart.join(),
                                routers.join(),
                                keys.join() != 0,
                                !listed.isCompletedExceptionally())));
    }

    /** A failover raises this version, but not the fence. */
    private static CompletableFuture<Long> readReplicationVersion(AsyncNodeClient client) {
        return client.execute("HGET", ReservedKeys.REPLICATION, "version")
                .thenApply(reply -> Long.parseLong(reply.toString()))
                .exceptionally(missing -> Fence.NONE);
    }

    /** Returns the highest version that any server has seen, or a negative number if there is none. */
    public long newest() {
        return servers.stream().mapToLong(Server::version).max().orElse(Fence.NONE);
    }

    /**
     * Returns whether a connected router confirms a document that has passed {@link #findContradiction}. Routers do not
     * announce which replicas are in sync, and embedded ones announce only their version, so then the version must
     * match.
     */
    public boolean confirms(Revision document) {
        return routers().anyMatch(router -> router.version() == document.version())
                || (document.topology().replicas() == 1
                        && newestRouters().findAny().isPresent());
    }

    /** Returns whether a server has a router, or has been fenced since it last started. */
    public boolean isAnyInUse() {
        return servers.stream()
                .anyMatch(server ->
                        server.fencedSinceRestart() || !server.routers().isEmpty());
    }

    /** Returns only the stored evidence. A router may be dead, or belong to another fleet. */
    public SeenVersions withoutRouters() {
        return new SeenVersions(servers.stream()
                .map(server -> new Server(
                        server.node(),
                        server.fence(),
                        server.fencedSinceRestart(),
                        List.of(),
                        server.hasKeys(),
                        server.listsClients()))
                .toList());
    }

    /** Returns the routers of all servers, one for each server that a router is connected to. */
    public Stream<Presence> routers() {
        return servers.stream().flatMap(server -> server.routers().stream());
    }

    private Stream<Presence> newestRouters() {
        long newest = newest();
        return routers()
                .filter(router -> router.version() == newest
                        && !router.role().equals(Presence.UNREPORTED)
                        && !router.role().equals(Presence.CHANGING));
    }

    /** Returns whether the store is behind. */
    public boolean isAheadOf(TopologySource store) {
        return newest() > readIfAhead(store).version();
    }

    /** Returns the store's revision. Rereads it if it seems behind, because a failover may have been published since. */
    public Revision readIfAhead(TopologySource store) {
        return newest() > store.current().version()
                ? store.read()
                        .toCompletableFuture()
                        .exceptionally(unreadable -> store.current())
                        .join()
                : store.current();
    }

    /** Explains that a server has seen a newer version than {@code stored}, if one has. */
    public Optional<Contradiction> findAhead(String storeName, Revision stored) {
        List<Server> ahead = serversAbove(stored.version());
        if (ahead.isEmpty()) {
            return Optional.empty();
        }
        Set<String> fleet = stored.topology().nodes().stream()
                .map(NodeClientFactory::hostAndPort)
                .collect(Collectors.toSet());
        boolean areUnused = ahead.stream()
                .allMatch(server -> !server.hasKeys()
                        && server.routers().isEmpty()
                        && !fleet.contains(NodeClientFactory.hostAndPort(server.node())));
        return Optional.of(error(
                storeName,
                "is at version " + stored.version(),
                ahead,
                areUnused
                        ? "An empty server keeps the fence of its former fleet: clear it with FLUSHALL directly on that server, as in "
                                + Runbook.REUSE_SERVER
                        : StoreBehindException.EXPLANATION));
    }

    /** Explains that a document predates the newest version, or differs from what its routers serve, if it does. */
    public Optional<Contradiction> findContradiction(String documentName, Revision document) {
        return findAhead(documentName, document).or(() -> findDifference(documentName, document));
    }

    private Optional<Contradiction> findDifference(String documentName, Revision document) {
        Topology topology = document.topology();
        String layout = Presence.layoutOf(topology);
        Set<String> roles = topology.nodes().stream()
                .map(node -> Presence.roleOf(layout, node))
                .collect(Collectors.toSet());
        String addresses = Presence.digestAddresses(topology);
        if (newestRouters().anyMatch(router -> !roles.contains(router.role()) || !router.hasAddresses(addresses))) {
            return Optional.of(error(
                    documentName,
                    "has other owners or addresses than the routers",
                    serversAbove(newest() - 1),
                    StoreBehindException.EXPLANATION));
        }
        return Optional.empty();
    }

    private List<Server> serversAbove(long version) {
        return servers.stream().filter(server -> server.version() > version).toList();
    }

    private Contradiction error(String name, String problem, List<Server> ahead, String advice) {
        List<String> nodes = ahead.stream()
                .map(server -> AsyncNodeClient.describe(server.node()))
                .toList();
        return new Contradiction(
                name + ": " + problem + ", and " + Formatting.list(nodes, MAX_LISTED_NODES)
                        + (nodes.size() == 1 ? " has" : " have") + " seen a newer topology than the store (version "
                        + newest() + ")",
                advice);
    }
}
