package dev.clockwise.router.testing;

import static java.util.Objects.requireNonNull;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.connection.InternalCall;
import dev.clockwise.router.fleet.FleetEvents;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.hot.NearCacheOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.redis.RedisRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** A router under test and its topology file. Closing it also stops any Redis servers that it started. */
public class TestFleet implements AutoCloseable, FleetEvents {

    /** The TTL of keys on a fallback node, short enough for tests to wait for their expiry. */
    public static final Duration FALLBACK_TTL = Duration.ofSeconds(3);

    protected static final Duration WAIT_TIMEOUT = Duration.ofSeconds(30);

    private final Path file;

    private final Map<String, NodeState> states = new HashMap<>();
    /** Cleanup actions, in execution order. */
    private final Deque<Runnable> cleanups = new ArrayDeque<>();

    private Topology topology;
    /** The epoch of the topology that the router last adopted. */
    private long epoch;

    private @Nullable StoreSource source;

    private @Nullable RedisRouter router;
    private int port;

    /** Writes the topology file. The subclass must then start a router and {@link #attach} it. */
    protected TestFleet(Path folder, Topology first) throws IOException {
        topology = first;
        file = write(folder.resolve("topology.yaml"), topology);
    }

    private TestFleet(Path folder, Topology first, Duration replyTimeout, UnaryOperator<FleetOptions> options)
            throws IOException {
        this(folder, first, replyTimeout, options, null);
    }

    private TestFleet(
            Path folder,
            Topology first,
            Duration replyTimeout,
            UnaryOperator<FleetOptions> options,
            @Nullable NearCacheOptions nearCache)
            throws IOException {
        this(folder, first);
        TestListener listener =
                new TestListener(openSource(), options.apply(options(replyTimeout)), FALLBACK_TTL, nearCache);
        closeLater(listener::close);
        attach(listener.router(), listener.port());
    }

    private TestFleet(Path folder, ClusterSource cluster, @Nullable NearCacheOptions nearCache) throws IOException {
        this(folder, cluster.current().topology());
        closeLater(cluster::close);
        TestListener listener = new TestListener(cluster, options(Duration.ofSeconds(20)), FALLBACK_TTL, nearCache);
        closeLater(listener::close);
        attach(listener.router(), listener.port());
    }

    /** Starts a router for the Redis Cluster with the given URI. */
    public static TestFleet ofCluster(Path folder, String name, @Nullable NearCacheOptions nearCache)
            throws IOException {
        return new TestFleet(folder, ClusterSource.open(name), nearCache);
    }

    protected final StoreSource openSource() {
        StoreSource opened = StoreSource.builder(new FileStore(file, Duration.ofMillis(20), null))
                .open();
        source = opened;
        closeLater(opened::close);
        return opened;
    }

    /** Returns options that register this fixture for the router's events. */
    protected final FleetOptions options(Duration replyTimeout) {
        return FleetOptions.of(NodeOptions.of("test").withReplyTimeout(replyTimeout))
                .plus(this);
    }

    protected final void attach(RedisRouter serving, int listening) {
        router = serving;
        port = listening;
    }

    /** Registers a cleanup action. Actions run in reverse order of registration. */
    protected final void closeLater(Runnable close) {
        cleanups.push(close);
    }

    public RedisRouter router() {
        return requireNonNull(router);
    }

    /** Starts a router for the servers on these ports, with the node IDs a, b, c and so on. */
    public static TestFleet of(Path folder, List<Integer> ports) throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), Duration.ofSeconds(5), UnaryOperator.identity());
    }

    public static TestFleet of(Path folder, List<Integer> ports, Duration replyTimeout) throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), replyTimeout, UnaryOperator.identity());
    }

    public static TestFleet of(
            Path folder, List<Integer> ports, Duration replyTimeout, UnaryOperator<FleetOptions> options)
            throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), replyTimeout, options);
    }

    public static TestFleet of(Path folder, List<Integer> ports, UnaryOperator<FleetOptions> options)
            throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), Duration.ofSeconds(1), options);
    }

    /** Starts a router with a near cache. */
    public static TestFleet withNearCache(
            Path folder, List<Integer> ports, NearCacheOptions nearCache, UnaryOperator<FleetOptions> options)
            throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), Duration.ofMinutes(5), options, nearCache);
    }

    /** Starts a router for the given nodes. */
    public static TestFleet ofNodes(Path folder, List<Node> nodes) throws IOException {
        return new TestFleet(folder, ring(nodes), Duration.ofSeconds(5), UnaryOperator.identity());
    }

    /** Starts new servers and a router for them. */
    public static TestFleet ofServers(Path folder, int count) throws IOException, InterruptedException {
        return onNewServers(count, ports -> of(folder, ports));
    }

    protected interface Factory<T extends TestFleet> {
        T start(List<Integer> ports) throws IOException;
    }

    protected static <T extends TestFleet> T onNewServers(int count, Factory<T> factory)
            throws IOException, InterruptedException {
        List<RedisServer> servers = new ArrayList<>();
        try {
            while (servers.size() < count) {
                servers.add(RedisServer.start());
            }
            T fleet = factory.start(servers.stream().map(RedisServer::port).toList());
            servers.forEach(each -> ((TestFleet) fleet).cleanups.addLast(each::close));
            return fleet;
        } catch (IOException | InterruptedException | RuntimeException e) {
            servers.forEach(RedisServer::close);
            throw e;
        }
    }

    protected static Topology ring(List<Node> nodes) {
        return Topology.of(RingRule.NATIVE.withTag(HashTag.BRACES), nodes);
    }

    private static Path write(Path file, Topology topology) throws IOException {
        return Files.writeString(file, TopologyDocument.write(topology, DocumentFormat.YAML));
    }

    public static List<Node> nodes(List<Integer> ports) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            nodes.add(node((char) ('a' + i), ports.get(i)));
        }
        return nodes;
    }

    public static Node node(char id, int port) {
        return Node.of(String.valueOf(id)).withAddress("redis://127.0.0.1:" + port);
    }

    /** Replaces the topology file and waits until the router has adopted it. */
    public void change(Topology next) throws IOException, InterruptedException {
        startChange(next);
        await(() -> epoch >= next.epoch(), "epoch " + next.epoch());
    }

    /** Replaces the topology file and triggers a reload, without waiting for the router. */
    public void startChange(Topology next) throws IOException {
        Path fresh = write(file.resolveSibling("next.yaml"), next);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        requireNonNull(source, "only a fleet that started from options tells of changes")
                .refresh();
        topology = next;
    }

    /** Replaces the file, and waits until each event loop serves this version. */
    public void serve(Revision next) throws IOException, InterruptedException {
        Path fresh =
                Files.writeString(file.resolveSibling("next.yaml"), TopologyDocument.write(next, DocumentFormat.YAML));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        requireNonNull(source).refresh();
        topology = next.topology();
        await(() -> revision().version() >= next.version(), "version " + next.version());
        router().fleet()
                .inEachLoop(loop -> CompletableFuture.completedFuture(null))
                .join();
    }

    /** Returns the number of requests that the router has read from its connected clients. */
    public long requests() {
        return router().clients().all().stream()
                .mapToLong(client -> CompletableFuture.supplyAsync(
                                client.session().requests()::count,
                                client.session().loop().eventLoop())
                        .join())
                .sum();
    }

    /** Waits until a node has answered all commands sent to its current address. */
    public void awaitRepliesFrom(String id) {
        Node node = topology.node(id).orElseThrow();
        router().fleet()
                .inEachLoop(loop -> {
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    loop.connectionTo(node)
                            .send(new InternalCall(
                                    InternalCall.encode("PING"),
                                    pong -> done.complete(null),
                                    failure -> done.completeExceptionally(new IOException(failure.error()))));
                    return done;
                })
                .join();
    }

    /** The document that the router serves. */
    public Revision revision() {
        return router().fleet().table().revision();
    }

    /** Waits until the router reports the node in the given state. */
    public void await(String node, NodeState state) throws InterruptedException {
        await(() -> states.get(node) == state, node + " " + state);
    }

    private synchronized void await(BooleanSupplier condition, String what) throws InterruptedException {
        long deadline = System.nanoTime() + WAIT_TIMEOUT.toNanos();
        while (!condition.getAsBoolean()) {
            long left = (deadline - System.nanoTime()) / 1_000_000;
            if (left <= 0) {
                throw new IllegalStateException("nobody was told of " + what + ", but of " + states);
            }
            wait(left);
        }
    }

    @Override
    public synchronized void onTopology(Revision now) {
        epoch = now.topology().epoch();
        notifyAll();
    }

    @Override
    public synchronized void onNode(Node node, NodeState before, NodeState now, String why) {
        states.put(node.id(), now);
        notifyAll();
    }

    /** Overwrites the topology file with arbitrary text. */
    public void replace(String document) throws IOException {
        Files.writeString(file, document);
    }

    public StoreSource source() {
        return requireNonNull(source);
    }

    public Path file() {
        return file;
    }

    public Topology topology() {
        return topology;
    }

    public String owner(String key) {
        return router().fleet().table().placement().owner(key).id();
    }

    /** Returns two keys with different owners. */
    public List<String> keysWithDifferentOwners() {
        for (int i = 1; ; i++) {
            if (!owner("k0").equals(owner("k" + i))) {
                return List.of("k0", "k" + i);
            }
        }
    }

    public int port() {
        return port;
    }

    public TestClient openClient() throws IOException {
        return new TestClient(port());
    }

    @Override
    public void close() {
        while (!cleanups.isEmpty()) {
            cleanups.pop().run();
        }
    }
}
