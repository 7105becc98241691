package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.node.NodeAddress;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Real servers named a, b, c and so on, with 200 keys and a topology file. Replication has not begun. */
final class ReplicatedSite implements AutoCloseable {
    static final int KEYS = 200;

    final Path file;
    private final Map<String, RedisServer> servers = new TreeMap<>();
    private @Nullable RouterServer router;

    ReplicatedSite(Path folder, int nodes, int replicas) throws Exception {
        List<Node> all = new ArrayList<>();
        for (char id = 'a'; id < 'a' + nodes; id++) {
            all.add(Node.of("" + id).withAddress(start("" + id)));
        }
        Topology topology = Topology.of(RingRule.NATIVE, all).withReplicas(replicas);
        file = Files.writeString(folder.resolve("t.yaml"), TopologyDocument.write(topology, DocumentFormat.YAML));
        Placement placement = Placement.of(topology);
        for (String id : servers.keySet()) {
            callNode(
                    id,
                    keys().filter(key -> placement.owner(key).id().equals(id))
                            .map(key -> " " + key + " v")
                            .collect(Collectors.joining("", "MSET", "")));
        }
    }

    static Stream<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> "k" + i);
    }

    /** Starts a server, and returns its address. */
    String start(String id) throws Exception {
        RedisServer server = RedisServer.start();
        servers.put(id, server);
        return "redis://127.0.0.1:" + server.port();
    }

    /** Starts a server at a node's address. Without options, it is empty. */
    void restart(String id, String... options) throws Exception {
        servers.put(
                id,
                RedisServer.start(
                        NodeAddress.of(revision().topology().node(id).orElseThrow())
                                .port(),
                        options));
    }

    /** Stops a node's server after saving all its data in the given directory. */
    void stopWithSnapshot(String id, Path directory) throws Exception {
        callNode(id, "SAVE");
        Path saved = Path.of(callNode(id, "CONFIG GET dir").lines().toList().get(4), "dump.rdb");
        Files.copy(saved, directory.resolve("dump.rdb"));
        kill(id);
    }

    void kill(String id) {
        Objects.requireNonNull(servers.remove(id)).close();
    }

    /** Starts a router, and returns its port. */
    int startRouter() throws IOException {
        RouterServer started = RouterServer.start(ServerDocument.parse(
                "clockwise: 1\nclusters: [{ name: cache, listen: '127.0.0.1:0', topology: t.yaml }]\n",
                file.resolveSibling("server.yaml")));
        router = started;
        await().atMost(Duration.ofSeconds(60))
                .until(() -> servers.keySet().stream()
                        .allMatch(id -> callNode(id, "CLIENT LIST").contains("store:writes")));
        return started.clusters().get(0).listener().address().getPort();
    }

    TestClient connect(String id) throws IOException {
        return Objects.requireNonNull(servers.get(id)).connect();
    }

    /** Sends a command directly to a node's server, bypassing the router. */
    String callNode(String id, String command) {
        try (TestClient client = connect(id)) {
            String reply = client.call(command);
            client.call("PING"); // the preflight check reports clients whose last command accessed keys
            return reply;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    CommandRun run(int code, String line) {
        return CommandRun.expecting(code, line + " -t " + file);
    }

    /** Ends a move at a step as a crash would, by throwing an error that the mover does not catch. */
    void killMove(String change, Step last, UnaryOperator<Topology> after) {
        MoveListener dying = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == last) {
                    throw new AssertionError("killed");
                }
            }
        };
        try (TopologySource source = TopologySource.open(file);
                Mover mover = Mover.open(
                        source, MoveOptions.of("clockwise move " + change).withListener(dying))) {
            Topology before = source.current().topology();
            assertThatThrownBy(() -> mover.replicate(before, after.apply(before)))
                    .hasMessage("killed");
        }
    }

    Revision revision() {
        return TopologyDocument.readRevision(file);
    }

    List<String> holders(String key) {
        Revision revision = revision();
        return Placement.of(revision.topology()).owners(key, revision.storedReplicas()).stream()
                .map(Node::id)
                .toList();
    }

    /** Asserts that each key is stored on the given number of nodes, and on no other running server. */
    void assertCopies(int copies) {
        Revision revision = revision();
        assertThat(revision.storedReplicas()).isEqualTo(copies);
        Placement placement = Placement.of(revision.topology());
        for (String id : servers.keySet()) {
            assertThat(callNode(id, "KEYS k*").lines().filter(line -> line.startsWith("k")))
                    .as(id)
                    .containsExactlyInAnyOrderElementsOf(keys().filter(key -> placement.owners(key, copies).stream()
                                    .anyMatch(node -> node.id().equals(id)))
                            .toList());
        }
    }

    @Override
    public void close() {
        if (router != null) {
            router.close();
        }
        servers.values().forEach(RedisServer::close);
    }
}
