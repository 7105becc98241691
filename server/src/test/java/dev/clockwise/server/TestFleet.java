package dev.clockwise.server;

import static java.util.Objects.requireNonNull;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.fleet.FleetEvents;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.node.OwnCall;
import dev.clockwise.router.protocol.Ask;
import dev.clockwise.server.admin.Admin;
import dev.clockwise.server.admin.AdminOptions;
import dev.clockwise.server.admin.Served;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.server.front.Refusal;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Talk;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.FileStore;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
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
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * The router of a test, with its file of topology and its admin. It starts from options or from a server's document. It
 * closes the Redis servers that it started itself.
 */
public final class TestFleet implements AutoCloseable, FleetEvents {

    /** Short, so that tests can wait for its end. */
    static final Duration STAND_IN_LIFE = Duration.ofSeconds(3);

    /** The hash of the password "right". */
    static final String RIGHT =
            "pbkdf2-sha256:100000:KsHW2VIcyj/mHJcHPIcgBQ==:" + "BxftUxpC4pAjmVJfKdGVcQ3n7oDbhiSL2aT5LQ/mv/Q=";

    private static final Duration PATIENCE = Duration.ofSeconds(30);

    private final Path file;
    private final RedisListener listener;
    private final Map<String, NodeState> states = new HashMap<>();
    /** What to do at the end, in this order. */
    private final Deque<Runnable> closing = new ArrayDeque<>();

    private Topology topology;
    /** Which topology holds in the router. */
    private long epoch;

    private @Nullable StoreSource source;
    private @Nullable Server server;
    private @Nullable Admin admin;
    private @Nullable HttpClient http;

    private TestFleet(Path folder, Topology first, Duration replyTimeout, UnaryOperator<FleetOptions> options)
            throws IOException {
        topology = first;
        file = write(folder.resolve("topology.yaml"), topology);
        source = StoreSource.builder(new FileStore(file, Duration.ofMillis(20), null))
                .open();
        listener = RedisListener.start(
                source,
                new RedisListenerOptions(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                2,
                                options.apply(
                                        FleetOptions.of(NodeOptions.of("test").withReplyTimeout(replyTimeout))
                                                .plus(this)))
                        .withStandInLife(STAND_IN_LIFE));
        closing.push(source::close);
        closing.push(listener::close);
    }

    private TestFleet(Path folder, String document, List<Integer> ports) throws IOException {
        topology = Topology.of(RingRule.NATIVE, nodes(ports));
        file = write(folder.resolve("topology.yaml"), topology);
        server = Server.start(ServerDocument.parse(document, folder.resolve("server.yaml")));
        listener = server.clusters().get(0).listener();
        closing.push(server::close);
    }

    /** A listener in front of servers at these ports, named a, b, c and so on. */
    static TestFleet of(Path folder, List<Integer> ports) throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), Duration.ofSeconds(5), UnaryOperator.identity());
    }

    static TestFleet of(Path folder, List<Integer> ports, Duration replyTimeout) throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), replyTimeout, UnaryOperator.identity());
    }

    static TestFleet of(Path folder, List<Integer> ports, Duration replyTimeout, UnaryOperator<FleetOptions> options)
            throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), replyTimeout, options);
    }

    static TestFleet of(Path folder, List<Integer> ports, UnaryOperator<FleetOptions> options) throws IOException {
        return new TestFleet(folder, ring(nodes(ports)), Duration.ofSeconds(1), options);
    }

    /** A listener in front of these nodes, at epoch 7. */
    public static TestFleet ofNodes(Path folder, List<Node> nodes) throws IOException {
        return ofNodes(folder, nodes, UnaryOperator.identity());
    }

    public static TestFleet ofNodes(Path folder, List<Node> nodes, UnaryOperator<FleetOptions> options)
            throws IOException {
        return new TestFleet(folder, ring(nodes).withEpoch(7), Duration.ofSeconds(1), options);
    }

    /** A listener in front of new servers. */
    static TestFleet ofServers(Path folder, int count) throws IOException, InterruptedException {
        return onNewServers(count, ports -> of(folder, ports));
    }

    /** One cluster of two new servers. Its document has these fields beside name, listen and topology. */
    static TestFleet ofFields(Path folder, String fields) throws IOException, InterruptedException {
        return ofDocument(
                folder,
                "clockwise: 1\nadmin: off\nthreads: 2\nclusters:\n"
                        + "  - { name: site, listen: 127.0.0.1:0, topology: topology.yaml" + fields + " }\n");
    }

    /** The clusters of a document. The file topology.yaml names two new servers. */
    static TestFleet ofDocument(Path folder, String document) throws IOException, InterruptedException {
        return onNewServers(2, ports -> ofDocument(folder, document, ports));
    }

    static TestFleet ofDocument(Path folder, String document, List<Integer> ports) throws IOException {
        return new TestFleet(folder, document, ports);
    }

    private interface Start {
        TestFleet at(List<Integer> ports) throws IOException;
    }

    private static TestFleet onNewServers(int count, Start start) throws IOException, InterruptedException {
        List<RedisServer> servers = new ArrayList<>();
        try {
            while (servers.size() < count) {
                servers.add(RedisServer.start());
            }
            TestFleet fleet = start.at(servers.stream().map(RedisServer::port).toList());
            servers.forEach(each -> fleet.closing.addLast(each::close));
            return fleet;
        } catch (IOException | InterruptedException | RuntimeException e) {
            servers.forEach(RedisServer::close);
            throw e;
        }
    }

    private static Topology ring(List<Node> nodes) {
        return Topology.of(RingRule.NATIVE.withTag(HashTag.BRACES), nodes);
    }

    private static Path write(Path file, Topology topology) throws IOException {
        return Files.writeString(file, TopologyDocument.write(topology, DocumentFormat.YAML));
    }

    static List<Node> nodes(List<Integer> ports) {
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < ports.size(); i++) {
            nodes.add(node((char) ('a' + i), ports.get(i)));
        }
        return nodes;
    }

    static Node node(char id, int port) {
        return Node.of(String.valueOf(id)).withAddress("redis://127.0.0.1:" + port);
    }

    /** Replaces the file, and waits until the router has taken it. */
    void change(Topology next) throws IOException, InterruptedException {
        begin(next);
        await(() -> epoch >= next.epoch(), "epoch " + next.epoch());
    }

    /** Replaces the file, of which the router is told. */
    void begin(Topology next) throws IOException {
        Path fresh = write(file.resolveSibling("next.yaml"), next);
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        requireNonNull(source, "only a fleet that started from options tells of changes")
                .refresh();
        topology = next;
    }

    /** Replaces the file, and waits until each event loop serves this version. */
    void serve(Revision next) throws IOException, InterruptedException {
        Path fresh =
                Files.writeString(file.resolveSibling("next.yaml"), TopologyDocument.write(next, DocumentFormat.YAML));
        Files.move(fresh, file, StandardCopyOption.ATOMIC_MOVE, StandardCopyOption.REPLACE_EXISTING);
        requireNonNull(source).refresh();
        topology = next.topology();
        await(() -> revision().version() >= next.version(), "version " + next.version());
        listener.fleet()
                .inEachLoop(loop -> CompletableFuture.completedFuture(null))
                .join();
    }

    /** How many requests the router has read from its present clients. */
    long requests() {
        return listener.clients().all().stream()
                .mapToLong(client -> CompletableFuture.supplyAsync(
                                client::requests, client.loop().loop())
                        .join())
                .sum();
    }

    /** Waits until a node has done all that the router has sent to its present address. */
    void awaitDone(String id) {
        Node node = topology.node(id).orElseThrow();
        listener.fleet()
                .inEachLoop(loop -> {
                    CompletableFuture<Void> done = new CompletableFuture<>();
                    loop.to(node)
                            .send(new OwnCall(
                                    Ask.frame("PING"),
                                    pong -> done.complete(null),
                                    failure -> done.completeExceptionally(new IOException(failure.error()))));
                    return done;
                })
                .join();
    }

    /** The document that the router serves. */
    Revision revision() {
        return listener.fleet().table().revision();
    }

    /** Waits until the router holds a node to be in this state. */
    void await(String node, NodeState state) throws InterruptedException {
        await(() -> states.get(node) == state, node + " " + state);
    }

    private synchronized void await(BooleanSupplier condition, String what) throws InterruptedException {
        long end = System.nanoTime() + PATIENCE.toNanos();
        while (!condition.getAsBoolean()) {
            long left = (end - System.nanoTime()) / 1_000_000;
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

    /** Writes any text in place of the topology. */
    public void replace(String document) throws IOException {
        Files.writeString(file, document);
    }

    Path file() {
        return file;
    }

    public Topology topology() {
        return topology;
    }

    String owner(String key) {
        return listener.fleet().table().placement().owner(key).id();
    }

    /** Two keys of different nodes. */
    List<String> apart() {
        for (int i = 1; ; i++) {
            if (!owner("k0").equals(owner("k" + i))) {
                return List.of("k0", "k" + i);
            }
        }
    }

    Server server() {
        return requireNonNull(server, "only a fleet that started from a document has a server");
    }

    /** The listener of the first cluster. */
    public RedisListener listener() {
        return listener;
    }

    int port() {
        return listener.address().getPort();
    }

    public Talk talk() throws IOException {
        return new Talk(port());
    }

    long count(Refusal refusal) {
        return listener.refusals().count(refusal);
    }

    /** The admin starts at its first use. */
    public Admin admin() {
        if (admin == null) {
            try {
                admin = Admin.start(AdminOptions.loopback(0), Served.by(List.of(listener), "9.8.7"));
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
            closing.push(admin::close);
        }
        return admin;
    }

    public HttpResponse<String> get(String target) throws IOException, InterruptedException {
        return send("GET", target);
    }

    public HttpResponse<String> send(String method, String target) throws IOException, InterruptedException {
        HttpRequest request = HttpRequest.newBuilder(URI.create(admin().url() + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .timeout(PATIENCE)
                .build();
        if (http == null) {
            http = HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
        }
        return http.send(request, HttpResponse.BodyHandlers.ofString());
    }

    public JsonNode json(String target) throws IOException, InterruptedException {
        return JsonMapper.shared().readTree(get(target).body());
    }

    @Override
    public void close() {
        while (!closing.isEmpty()) {
            closing.pop().run();
        }
    }
}
