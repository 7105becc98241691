package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.copy.BigKey;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.router.Router;
import dev.clockwise.router.fence.ReservedKeys;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.MovingKeys;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.FixedTopologySource;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.Stores;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.store.Store;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;

/**
 * The base class for tests of moves on real servers. Servers a and b start with 300 keys between them, and c is empty.
 * Each entry in {@code faults} runs once, just before its step.
 */
@Tag("every-redis")
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
@Tag("long")
abstract class MoveFixture {
    static final Duration LONG_TIMEOUT = Duration.ofMinutes(1);
    static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(i -> "k" + i).toList();

    final List<RedisServer> servers = new ArrayList<>();
    final Map<String, TestClient> clients = new LinkedHashMap<>();
    final Node a = start("a");
    final Node b = start("b");
    final Node c = start("c");
    final Topology twoNodes = Topology.of(a, b);
    final Topology threeNodes = twoNodes.plus(c);
    final Map<Step, Consumer<Mover>> faults = new LinkedHashMap<>();
    final List<String> bigKeys = new ArrayList<>();
    TopologySource source = new FixedTopologySource(twoNodes);
    Duration routerTimeout = LONG_TIMEOUT;
    boolean forced;
    Optional<Duration> maxPause = Optional.empty();

    /** Thrown to simulate a mover crash, after which the mover publishes nothing. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    MoveFixture() throws Exception {}

    private Node start(String id) throws Exception {
        RedisServer server = RedisServer.start();
        Node node = Node.of(id).withAddress("127.0.0.1:" + server.port());
        servers.add(server);
        clients.put(NodeClientFactory.hostAndPort(node), server.connect());
        return node;
    }

    @BeforeEach
    void fill(@TempDir Path folder) throws IOException {
        faults.clear();
        bigKeys.clear();
        routerTimeout = LONG_TIMEOUT;
        forced = false;
        maxPause = Optional.empty();
        for (TestClient client : clients.values()) {
            client.call("ACL SETUSER default +@all");
            client.send("CONFIG", "SET", "save", "");
            client.read();
            client.call("CONFIG SET maxmemory 0");
            client.call("FLUSHALL");
            client.call("SCRIPT FLUSH");
            client.call("CONFIG RESETSTAT");
        }
        for (Node node : twoNodes.nodes()) {
            call(node, "MSET " + String.join(" value ", keysOf(twoNodes, node)) + " value");
        }
        openStore(folder.resolve("topology.yaml").toString());
    }

    @AfterEach
    void close() {
        source.close();
        assertThat(faults).as("faults that were never injected").isEmpty();
    }

    @AfterAll
    void stop() throws IOException {
        for (TestClient client : clients.values()) {
            client.close();
        }
        servers.forEach(RedisServer::close);
    }

    /**
     * Runs {@code work} while repeating increment commands through a router, and asserts that none is lost or
     * duplicated.
     */
    void underWrites(List<String> commands, Runnable work) {
        try (Router router = Router.connect(source, FleetOptions.of(withLongTimeouts(NodeOptions.of("test"))))) {
            AtomicLong rounds = new AtomicLong();
            Runnable round = () -> {
                List<CompletableFuture<Value>> replies = commands.stream()
                        .map(line -> router.send(TestClient.splitArguments(line)))
                        .toList();
                assertThat(replies)
                        .map(CompletableFuture::join)
                        .containsOnly(new Value.Number(rounds.incrementAndGet()));
            };
            round.run();
            CompletableFuture<Void> done = CompletableFuture.runAsync(work, task -> new Thread(task).start());
            try {
                while (!done.isDone()) {
                    round.run();
                }
            } finally {
                done.join();
            }
            round.run();
        }
    }

    static NodeOptions withLongTimeouts(NodeOptions options) {
        return options.withConnectTimeout(LONG_TIMEOUT).withReplyTimeout(LONG_TIMEOUT);
    }

    void openStore(String name) {
        source.close();
        try (Store store = Stores.open(name)) {
            StoreSource.create(store, Revision.of(twoNodes), "test", false);
        }
        source = TopologySource.open(name);
    }

    void publish(Topology topology, String command) {
        Revision now = source.current();
        source.propose(now.version(), now.then(topology), command)
                .toCompletableFuture()
                .join();
    }

    void crashMoveAt(Step step, Topology target) {
        faults.put(step, mover -> {
            throw new Killed();
        });
        assertThatThrownBy(() -> move(target)).isInstanceOf(Killed.class);
    }

    MoveOutcome move(Topology target) {
        return run(source, mover -> mover.move(source.current().topology(), target));
    }

    MoveOutcome run(TopologySource topologySource, Function<Mover, MoveOutcome> work) {
        AtomicReference<Mover> running = new AtomicReference<>();
        MoveListener faultInjector = new MoveListener() {
            @Override
            public void onStep(Step step) {
                Optional.ofNullable(faults.remove(step)).ifPresent(fault -> fault.accept(running.get()));
            }

            @Override
            public void onBigKey(BigKey key) {
                bigKeys.add(key.name());
            }
        };
        try (Mover mover = Mover.open(
                topologySource,
                MoveOptions.of("move")
                        .withListener(faultInjector)
                        .withRouterTimeout(routerTimeout)
                        .withForce(forced)
                        .withMaxPause(maxPause)
                        .withNodeOptions(MoveFixture::withLongTimeouts))) {
            running.set(mover);
            return work.apply(mover);
        }
    }

    static MoveOutcome assertOutcome(Status expectedStatus, MoveOutcome outcome) {
        assertThat(outcome.problem()).as("%s", outcome.notes()).isNull();
        assertThat(outcome.status()).isEqualTo(expectedStatus);
        return outcome;
    }

    /**
     * Asserts that the topology is published with no move in progress, and that each server has exactly its own keys.
     */
    void assertServes(Topology topology) {
        assertThat(LeftoverRemover.isStableAt(source.current(), topology)).isTrue();
        for (Node server : threeNodes.nodes()) {
            assertThat(call(server, "KEYS *")
                            .lines()
                            .filter(line -> !line.matches("[*$].*") && !ReservedKeys.ALL.contains(line))
                            .sorted()
                            .toList())
                    .as(server.id())
                    .isEqualTo(keysOf(topology, server));
        }
    }

    static List<String> keysOf(Topology topology, Node server) {
        Placement placement = Placement.of(topology);
        return KEYS.stream()
                .filter(key -> Objects.equals(placement.owner(key).address(), server.address()))
                .sorted()
                .toList();
    }

    String unusedMovingKey(Node from, Node to) {
        MovingKeys moving = MovingKeys.of(twoNodes, threeNodes);
        return KEYS.stream()
                .map(key -> "x" + key)
                .filter(key -> moving.before().owner(key).equals(from)
                        && moving.after().owner(key).equals(to))
                .findFirst()
                .orElseThrow();
    }

    String call(Node node, String line) {
        try {
            return Objects.requireNonNull(clients.get(NodeClientFactory.hostAndPort(node)))
                    .call(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
