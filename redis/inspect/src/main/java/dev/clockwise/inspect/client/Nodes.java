package dev.clockwise.inspect.client;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.Fencing;
import dev.clockwise.router.fleet.EventLoops;
import dev.clockwise.router.node.Dialer;
import dev.clockwise.router.node.Environment;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.router.node.NodeConnection;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.node.PushListener;
import dev.clockwise.router.node.RedisProtocol;
import dev.clockwise.router.sentinel.Sentinels;
import dev.clockwise.topology.FixedTopologySource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.wire.reply.ClientName;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.ByteBuf;
import io.netty.channel.EventLoop;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Future;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.BiFunction;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;

/** The entry point to the router's connections, with their passwords, TLS and fence. Thread-safe. */
public final class Nodes implements AutoCloseable {
    /** The key of the fence. */
    public static final String FENCE = Fence.KEY;

    private final EventLoop loop;
    private final BiFunction<Node, RedisProtocol, NodeConnection> connector;
    private final Runnable afterClose;
    private final List<NodeConnection> connections = new ArrayList<>();

    private boolean closed;

    Nodes(EventLoop loop, BiFunction<Node, RedisProtocol, NodeConnection> connector, Runnable afterClose) {
        this.loop = loop;
        this.connector = connector;
        this.afterClose = afterClose;
    }

    /**
     * Nodes for a mover that acts under one version. All connections are named with it. A node whose fence is above it lets no
     * new connection in.
     *
     * @param source is asked where a fence proves nothing
     */
    public static Nodes under(
            long version, TopologySource source, Environment environment, UnaryOperator<NodeOptions> options) {
        return under(version, source, environment, options, ClientName.MOVER_PREFIX, () -> {});
    }

    private static Nodes under(
            long version,
            TopologySource source,
            Environment environment,
            UnaryOperator<NodeOptions> options,
            String kind,
            Runnable afterClose) {
        EventLoop loop = environment.loops().get(0);
        NodeOptions chosen =
                options.apply(NodeOptions.of(kind + ProcessHandle.current().pid()));
        Dialer dialer = Sentinels.newDialer(environment, loop, chosen, new Fencing(source, loop, chosen));
        return new Nodes(
                loop, (node, protocol) -> NodeConnection.mover(node, protocol, dialer, () -> version), afterClose);
    }

    /**
     * Nodes for a command, with an event loop of their own and without a store. Their names differ from those of a
     * move, which have the process id right behind {@link ClientName#MOVER_PREFIX}.
     *
     * @throws IllegalArgumentException if a node has no Redis address
     */
    public static Nodes open(List<Node> nodes, long version, UnaryOperator<NodeOptions> options) {
        nodes.forEach(NodeAddress::of);
        TopologySource source =
                new FixedTopologySource(Topology.of(Node.of("any")).withEpoch(version));
        EventLoops loops = EventLoops.start("clockwise-mover", 1);
        try {
            return under(version, source, loops, options, ClientName.MOVER_PREFIX + "visit-", loops::close);
        } catch (RuntimeException e) {
            loops.close();
            throw e;
        }
    }

    /** Nodes of a Redis Cluster, with an event loop of their own. A cluster has no fence, so none is read. */
    public static Nodes unfenced(UnaryOperator<NodeOptions> options) {
        NodeOptions chosen = options.apply(NodeOptions.of(
                ClientName.MOVER_PREFIX + "visit-" + ProcessHandle.current().pid()));
        return withOwnLoop("clockwise-mover", chosen, UnaryOperator.identity());
    }

    /** Returns nodes with an event loop of their own, whose connections only log in: they have no name and obey no fence. */
    static Nodes unnamed(String threadName, NodeOptions options) {
        return withOwnLoop(threadName, options, protocol -> RedisProtocol.CONTROL);
    }

    private static Nodes withOwnLoop(String threadName, NodeOptions options, UnaryOperator<RedisProtocol> protocols) {
        EventLoops loops = EventLoops.start(threadName, 1);
        EventLoop loop = loops.loops().get(0);
        Dialer dialer = Sentinels.newDialer(loops, loop, options, Handshake.Step.NONE);
        return new Nodes(
                loop,
                (node, protocol) -> NodeConnection.mover(node, protocols.apply(protocol), dialer, () -> 0),
                loops::close);
    }

    /** Whether a move was under way at the version of this fence. That shows that a mover has been at the server. */
    public static boolean isFenceOfAMove(TopologySource source, long fence) {
        return fence >= 0
                && source.history(fence, fence).stream()
                        .anyMatch(entry -> entry.revision().next().isPresent());
    }

    /** Host and port of a node; its id if it has no such address. */
    public static String place(Node node) {
        try {
            return NodeAddress.of(node).toString();
        } catch (IllegalArgumentException e) {
            return node.id();
        }
    }

    /** The event loop of all connections. */
    public ScheduledExecutorService loop() {
        return loop;
    }

    /** The clock of that loop. */
    public long nanoTime() {
        return loop.ticker().nanoTime();
    }

    /** Completes in the loop after so many nanoseconds. */
    public CompletableFuture<Void> pause(long nanos) {
        CompletableFuture<Void> over = new CompletableFuture<>();
        Future<?> unused = loop.schedule(() -> over.complete(null), nanos, TimeUnit.NANOSECONDS);
        return over;
    }

    /** Begins work in the loop: at once, if this is the loop's thread. */
    public <T> CompletableFuture<T> inLoop(Supplier<CompletableFuture<T>> work) {
        return loop.inEventLoop()
                ? work.get()
                : CompletableFuture.completedFuture(work).thenComposeAsync(Supplier::get, loop);
    }

    /** A connection that connects with its first command. */
    public AsyncNodeClient line(Node node) {
        return new AsyncNodeClient(this, node, () -> connect(node, RedisProtocol.RESP2));
    }

    /** A connection that speaks RESP3. {@code pushes} and {@code lost} are called in the loop; {@code lost} also after a close. */
    public AsyncNodeClient tracking(Node node, Consumer<Value> pushes, Runnable lost) {
        PushListener listener = new PushListener() {
            @Override
            public boolean pushed(ByteBuf message) {
                try {
                    pushes.accept(ValueParser.parse(message));
                    return false;
                } finally {
                    message.release();
                }
            }

            @Override
            public void over(String why) {
                lost.run();
            }
        };
        return new AsyncNodeClient(this, node, () -> {
            NodeConnection connection = connect(node, RedisProtocol.RESP3);
            connection.listen(listener);
            return connection;
        });
    }

    private NodeConnection connect(Node node, RedisProtocol protocol) {
        NodeConnection connection = connector.apply(node, protocol);
        connections.removeIf(each -> each.isClosed() && each.pending() == 0);
        connections.add(connection);
        if (closed) {
            connection.abort();
        }
        return connection;
    }

    /** Ends all connections, also later ones. When the result is done, nothing is sent any more. */
    public CompletableFuture<Void> abort() {
        return inLoop(() -> {
            closed = true;
            List.copyOf(connections).forEach(NodeConnection::abort);
            return CompletableFuture.completedFuture(null);
        });
    }

    @Override
    public void close() {
        if (!loop.isShuttingDown()) {
            CompletableFuture<?> unused = abort();
        }
        afterClose.run();
    }
}
