package dev.clockwise.mover.replication;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Outcome;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.Function;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Real servers, named a, b, c and so on, behind one router that follows a file. */
final class ReplicatedFleet implements AutoCloseable {

    static final Duration PATIENCE = Duration.ofSeconds(60);

    final TestFleet router;

    private final Map<String, RedisServer> servers = new TreeMap<>();
    private final Map<String, Integer> ports = new TreeMap<>();

    ReplicatedFleet(Path folder, int nodes, ReplicationOptions options) throws Exception {
        this(folder, nodes, options, 3);
    }

    /** A node is down after {@code bad} failed checks. */
    ReplicatedFleet(Path folder, int nodes, ReplicationOptions options, int bad) throws Exception {
        for (int i = 0; i < nodes; i++) {
            start(String.valueOf((char) ('a' + i)));
        }
        router = TestFleet.of(
                folder,
                List.copyOf(ports.values()),
                Duration.ofSeconds(2),
                all -> all.withReplication(options).withChecks(new Checks(Checks.SHORTEST, bad, 2)));
    }

    /** A fleet whose replication has begun. */
    static ReplicatedFleet of(Path folder, int nodes, int replicas, ReplicationOptions options) throws Exception {
        ReplicatedFleet fleet = new ReplicatedFleet(folder, nodes, options);
        fleet.move(topology -> topology.withReplicas(replicas));
        return fleet;
    }

    static ReplicatedFleet of(Path folder, int nodes, int replicas) throws Exception {
        return of(folder, nodes, replicas, ReplicationOptions.DEFAULT);
    }

    /** A fleet whose nodes lie in three zones in turn: a and d in the first, b and e in the second, and so on. */
    static ReplicatedFleet inZones(Path folder, int nodes, int replicas) throws Exception {
        ReplicatedFleet fleet = new ReplicatedFleet(folder, nodes, ReplicationOptions.DEFAULT);
        fleet.move(topology -> {
            Topology zoned = topology.withReplicas(replicas);
            for (int i = 0; i < nodes; i++) {
                zoned = zoned.with(topology.nodes().get(i).withZone("zone" + i % 3));
            }
            return zoned;
        });
        return fleet;
    }

    /** Starts a server, at its old port if it had one. Returns its node. */
    Node start(String id, String... options) throws Exception {
        return start(id, RedisServer.version(), options);
    }

    Node start(String id, RedisBinary binary, String... options) throws Exception {
        RedisServer server = RedisServer.start(binary, ports.getOrDefault(id, 0), options);
        servers.put(id, server);
        ports.put(id, server.port());
        return Node.of(id).withAddress("redis://127.0.0.1:" + server.port());
    }

    /** Starts a server for a node whose old one stays dead. */
    Node startElsewhere(String id) throws Exception {
        ports.remove(id);
        return start(id);
    }

    void kill(String id) {
        requireNonNull(servers.remove(id)).close();
    }

    RedisServer server(String id) {
        return requireNonNull(servers.get(id));
    }

    /** Asks a server itself. */
    String at(String id, String line) throws IOException {
        try (TestClient direct = server(id).connect()) {
            return direct.ask(line);
        }
    }

    /** Saves a server, and copies its snapshot into a folder. */
    void snapshot(String id, Path into) throws IOException {
        assertThat(at(id, "SAVE")).isEqualTo("+OK\r\n");
        Path own = Path.of(at(id, "CONFIG GET dir").lines().toList().get(4));
        Files.copy(own.resolve("dump.rdb"), into.resolve("dump.rdb"));
    }

    <T> T withMover(Function<Mover, T> work) {
        try (TopologySource source = TopologySource.open(router.file());
                Mover mover = Mover.open(source, MoveOptions.of("test").withSaving(false))) {
            return work.apply(mover);
        }
    }

    Outcome tryMove(UnaryOperator<Topology> change) {
        Topology before = TopologyDocument.read(router.file());
        return withMover(mover -> mover.replicate(before, change.apply(before)));
    }

    void move(UnaryOperator<Topology> change) {
        Outcome outcome = tryMove(change);
        assertThat(outcome.problem()).isNull();
        assertThat(outcome.end()).isEqualTo(Outcome.End.MOVED);
        await(() -> router.revision().version() >= outcome.revision().version());
    }

    Member member(String id) {
        return router.revision().replication().orElseThrow().member(id).orElseThrow();
    }

    void awaitState(String id, Member.State state) {
        await(() -> member(id).state() == state);
    }

    /** Waits until all nodes are in sync, and every key has an in-sync copy. */
    void awaitCalm() {
        await(() -> requireNonNull(router.router().fleet().table().membership()).isCalm());
    }

    /** Sends a command to each running server itself. */
    void atAll(String line) throws IOException {
        for (String id : servers.keySet()) {
            assertThat(at(id, line)).doesNotStartWith("-");
        }
    }

    static void await(Callable<Boolean> condition) {
        Awaitility.await().atMost(PATIENCE).pollInterval(Duration.ofMillis(10)).until(condition);
    }

    /** The ids of a key's holders, its owner's first. */
    List<String> holders(String key) {
        return router
                .router()
                .fleet()
                .table()
                .placement()
                .owners(key, router.revision().storedReplicas())
                .stream()
                .map(Node::id)
                .toList();
    }

    /** A key whose preference list begins with these nodes. */
    String keyAt(String prefix, String... ids) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> prefix + i)
                .filter(key -> holders(key).subList(0, ids.length).equals(List.of(ids)))
                .findFirst()
                .orElseThrow();
    }

    /** The keys {@code k0} and so on get their number behind a prefix as their value. */
    void fill(int keys, String prefix) throws IOException {
        try (TestClient client = router.talk()) {
            for (int i = 0; i < keys; i++) {
                client.send("SET", "k" + i, prefix + i);
            }
            for (int i = 0; i < keys; i++) {
                assertThat(new String(client.read(), ISO_8859_1)).isEqualTo("+OK\r\n");
            }
        }
    }

    /** Each of these keys has that value at its holders, and is at no other running server. */
    void assertPlaced(int keys, String prefix) throws IOException {
        for (Map.Entry<String, RedisServer> server : servers.entrySet()) {
            try (TestClient direct = server.getValue().connect()) {
                for (int i = 0; i < keys; i++) {
                    assertThat(direct.ask("GET k" + i))
                            .as("k%d at %s", i, server.getKey())
                            .isEqualTo(holders("k" + i).contains(server.getKey()) ? bulk(prefix + i) : "$-1\r\n");
                }
            }
        }
    }

    /** Sends words that may contain spaces, and returns the reply. */
    static String ask(TestClient client, String... words) throws IOException {
        client.send(words);
        return new String(client.read(), ISO_8859_1);
    }

    static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    @Override
    public void close() {
        router.close();
        servers.values().forEach(RedisServer::close);
    }
}
