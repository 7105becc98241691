package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.Router;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.FixedTopologySource;
import dev.clockwise.topology.internal.Stores;
import dev.clockwise.topology.internal.store.Store;
import dev.clockwise.wire.resp.Value;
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
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * The base class for tests of moves on real servers. Servers a and b start with 300 keys between them, and c is empty.
 * Each entry in {@code faults} runs once, just before its step.
 */
@Tag("every-redis")
@Tag("long")
abstract class MoveFixture {

    static final List<String> KEYS =
            IntStream.range(0, 300).mapToObj(i -> "k" + i).toList();

    @RegisterExtension
    final TestFleet fleet = new TestFleet();

    final Node a = fleet.startNode("a");
    final Node b = fleet.startNode("b");
    final Node c = fleet.startNode("c");
    final Topology twoNodes = Topology.of(a, b);
    final Topology threeNodes = twoNodes.plus(c);
    final Map<Step, Consumer<Mover>> faults = new LinkedHashMap<>();
    final List<String> bigKeys = new ArrayList<>();
    TopologySource source = new FixedTopologySource(twoNodes);
    Duration routerTimeout = Waits.TIMEOUT;
    boolean forced;
    Optional<Duration> maxPause = Optional.empty();

    /** Thrown to simulate a mover crash, after which the mover publishes nothing. */
    private static final class Killed extends Error {
        private static final long serialVersionUID = 1;
    }

    MoveFixture() throws Exception {}

    @BeforeEach
    void fill() {
        for (Node node : twoNodes.nodes()) {
            call(node, "MSET " + String.join(" value ", keysOf(twoNodes, node)) + " value");
        }
        openStore(fleet.topologyFile().toString());
    }

    @AfterEach
    void close() {
        source.close();
        assertThat(faults).as("faults that were never injected").isEmpty();
    }

    /**
     * Runs {@code work} while repeating increment commands through a router, and asserts that none is lost or
     * duplicated.
     */
    void underWrites(List<String> commands, Runnable work) {
        try (Router router = Router.connect(source, TestFleet.routerOptions("test"))) {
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
                        .withNodeOptions(TestFleet::withLongTimeouts))) {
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
        assertThat(MoveHistory.isStableAt(source.current(), topology)).isTrue();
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

    String call(Node node, String line) {
        return fleet.callNode(node.id(), line);
    }

    String callIn(int database, Node node, String command) {
        return call(node, "EVAL redis.call('SELECT'," + database + ")return(redis.call(unpack(ARGV))) 0 " + command);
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
}
