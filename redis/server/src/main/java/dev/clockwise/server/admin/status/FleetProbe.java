package dev.clockwise.server.admin.status;

import dev.clockwise.Node;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.inspect.client.ProbeConnections;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.router.internal.table.ClusterFeed;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.table.TableWatcher;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Polls the nodes and the topology store for data sizes, connected routers and version history. Uses its own threads,
 * and polls only while the web UI or {@code /status} is in use. Thread-safe.
 */
public final class FleetProbe implements AutoCloseable {

    private static final int MAX_HISTORY_VERSIONS = 12;
    private static final long CLIENT_LIST_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    private static final long USAGE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * A server's key count and memory use.
     *
     * @param keys the clients' keys in the topology's databases
     * @param maxBytes its {@code maxmemory}, or 0 if unlimited
     * @param keysByDatabase all keys in each nonempty database, whether it is served or not
     */
    public record NodeUsage(long keys, long bytes, long maxBytes, SortedMap<Integer, Long> keysByDatabase) {}

    /**
     * The Clockwise processes found in one node's {@code CLIENT LIST}.
     *
     * @param clientListRead whether the client list could be read
     * @param routers the routers connected to the node
     * @param move the progress reported by a running {@code clockwise move}, if any
     */
    public record Peers(boolean clientListRead, List<ConnectedRouters.RouterEntry> routers, Optional<MoveReport> move) {
        static final Peers NONE = new Peers(false, List.of(), Optional.empty());
    }

    private final ServedCluster cluster;
    private final Map<String, NodeUsage> usageByNode = new ConcurrentHashMap<>();
    private final Set<String> pendingUsageNodes = ConcurrentHashMap.newKeySet();
    /** The nodes to which the router has reconnected. Their probe connections may lead to a previous server. */
    private final Set<String> reconnectedNodes = ConcurrentHashMap.newKeySet();

    private volatile Peers peers = Peers.NONE;
    private volatile List<HistoryEntry> history = List.of();
    private @Nullable ProbeConnections probeConnections;
    private @Nullable ClusterFeed probedCluster;
    private CompletableFuture<?> usageRequests = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> clientListRequest = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> historyRequest = CompletableFuture.completedFuture(null);
    private long historyVersion = -1;
    private long lastClientListNanos;
    private long lastUsageNanos;
    private boolean closed;

    FleetProbe(ServedCluster cluster) {
        this.cluster = cluster;
        cluster.fleet().controlLoop().watch(TableWatcher.ofConnects(node -> reconnectedNodes.add(node.id())));
    }

    /** Starts fetching any data that is out of date. */
    synchronized void refresh(RoutingTable table, List<NodeSnapshot> nodes) {
        if (closed) {
            return;
        }
        long now = System.nanoTime();
        ClusterFeed feed = table.cluster();
        if (feed != probedCluster) {
            release(); // the cluster's URI may have its own TLS settings
            probedCluster = feed;
        }
        NodeOptions options = cluster.fleet().options().nodes();
        boolean isFirstRefresh = probeConnections == null;
        ProbeConnections connections = probeConnections == null
                ? new ProbeConnections(feed == null ? options : feed.secured(options))
                : probeConnections;
        probeConnections = connections;
        List<Node> upNodes = nodes.stream()
                .filter(NodeSnapshot::isUp)
                .map(NodeSnapshot::node)
                .toList();
        connections.keepOnly(upNodes.stream()
                .filter(node -> !reconnectedNodes.remove(node.id()))
                .toList());
        if (isFirstRefresh || now - lastUsageNanos > USAGE_INTERVAL_NANOS) {
            lastUsageNanos = now;
            List<Node> servers = table.sharedServers().representativesIn(upNodes);
            usageByNode.keySet().retainAll(servers.stream().map(Node::id).collect(Collectors.toSet()));
            usageRequests = CompletableFuture.allOf(servers.stream()
                    .map(node -> fetchUsage(connections, table, node))
                    .toArray(CompletableFuture<?>[]::new));
        }
        if (clientListRequest.isDone() && (isFirstRefresh || now - lastClientListNanos > CLIENT_LIST_INTERVAL_NANOS)) {
            lastClientListNanos = now;
            Stream.concat(
                            MoveReporter.reportingNodes(table.topology()).stream()
                                    .filter(upNodes::contains),
                            upNodes.stream())
                    .findFirst()
                    .ifPresent(node -> clientListRequest = fetchClients(connections, table, node));
        }
        if (historyRequest.isDone()
                && (historyVersion != table.version() || historyRequest.isCompletedExceptionally())) {
            historyVersion = table.version();
            historyRequest = CompletableFuture.runAsync(
                    () -> history = cluster.source()
                            .history(Math.max(0, table.version() - MAX_HISTORY_VERSIONS + 1), table.version()),
                    FleetProbe::runOnNewThread);
        }
    }

    /** Returns a future that completes when the node requests of the last {@link #refresh} have finished or failed. */
    synchronized CompletableFuture<?> pendingRefresh() {
        return CompletableFuture.allOf(usageRequests, clientListRequest);
    }

    static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "clockwise-admin-background");
        thread.setDaemon(true);
        thread.start();
    }

    private CompletableFuture<?> fetchUsage(ProbeConnections connections, RoutingTable table, Node node) {
        if (!pendingUsageNodes.add(node.id())) {
            return CompletableFuture.completedFuture(null);
        }
        NodeClient client = connections.clientFor(node);
        CompletableFuture<Long> reserved = FleetKind.of(table).countReservedKeys(client);
        CompletableFuture<InfoReply> keyspace = client.info("keyspace");
        CompletableFuture<InfoReply> memory = client.info("memory");
        return CompletableFuture.allOf(reserved, keyspace, memory)
                .thenApply(done -> {
                    SortedMap<Integer, Long> byDatabase = keyspace.join().keysByDatabase();
                    long served = byDatabase.headMap(table.topology().databases()).values().stream()
                            .mapToLong(Long::longValue)
                            .sum();
                    return new NodeUsage(
                            Math.max(0, served - reserved.join()),
                            memory.join().number("used_memory"),
                            memory.join().number("maxmemory"),
                            byDatabase);
                })
                .whenComplete((usage, problem) -> {
                    usageByNode.compute(node.id(), (id, old) -> usage);
                    pendingUsageNodes.remove(node.id());
                });
    }

    private CompletableFuture<?> fetchClients(ProbeConnections connections, RoutingTable table, Node node) {
        return connections
                .clientFor(node)
                .clients()
                .exceptionally(problem -> List.of())
                .thenAccept(clients -> peers = new Peers(
                        !clients.isEmpty(),
                        List.copyOf(new TreeMap<>(ConnectedRouters.parse(clients, node, table.document())).values()),
                        MoveReport.findIn(clients)));
    }

    /** Releases the thread and connections if there has been no recent refresh. */
    synchronized void closeIfIdle() {
        if (System.nanoTime() - lastUsageNanos > IDLE_TIMEOUT_NANOS) {
            release();
        }
    }

    private void release() {
        if (probeConnections != null) {
            probeConnections.close();
            probeConnections = null;
            clientListRequest = CompletableFuture.completedFuture(null);
            pendingUsageNodes.clear();
            usageByNode.clear();
            peers = Peers.NONE;
        }
    }

    @Nullable
    NodeUsage usageOf(Node node) {
        return usageByNode.get(node.id());
    }

    Peers peers() {
        return peers;
    }

    /** Returns the most recent topology versions, oldest first. */
    List<HistoryEntry> history() {
        return history;
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }
}
