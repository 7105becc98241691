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
import org.jspecify.annotations.Nullable;

/**
 * Polls the nodes and the topology store for data sizes, connected routers, the mover and version history. Uses its own threads,
 * and polls only while the web UI or {@code /status} is in use. Thread-safe.
 */
public final class FleetProbe implements AutoCloseable {

    private static final int MAX_HISTORY_VERSIONS = 12;
    private static final long CLIENT_LIST_INTERVAL_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    private static final long USAGE_INTERVAL_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long CONFIRMATION_DELAY_MILLIS = 500;
    private static final long IDLE_TIMEOUT_NANOS = TimeUnit.SECONDS.toNanos(30);

    /**
     * A server's key count and memory use.
     *
     * @param keys the clients' keys in the topology's databases
     * @param maxBytes its {@code maxmemory}, or 0 if unlimited
     * @param keysByDatabase all keys in each nonempty database, whether it is served or not
     */
    public record NodeUsage(long keys, long bytes, long maxBytes, SortedMap<Integer, Long> keysByDatabase) {}

    private final ServedCluster cluster;
    private final Map<String, NodeUsage> usageByNode = new ConcurrentHashMap<>();
    private final Set<String> pendingUsageNodes = ConcurrentHashMap.newKeySet();
    /** The nodes to which the router has reconnected. Their probe connections may lead to a previous server. */
    private final Set<String> reconnectedNodes = ConcurrentHashMap.newKeySet();

    private final MoverWatch moverWatch;
    private volatile List<ConnectedRouters.RouterEntry> routers = List.of();
    private volatile List<VersionReport> history = List.of();
    private @Nullable ProbeConnections probeConnections;
    private @Nullable ClusterFeed probedCluster;
    private CompletableFuture<?> usageRequests = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> clientListRequest = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> historyRequest = CompletableFuture.completedFuture(null);
    private long historyVersion = -1;
    private long probedVersion = -1;
    private long lastClientListNanos;
    private long lastUsageNanos;
    private boolean closed;

    FleetProbe(ServedCluster cluster) {
        this.cluster = cluster;
        moverWatch = new MoverWatch(cluster.fleet().table().isMoving(), System.nanoTime());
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
        boolean isOutdated = isFirstRefresh || table.version() != probedVersion;
        probedVersion = table.version();
        List<Node> servers = table.sharedServers().representativesIn(upNodes);
        if (isOutdated || now - lastUsageNanos > USAGE_INTERVAL_NANOS) {
            lastUsageNanos = now;
            usageByNode.keySet().retainAll(servers.stream().map(Node::id).collect(Collectors.toSet()));
            usageRequests = fetchUsage(connections, table, servers);
        }
        if (clientListRequest.isDone() && (isOutdated || now - lastClientListNanos > CLIENT_LIST_INTERVAL_NANOS)) {
            lastClientListNanos = now;
            clientListRequest = fetchClients(connections, table, upNodes, servers);
        }
        if (historyRequest.isDone()
                && (historyVersion != table.version() || historyRequest.isCompletedExceptionally())) {
            historyVersion = table.version();
            historyRequest = CompletableFuture.runAsync(
                    () -> history = VersionReport.of(cluster.source()
                            .history(Math.max(0, table.version() - MAX_HISTORY_VERSIONS + 1), table.version())),
                    FleetProbe::runOnNewThread);
        }
    }

    /** Returns a future that completes when the requests of the last {@link #refresh} have finished or failed. */
    synchronized CompletableFuture<?> pendingRefresh() {
        return cluster.fleet().storeAway() == null
                ? CompletableFuture.allOf(usageRequests, clientListRequest, historyRequest)
                : CompletableFuture.allOf(usageRequests, clientListRequest);
    }

    static void runOnNewThread(Runnable task) {
        Thread thread = new Thread(task, "clockwise-admin-background");
        thread.setDaemon(true);
        thread.start();
    }

    private CompletableFuture<?> fetchUsage(ProbeConnections connections, RoutingTable table, List<Node> servers) {
        return CompletableFuture.allOf(servers.stream()
                .map(node -> fetchUsage(connections, table, node))
                .toArray(CompletableFuture<?>[]::new));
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

    /** Reads one node's client list, if possible that of a node on which a mover would report. */
    private CompletableFuture<?> fetchClients(
            ProbeConnections connections, RoutingTable table, List<Node> upNodes, List<Node> servers) {
        Node reporting = MoveReporter.reportingNodes(table.topology()).stream()
                .filter(upNodes::contains)
                .findFirst()
                .orElse(null);
        if (reporting == null) {
            return upNodes.isEmpty()
                    ? CompletableFuture.completedFuture(null)
                    : readClients(connections, table, upNodes.get(0));
        }
        boolean hadMove = observeMover(table) != null;
        return readClients(connections, table, reporting)
                // A mover may be about to name its connection, so only a second list shows that there is none.
                .thenCompose(report -> report.isPresent() || !table.isMoving()
                        ? CompletableFuture.completedFuture(report)
                        : delay().thenCompose(unused -> readClients(connections, table, reporting)))
                // Key counts from before the end of the cleanup would count the moved keys twice.
                .thenCompose(report -> hadMove && report.isEmpty() && !table.isMoving()
                        ? CompletableFuture.anyOf(fetchUsage(connections, table, servers), delay())
                                .handle((usage, failure) -> report)
                        : CompletableFuture.completedFuture(report))
                .thenAccept(report -> moverWatch.onClientList(report, System.nanoTime()));
    }

    /** Updates the connected routers, and returns the mover's report. */
    private CompletableFuture<Optional<MoveReport>> readClients(
            ProbeConnections connections, RoutingTable table, Node node) {
        return connections
                .clientFor(node)
                .clients()
                .whenComplete((clients, failure) -> routers = failure != null
                        ? List.of()
                        : List.copyOf(new TreeMap<>(ConnectedRouters.parse(clients, node, table.document())).values()))
                .thenApply(MoveReport::findIn);
    }

    private static CompletableFuture<Void> delay() {
        return new CompletableFuture<Void>().completeOnTimeout(null, CONFIRMATION_DELAY_MILLIS, TimeUnit.MILLISECONDS);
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
            routers = List.of();
        }
    }

    @Nullable
    NodeUsage usageOf(Node node) {
        return usageByNode.get(node.id());
    }

    List<ConnectedRouters.RouterEntry> routers() {
        return routers;
    }

    /** Returns the state of the unfinished move, or null if there is none. */
    MoverWatch.@Nullable Observation observeMover(RoutingTable table) {
        return moverWatch.observe(table.isMoving(), System.nanoTime());
    }

    /** Returns the most recent topology versions, newest first. */
    List<VersionReport> history() {
        return history;
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }
}
