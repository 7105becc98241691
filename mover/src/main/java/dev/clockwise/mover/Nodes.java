package dev.clockwise.mover;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.Fleet;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.RoutingTable;
import dev.clockwise.router.fleet.TableWatcher;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.protocol.Ask;
import dev.clockwise.router.protocol.Fence;
import dev.clockwise.router.protocol.RedisProtocol;
import dev.clockwise.topology.FixedTopologySource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ScheduledExecutorService;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The door to the router's connections, with their passwords, TLS and fence. Safe for any thread. */
final class Nodes implements AutoCloseable {
    static final String FENCE = Fence.KEY;

    /** How the names of connections begin that belong to no router. */
    static final String MOVER = "clockwise:mover:";

    private final Fleet fleet;
    private final FleetLoop loop;
    private final @Nullable EventLoops own;

    private Nodes(Fleet fleet, @Nullable EventLoops own) {
        this.fleet = fleet;
        this.loop = fleet.loops().get(0);
        this.own = own;
    }

    /** The nodes of a router that runs. Closing this leaves the router alone. */
    static Nodes of(Fleet fleet) {
        return new Nodes(fleet, null);
    }

    /** Nodes for a command. A node whose fence is above {@code version} lets no connection in. */
    static Nodes open(List<Node> nodes, long version, UnaryOperator<NodeOptions> options) {
        // A fleet neither checks drained nodes nor connects to them unasked.
        Node[] drained = nodes.stream()
                .map(node -> Node.of(node.id()).withAddress(node.address()).withWeight(0))
                .toArray(Node[]::new);
        TopologySource source = new FixedTopologySource(Topology.of(drained).withEpoch(version));
        FleetOptions how = FleetOptions.of(options.apply(NodeOptions.of(MOVER + version)));
        EventLoops loops = EventLoops.start("clockwise-mover", 1);
        try {
            return new Nodes(Fleet.start(source, loops, RedisProtocol.RESP2, how), loops);
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    /** Host and port of a node; its id if it has no such address. */
    static String place(Node node) {
        try {
            return NodeAddress.of(node).toString();
        } catch (IllegalArgumentException e) {
            return node.id();
        }
    }

    /** What this router's connections are called at the nodes. */
    String name() {
        return fleet.options().nodes().name();
    }

    /** What the router serves now. */
    Placement placement() {
        return fleet.table().placement();
    }

    /** The same with its version. */
    Revision revision() {
        return fleet.table().revision();
    }

    boolean reroutes() {
        return fleet.options().policy() == FailurePolicy.REROUTE;
    }

    /** The ids of the nodes that do not serve now. */
    Set<String> down() {
        return fleet.statuses().stream()
                .filter(status -> status.state() == NodeState.DOWN || status.state() == NodeState.RETURNING)
                .map(status -> status.node().id())
                .collect(Collectors.toSet());
    }

    /** The event loop in which watchers are called. */
    ScheduledExecutorService loop() {
        return loop.loop();
    }

    /** Calls {@code coming} before the router serves a placement, and {@code changed} after it has begun to. */
    void watch(BiFunction<Revision, Placement, CompletableFuture<?>> coming, Runnable changed) {
        loop.watch(new TableWatcher() {
            @Override
            public CompletableFuture<Void> prepare(RoutingTable next) {
                return coming.apply(next.revision(), next.placement())
                        .exceptionally(problem -> null)
                        .thenRunAsync(() -> {}, loop());
            }

            @Override
            public void changed(RoutingTable now) {
                changed.run();
            }
        });
    }

    Line line(Node node) {
        return new Line(node);
    }

    /** One connection to a node. It never connects again, so all its commands reach the same server. */
    final class Line {
        private final Node node;
        private @Nullable NodeConnection connection;

        private Line(Node node) {
            this.node = node;
        }

        /** Sends a command. An error reply fails the result. */
        CompletableFuture<Value> send(List<String> words, List<byte[]> keys) {
            byte[][] all = Stream.concat(
                            words.stream().map(word -> word.getBytes(StandardCharsets.UTF_8)), keys.stream())
                    .toArray(byte[][]::new);
            return CompletableFuture.completedFuture(all).thenComposeAsync(this::sendInLoop, loop());
        }

        private CompletableFuture<Value> sendInLoop(byte[][] words) {
            if (connection == null) {
                connection = loop.exclusive(node, RedisProtocol.RESP2);
            }
            return Ask.send(connection, words);
        }

        /** Ask this in the event loop. */
        boolean isBroken() {
            return connection != null && connection.isClosed();
        }

        void close() {
            loop().execute(() -> {
                if (connection != null) {
                    connection.close();
                }
            });
        }
    }

    @Override
    public void close() {
        if (own != null) {
            fleet.close();
            own.close();
        }
    }

    static String hostAndPort(Node node) {
        return NodeAddress.of(node).toString();
    }
}
