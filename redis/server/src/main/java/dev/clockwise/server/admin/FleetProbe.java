package dev.clockwise.server.admin;

import dev.clockwise.Node;
import dev.clockwise.inspect.MoveReport;
import dev.clockwise.inspect.MoveReporter;
import dev.clockwise.inspect.Routers;
import dev.clockwise.inspect.client.Probes;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.node.NodeClient;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.wire.resp.Value;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * What the page must ask the nodes and the store for. It asks only while a page or
 * {@code /status} is in use, on threads of its own. Thread-safe.
 */
final class FleetProbe implements AutoCloseable {

    private static final int HISTORY = 12;
    private static final long CLIENTS_NANOS = TimeUnit.MILLISECONDS.toNanos(900);
    private static final long SIZES_NANOS = TimeUnit.SECONDS.toNanos(3);
    private static final long IDLE_NANOS = TimeUnit.SECONDS.toNanos(30);

    /** What a server holds. {@code limit} is its {@code maxmemory}, or 0. */
    record Size(long keys, long bytes, long limit) {}

    /**
     * What one node reports of the whole fleet.
     *
     * @param listed whether it has listed its clients
     * @param routers those that are connected to it
     * @param move the report of a mover that is at work
     */
    record Seen(boolean listed, List<Routers.Seen> routers, Optional<MoveReport> move) {
        static final Seen NOTHING = new Seen(false, List.of(), Optional.empty());
    }

    private final ServedCluster cluster;
    private final Map<String, Size> sizes = new ConcurrentHashMap<>();
    private final Set<String> asked = ConcurrentHashMap.newKeySet();
    private volatile Seen seen = Seen.NOTHING;
    private volatile List<HistoryEntry> history = List.of();
    private @Nullable Probes probes;
    private CompletableFuture<?> sizing = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> listing = CompletableFuture.completedFuture(null);
    private CompletableFuture<?> reading = CompletableFuture.completedFuture(null);
    private long historyOf = -1;
    private long listedAt;
    private long sizedAt;
    private boolean closed;

    FleetProbe(ServedCluster cluster) {
        this.cluster = cluster;
    }

    /** A page is open. Asks for what is due. */
    synchronized void refresh(RoutingTable table, List<NodeFacts> nodes) {
        if (closed) {
            return;
        }
        long now = System.nanoTime();
        boolean first = probes == null;
        Probes open = probes == null ? new Probes(cluster.fleet().options().nodes()) : probes;
        probes = open;
        List<Node> up =
                nodes.stream().filter(NodeFacts::isUp).map(NodeFacts::node).toList();
        if (first || now - sizedAt > SIZES_NANOS) {
            sizedAt = now;
            open.keepOnly(up);
            sizes.keySet().retainAll(up.stream().map(Node::id).collect(Collectors.toSet()));
            sizing = CompletableFuture.allOf(
                    up.stream().map(node -> askSize(open, table, node)).toArray(CompletableFuture<?>[]::new));
        }
        if (listing.isDone() && (first || now - listedAt > CLIENTS_NANOS)) {
            listedAt = now;
            Stream.concat(MoveReporter.nodesOf(table.topology()).stream().filter(up::contains), up.stream())
                    .findFirst()
                    .ifPresent(node -> listing = askClients(open, table, node));
        }
        if (reading.isDone() && (historyOf != table.version() || reading.isCompletedExceptionally())) {
            historyOf = table.version();
            reading = CompletableFuture.runAsync(
                    () -> history =
                            cluster.source().history(Math.max(0, table.version() - HISTORY + 1), table.version()),
                    FleetProbe::inThread);
        }
    }

    /** Completes when the nodes have answered the last {@link #refresh}, or have failed to. */
    synchronized CompletableFuture<?> refreshed() {
        return CompletableFuture.allOf(sizing, listing);
    }

    private static void inThread(Runnable task) {
        Thread thread = new Thread(task, "clockwise-history");
        thread.setDaemon(true);
        thread.start();
    }

    private CompletableFuture<?> askSize(Probes open, RoutingTable table, Node node) {
        if (!asked.add(node.id())) {
            return CompletableFuture.completedFuture(null);
        }
        NodeClient client = open.to(node);
        CompletableFuture<Long> reserved = table.isCluster()
                ? CompletableFuture.completedFuture(0L)
                : client.ask("EXISTS", ReservedKeys.ALL)
                        .thenApply(reply -> reply instanceof Value.Number found ? found.number() : 0L);
        return client.info("keyspace")
                .thenCombine(reserved, (info, own) -> Math.max(0, info.number("db0") - own))
                .thenCombine(
                        client.info("memory"),
                        (keys, info) -> new Size(keys, info.number("used_memory"), info.number("maxmemory")))
                .whenComplete((size, problem) -> {
                    sizes.compute(node.id(), (id, old) -> size);
                    asked.remove(node.id());
                });
    }

    private CompletableFuture<?> askClients(Probes open, RoutingTable table, Node node) {
        return open.to(node)
                .clients()
                .exceptionally(problem -> List.of())
                .thenAccept(clients -> seen = new Seen(
                        !clients.isEmpty(),
                        List.copyOf(new TreeMap<>(Routers.in(clients, node, table.revision())).values()),
                        MoveReport.in(clients)));
    }

    /** Lets go of its thread and connections if no page has asked lately. */
    synchronized void closeIfIdle() {
        if (System.nanoTime() - sizedAt > IDLE_NANOS) {
            release();
        }
    }

    private void release() {
        if (probes != null) {
            probes.close();
            probes = null;
            listing = CompletableFuture.completedFuture(null);
            asked.clear();
            sizes.clear();
            seen = Seen.NOTHING;
        }
    }

    @Nullable
    Size size(Node node) {
        return sizes.get(node.id());
    }

    Seen seen() {
        return seen;
    }

    /** The last versions, the oldest first. */
    List<HistoryEntry> history() {
        return history;
    }

    @Override
    public synchronized void close() {
        closed = true;
        release();
    }
}
