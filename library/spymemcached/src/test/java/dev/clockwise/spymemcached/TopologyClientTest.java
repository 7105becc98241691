package dev.clockwise.spymemcached;

import static dev.clockwise.testkit.Waits.until;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.PlacementRule;
import dev.clockwise.Topology;
import dev.clockwise.dialect.Dialects;
import dev.clockwise.placement.MaglevRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RunningPeer;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.FutureTask;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import net.spy.memcached.AddrUtil;
import net.spy.memcached.ConnectionFactory;
import net.spy.memcached.ConnectionFactoryBuilder;
import net.spy.memcached.DefaultConnectionFactory;
import net.spy.memcached.FailureMode;
import net.spy.memcached.KetamaConnectionFactory;
import net.spy.memcached.MemcachedClient;
import net.spy.memcached.NodeLocator;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The client on real memcached servers. */
class TopologyClientTest {
    private static final List<String> KEYS =
            IntStream.range(0, 200).mapToObj(i -> "schlüssel:" + i).toList();

    @TempDir
    private Path folder = Path.of("");

    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    /** A plain spymemcached client for each server, by address. */
    private final Map<String, MemcachedClient> directClients = new HashMap<>();

    @AfterEach
    void closeAll() throws Exception {
        for (AutoCloseable each : resources) {
            each.close();
        }
    }

    @ParameterizedTest
    @EnumSource
    @Tag("long")
    void noOperationFailsWhileTheTopologyChanges(ConnectionFactoryBuilder.Protocol protocol) throws Exception {
        Node a = startServer("a");
        Node b = startServer("b");
        Node c = startServer("c");
        Node movedB = startServer("b");
        TopologySource source = source(Topology.of(a, b));
        // In this mode an operation fails if its server is not connected yet.
        MemcachedClient client = awaitConnected(TopologyClient.connect(
                source,
                new ConnectionFactoryBuilder()
                        .setProtocol(protocol)
                        .setFailureMode(FailureMode.Cancel)
                        .build()));
        AtomicBoolean done = new AtomicBoolean();
        resources.push(() -> done.set(true));
        FutureTask<Integer> traffic = new FutureTask<>(() -> {
            int rounds = 0;
            for (; !done.get(); rounds++) {
                List<String> keys = KEYS.stream().map(key -> "traffic:" + key).toList();
                for (var write :
                        keys.stream().map(key -> client.set(key, 0, key)).toList()) {
                    assertThat(write.get()).isTrue();
                }
                client.getBulk(keys).forEach((key, value) -> assertThat(value).isEqualTo(key));
            }
            return rounds;
        });
        new Thread(traffic).start();
        for (Topology next : List.of(
                Topology.of(a, b, c),
                Topology.of(b, c),
                Topology.of(movedB, c),
                Topology.of(SlotsRule.NATIVE, a, movedB, c),
                Topology.of(MaglevRule.NATIVE, a, movedB.withWeight(3)),
                Topology.of(RendezvousRule.NATIVE, movedB, c))) {
            publishAndAwait(source, client, next);
            String value = writeAllKeys(client, source);
            Placement placement = Placement.of(next);
            KEYS.forEach(key ->
                    assertThat(directClient(placement.owner(key)).get(key)).isEqualTo(value));
        }
        until(() -> connections(a) + connections(b) == 0 && connections(c) == 1);
        done.set(true);
        assertThat(traffic.get()).isPositive();

        publishAndAwait(source, client, Topology.of(c));
        client.shutdown();
        until(() -> connections(movedB) + connections(c) == 0);
    }

    @ParameterizedTest
    @ValueSource(strings = {"ketama", "array-mod"})
    void theStockClientFindsEveryKeyOfItsDialect(String dialect) throws Exception {
        PlacementRule rule =
                Dialects.named("spymemcached-" + dialect).orElseThrow().rule();
        ConnectionFactory stockFactory =
                dialect.equals("ketama") ? new KetamaConnectionFactory() : new DefaultConnectionFactory();
        List<Node> nodes = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(Node.of(address(startServer("any"))).withAttribute("order", Integer.toString(i)));
        }
        TopologySource source = source(Topology.of(rule, nodes.get(0)));
        MemcachedClient client = awaitConnected(TopologyClient.connect(source, new DefaultConnectionFactory()));
        for (List<Node> currentNodes : List.of(nodes, nodes.subList(1, 3))) {
            publishAndAwait(source, client, Topology.of(rule, currentNodes));
            String value = writeAllKeys(client, source);
            MemcachedClient stockClient = awaitConnected(new MemcachedClient(
                    stockFactory,
                    AddrUtil.getAddresses(currentNodes.stream().map(Node::id).toList())));
            assertThat(stockClient.getBulk(KEYS).values()).hasSameSizeAs(KEYS).containsOnly(value);
        }
    }

    @Test
    void nextNodeServesKeysOfUnreachableNewNode() throws Exception {
        Topology reachableTopology = Topology.of(startServer("a"), startServer("b"));
        TopologySource source = source(reachableTopology);
        MemcachedClient client = awaitConnected(TopologyClient.connect(source, new DefaultConnectionFactory()));
        publishAndAwait(source, client, reachableTopology.plus(Node.of("127.0.0.1:" + FreePorts.take())));
        String value = writeAllKeys(client, source);
        publishAndAwait(source, client, reachableTopology);
        assertThat(client.getBulk(KEYS).values()).hasSameSizeAs(KEYS).containsOnly(value);
        assertThat(client.getUnavailableServers()).isEmpty();
    }

    @Test
    void invalidUpdateKeepsLastValidTopology() throws Exception {
        Node a = startServer("a");
        TopologySource source = source(Topology.of(a));
        MemcachedClient client = awaitConnected(TopologyClient.connect(source, new DefaultConnectionFactory()));
        publish(source, Topology.of(Node.of("r").withAddress("redis://127.0.0.1:1")));
        assertThatIllegalArgumentException()
                .isThrownBy(() -> TopologyClient.connect(source, new DefaultConnectionFactory()))
                .withMessage("the address of node \"r\" must be HOST:PORT or memcached://HOST:PORT");
        writeAllKeys(client, source);
        assertThat(directClient(a).getBulk(KEYS)).hasSameSizeAs(KEYS);
        publishAndAwait(source, client, Topology.of(startServer("b")));
    }

    private Node startServer(String id) throws Exception {
        RunningPeer peer = new RunningPeer("memcached");
        resources.push(peer);
        int port = FreePorts.take();
        peer.start(
                () -> {
                    new Socket(InetAddress.getLoopbackAddress(), port).close();
                    return true;
                },
                List.of("-u", "nobody", "-l", "127.0.0.1", "-p", Integer.toString(port), "-t", "1"));
        String address = "127.0.0.1:" + port;
        directClients.put(address, awaitConnected(new MemcachedClient(AddrUtil.getAddresses(address))));
        return Node.of(id).withAddress("memcached://" + address);
    }

    private static String address(Node node) {
        return node.address() == null ? node.id() : node.address().replace("memcached://", "");
    }

    private MemcachedClient directClient(Node node) {
        return requireNonNull(directClients.get(address(node)));
    }

    /** Counts the server's connections, excluding the one used for this query. */
    private int connections(Node node) {
        return Integer.parseInt(requireNonNull(
                        directClient(node).getStats().values().iterator().next().get("curr_connections")))
                - 1;
    }

    private MemcachedClient awaitConnected(MemcachedClient client) {
        resources.push(client::shutdown);
        until(() -> client.getUnavailableServers().isEmpty());
        return client;
    }

    private TopologySource source(Topology initialTopology) throws IOException {
        TopologySource source = TopologySource.open(Files.writeString(
                folder.resolve("topology.yaml"), TopologyDocument.write(initialTopology, DocumentFormat.YAML)));
        resources.push(source);
        return source;
    }

    private static void publish(TopologySource source, Topology next) {
        Revision currentRevision = source.current();
        source.propose(
                        currentRevision.version(),
                        currentRevision.then(
                                next.withEpoch(currentRevision.topology().nextEpoch())),
                        "test")
                .toCompletableFuture()
                .join();
    }

    /** Publishes a topology, and waits until the client uses it. */
    private static void publishAndAwait(TopologySource source, MemcachedClient client, Topology next) {
        publish(source, next);
        Placement placement = Placement.of(next);
        until(() -> {
            NodeLocator locator = client.getNodeLocator();
            return KEYS.stream()
                    .allMatch(key -> locator.getPrimary(key)
                            .getSocketAddress()
                            .toString()
                            .endsWith(address(placement.owner(key))));
        });
    }

    /** Gives all keys a new value, and returns it. */
    private static String writeAllKeys(MemcachedClient client, TopologySource source) throws Exception {
        String value = "version " + source.current().version();
        for (var write : KEYS.stream().map(key -> client.set(key, 0, value)).toList()) {
            assertThat(write.get()).isTrue();
        }
        return value;
    }
}
