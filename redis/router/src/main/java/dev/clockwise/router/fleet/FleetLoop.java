package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.router.node.ConnectionStatus;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.Endpoint;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.LoopFlush;
import dev.clockwise.router.node.Memory;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeMeter;
import dev.clockwise.router.node.NodeObserver;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.node.Versions;
import dev.clockwise.router.sentinel.SentinelStatus;
import dev.clockwise.router.sentinel.Sentinels;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import io.netty.util.concurrent.Future;
import java.util.ArrayList;
import java.util.Collection;
import java.util.IdentityHashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The nodes as one event loop reaches them. All clients of the loop share one connection to each node, so no command
 * changes threads. Used in that loop.
 *
 * @hidden internal
 */
@SuppressWarnings("InvalidBlockTag") // Error Prone does not know @hidden on types
public final class FleetLoop {
    private static final long PREPARE_NANOS = TimeUnit.SECONDS.toNanos(1);

    private final Environment environment;
    private final EventLoop loop;

    private final Dialer dialer;
    private final Sentinels sentinels;
    private final FleetState state;
    private final ConnectionPolicy policy;
    private final NodeObserver observer;
    private final List<TableWatcher> watchers = new CopyOnWriteArrayList<>();
    private final ConnectionPool pool = new ConnectionPool(this);
    private final Set<NodeConnection> exclusive = new LinkedHashSet<>();

    /** For each node, one shared connection for each protocol in use. */
    private final Map<Endpoint, List<NodeConnection>> shared = new LinkedHashMap<>();

    /** The same lists, found without an allocation. */
    private final IdentityHashMap<Node, List<NodeConnection>> sharedByNode = new IdentityHashMap<>();

    private RoutingTable table;

    /** The tables that are on their way, oldest first. */
    private final List<RoutingTable> coming = new ArrayList<>();

    private int turn;
    private boolean closed;

    /** Knows where commands go. */
    public interface Routes {
        /** Returns true if the queued command still routes to this node and is not held. The frame stays as it is. */
        boolean lead(RoutingTable table, ByteBuf frame, Node node);
    }

    private volatile Routes routes = (by, frame, node) -> false;

    private final Versions versions = new Versions() {
        @Override
        public long present(Node node) {
            return versionFor(node);
        }

        @Override
        public boolean stillGoesTo(Node node, ByteBuf frame) {
            return table.version() == versionFor(node) && routes.lead(table, frame, node);
        }
    };

    FleetLoop(
            Environment environment,
            EventLoop loop,
            Dialer dialer,
            Sentinels sentinels,
            FleetState state,
            ConnectionPolicy policy,
            boolean first) {
        this.policy = policy;
        this.environment = environment;
        this.loop = loop;
        this.dialer = dialer;
        this.sentinels = sentinels;
        this.state = state;
        NodeObserver health = state.observer(first, node -> watchers.forEach(watcher -> watcher.connected(node)));
        this.observer = policy.observer(this, health);
        this.table = state.table();
    }

    /** The present table. If it is new, this loop first {@linkplain #catchUp catches up}. Ask once for each command. */
    public RoutingTable table() {
        catchUp();
        return table;
    }

    /** Returns the table that this loop has adopted last, without catching up. No watcher runs. */
    public RoutingTable adoptedTable() {
        return table;
    }

    /** Whether another table was published since this one. No watcher runs. */
    public boolean isOutdated(RoutingTable used) {
        return state.table() != used;
    }

    /** Connects to the new nodes of a table that is on its way, and lets the watchers prepare. */
    CompletableFuture<Void> prepare(RoutingTable next) {
        if (next.version() > table().version()) {
            coming.add(next);
        }
        Set<RedisProtocol> inUse = new LinkedHashSet<>(List.of(RedisProtocol.RESP2));
        allShared().forEach(connection -> inUse.add(connection.protocol()));
        List<CompletableFuture<Void>> steps = new ArrayList<>();
        for (Node node : next.activeOrJoining()) {
            if (!table.isActive(node) && isKnown(Endpoint.of(node))) {
                inUse.forEach(spoken -> steps.add(to(node, spoken).connectNow()));
            }
        }
        watchers.forEach(watcher -> steps.add(watcher.prepare(next)));
        CompletableFuture<Void> ready = Stages.all(steps);
        after(PREPARE_NANOS, () -> ready.complete(null));
        return ready;
    }

    /** Takes the published table, if it is new to this loop. */
    void catchUp() {
        RoutingTable now = state.table();
        if (now != table) {
            boolean newTopology = now.version() != table.version();
            table = now;
            if (newTopology) {
                updateConnections();
            }
            watchers.forEach(watcher -> BackgroundTasks.runGuarded(() -> watcher.changed(table)));
        }
    }

    private void updateConnections() {
        List<NodeConnection> before = allShared();
        policy.onTopologyChange(this);
        coming.removeIf(next -> next.version() <= table.version());
        shared.keySet().removeIf(endpoint -> !isKnown(endpoint));
        sharedByNode.clear();
        dialer.meters()
                .keep(Stream.concat(Stream.of(table), coming.stream())
                        .flatMap(each -> Stream.concat(each.topology().nodes().stream(), each.joining().stream()))
                        .map(Node::id)
                        .collect(Collectors.toSet()));
        for (NodeConnection connection : before) {
            if (!shared.containsKey(Endpoint.of(connection.node()))) {
                connection.close();
            } else if (connection.isDown()) {
                // The node's fence may have waited for this topology.
                CompletableFuture<?> unused = connection.connectNow();
            } else {
                connection.rename();
            }
        }
        pool.rename();
    }

    /** Ends the channels of some connections to a node. The shared ones connect again. */
    void disconnect(Node node, String why, Predicate<NodeConnection> which) {
        disconnect(
                why, connection -> Endpoint.of(connection.node()).equals(Endpoint.of(node)) && which.test(connection));
    }

    /** Ends the channels of the selected connections. The shared ones connect again. */
    public void disconnect(String why, Predicate<NodeConnection> which) {
        Stream.concat(allShared().stream(), exclusive.stream())
                .filter(which)
                .toList()
                .forEach(each -> each.drop(why));
    }

    private boolean isKnown(Endpoint endpoint) {
        return table.has(endpoint) || coming.stream().anyMatch(next -> next.has(endpoint));
    }

    /** Connects to all nodes. */
    void warm() {
        table().activeOrJoining().forEach(node -> to(node).connect());
    }

    /** The shared connection to a node of the table, for the router's own calls. */
    public NodeConnection to(Node node) {
        return to(node, RedisProtocol.RESP2);
    }

    /** The shared connection to a node of the table, for clients that speak this protocol. */
    public NodeConnection to(Node node, RedisProtocol spoken) {
        List<NodeConnection> known = sharedByNode.get(node);
        if (known == null) {
            known = shared.computeIfAbsent(Endpoint.of(node), absent -> new ArrayList<>(2));
            sharedByNode.put(node, known);
        }
        for (int i = 0; i < known.size(); i++) {
            if (known.get(i).protocol() == spoken) {
                return known.get(i);
            }
        }
        NodeConnection opened = NodeConnection.shared(node, spoken, dialer, versions, observer);
        known.add(opened);
        return opened;
    }

    /**
     * The version in the name of a connection: no command goes there by an older table. So it is that of this loop's
     * table, even if a newer one is published. A joining node gets that of the first table that will use it.
     */
    private long versionFor(Node node) {
        if (!coming.isEmpty() && !table.uses(node)) {
            for (RoutingTable next : coming) {
                if (next.uses(node)) {
                    return next.version();
                }
            }
        }
        return table.version();
    }

    /** A new connection for one user, who must close it. It ends when it breaks. */
    public NodeConnection exclusive(Node node, RedisProtocol spoken) {
        NodeConnection own = NodeConnection.exclusive(node, spoken, dialer, versions, broken -> {
            if (shared.containsKey(Endpoint.of(node))) {
                to(node).kill(broken);
            }
        });
        exclusive.removeIf(connection -> connection.isClosed() && connection.pending() == 0);
        exclusive.add(own);
        return own;
    }

    /** Lets waiting commands pass a newer fence if their route still holds. From any thread. */
    public void routes(Routes known) {
        routes = known;
    }

    /** Exclusive connections to borrow. */
    public ConnectionPool pool() {
        return pool;
    }

    /** The shared connections to a node that exist now. */
    public List<NodeConnection> shared(Node node) {
        return List.copyOf(shared.getOrDefault(Endpoint.of(node), List.of()));
    }

    private List<NodeConnection> allShared() {
        return shared.values().stream().flatMap(List::stream).toList();
    }

    /** Returns the problems of a node's Sentinels. Thread-safe. */
    public SentinelStatus sentinelStatus(Node node) {
        return sentinels.status(node);
    }

    /** Returns why some event loop cannot connect to a node; null if all can. Thread-safe. */
    public @Nullable String connectFailure(Node node) {
        return state.connectFailure(node);
    }

    /** The status of each shared connection. */
    public List<ConnectionStatus> connectionStatuses() {
        return allShared().stream().map(NodeConnection::status).toList();
    }

    /** The time by the environment's clock, in nanoseconds. */
    public long nanoTime() {
        return loop.ticker().nanoTime();
    }

    /** Runs a task in this loop after a delay, and logs what it throws. */
    public void after(long nanos, Runnable task) {
        Future<?> unused = loop.schedule(() -> BackgroundTasks.runGuarded(task), nanos, TimeUnit.NANOSECONDS);
    }

    /** The router's options. */
    public FleetOptions options() {
        return state.options();
    }

    /** The environment's bound on memory. */
    public Memory memory() {
        return environment.memory();
    }

    /** The random generator; seeded in simulations. */
    public RandomGenerator random() {
        return environment.random();
    }

    /** The event loop. */
    public EventLoop loop() {
        return loop;
    }

    /** What is to be flushed in this loop. */
    public LoopFlush flush() {
        return dialer.flush();
    }

    /** From now on a watcher hears of each new table, in this loop, before a command is planned by it. From any thread. */
    public void watch(TableWatcher watcher) {
        watchers.add(watcher);
    }

    /** Any node that owns keys, one after the other, and rather one that is not down; {@link Node#NONE} if there is none. */
    public Node any() {
        List<Node> active = table.serving();
        for (int i = 0; i < active.size(); i++) {
            Node node = active.get(Math.floorMod(turn++, active.size()));
            if (!table.isOut(node) && !to(node).isDown()) {
                return node;
            }
        }
        return active.isEmpty() ? Node.NONE : active.get(0);
    }

    /** What became of the calls of this loop, by node. From any thread. */
    public Collection<NodeMeter> meters() {
        return dialer.meters().all();
    }

    /** Whether the fleet is closed. */
    public boolean isClosed() {
        return closed;
    }

    void close() {
        closed = true;
        allShared().forEach(NodeConnection::abort);
        shared.clear();
        sharedByNode.clear();
        List.copyOf(exclusive).forEach(NodeConnection::abort);
        exclusive.clear();
    }
}
