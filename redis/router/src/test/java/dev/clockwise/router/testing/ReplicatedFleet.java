package dev.clockwise.router.testing;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.replication.ReplicationScript;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.concurrent.Callable;
import java.util.function.UnaryOperator;
import java.util.stream.IntStream;
import org.awaitility.Awaitility;

/** Real servers, named a, b, c and so on, behind one router that follows a file. */
public final class ReplicatedFleet implements AutoCloseable {

    public static final Duration WAIT_TIMEOUT = Duration.ofSeconds(60);

    public final TestFleet router;

    private final Map<String, RedisServer> servers = new TreeMap<>();
    private final Map<String, Integer> ports = new TreeMap<>();

    public ReplicatedFleet(Path folder, int nodes, ReplicationOptions options) throws Exception {
        this(folder, nodes, options, 3);
    }

    /** Starts a fleet that marks a node down after the given number of failed health checks. */
    public ReplicatedFleet(Path folder, int nodes, ReplicationOptions options, int failureThreshold) throws Exception {
        this(folder, nodes, options, failureThreshold, ReadPolicy.PRIMARY);
    }

    public ReplicatedFleet(
            Path folder, int nodes, ReplicationOptions options, int failureThreshold, ReadPolicy readPolicy)
            throws Exception {
        for (int i = 0; i < nodes; i++) {
            start(String.valueOf((char) ('a' + i)));
        }
        router = TestFleet.of(
                folder,
                List.copyOf(ports.values()),
                Duration.ofSeconds(2),
                defaults -> defaults.withReplication(options)
                        .withReadPolicy(readPolicy)
                        .withChecks(new Checks(Checks.SHORTEST, failureThreshold, 2)));
    }

    /** Starts a fleet with replication enabled. */
    public static ReplicatedFleet of(Path folder, int nodes, int replicas, ReplicationOptions options)
            throws Exception {
        ReplicatedFleet fleet = new ReplicatedFleet(folder, nodes, options);
        fleet.startReplication(topology -> topology.withReplicas(replicas));
        return fleet;
    }

    public static ReplicatedFleet of(Path folder, int nodes, int replicas) throws Exception {
        return of(folder, nodes, replicas, ReplicationOptions.DEFAULT);
    }

    /** Starts a replicated fleet whose nodes are assigned to three zones round-robin. */
    public static ReplicatedFleet inZones(Path folder, int nodes, int replicas) throws Exception {
        return inZones(folder, nodes, replicas, ReadPolicy.PRIMARY);
    }

    public static ReplicatedFleet inZones(Path folder, int nodes, int replicas, ReadPolicy readPolicy)
            throws Exception {
        ReplicatedFleet fleet = new ReplicatedFleet(folder, nodes, ReplicationOptions.DEFAULT, 3, readPolicy);
        fleet.startReplication(topology -> {
            Topology zoned = topology.withReplicas(replicas);
            for (int i = 0; i < nodes; i++) {
                zoned = zoned.with(topology.nodes().get(i).withZone("zone" + i % 3));
            }
            return zoned;
        });
        return fleet;
    }

    /** Starts a server, at its old port if it had one. Returns its node. */
    public Node start(String id, String... options) throws Exception {
        return start(id, RedisServer.version(), options);
    }

    public Node start(String id, RedisBinary binary, String... options) throws Exception {
        RedisServer server = RedisServer.start(binary, ports.getOrDefault(id, 0), options);
        servers.put(id, server);
        ports.put(id, server.port());
        return Node.of(id).withAddress("redis://127.0.0.1:" + server.port());
    }

    /** Starts a replacement server for a node on a new port. */
    public Node startElsewhere(String id) throws Exception {
        ports.remove(id);
        return start(id);
    }

    public void kill(String id) {
        requireNonNull(servers.remove(id)).close();
    }

    /**
     * Kills servers while the router's control loop is blocked, so that no failover happens between two kills. The
     * router can otherwise fail a node over in less time than it takes to kill the next one.
     */
    public void killTogether(String... ids) {
        router.router()
                .fleet()
                .controlLoop()
                .eventLoop()
                .submit(() -> List.of(ids).forEach(this::kill))
                .syncUninterruptibly();
    }

    public RedisServer server(String id) {
        return requireNonNull(servers.get(id));
    }

    /** Sends a command directly to a node's server and returns the reply. */
    public String callNode(String id, String line) throws IOException {
        try (TestClient direct = server(id).connect()) {
            return direct.call(line);
        }
    }

    /** Saves a server, and copies its snapshot into a folder. */
    public void snapshot(String id, Path into) throws IOException {
        assertThat(callNode(id, "SAVE")).isEqualTo("+OK\r\n");
        Path dataDir = Path.of(callNode(id, "CONFIG GET dir").lines().toList().get(4));
        Files.copy(dataDir.resolve("dump.rdb"), into.resolve("dump.rdb"));
    }

    /** Publishes the versions with which a mover starts replication. It copies nothing, so the servers must be empty. */
    public void startReplication(UnaryOperator<Topology> change) throws IOException, InterruptedException {
        Topology before = router.revision().topology();
        Revision copying = router.revision().thenCopying(change.apply(before));
        List<Member> members = new ArrayList<>();
        for (Node node : before.nodes()) {
            members.add(Member.inSync(node.id(), claimIncarnation(node.id()), copying.version()));
        }
        router.serve(copying.withReplication(
                Optional.of(Replication.of(before, 1, members).movingTo(members))));
        router.serve(router.revision().thenHolding(Instant.now().plus(WAIT_TIMEOUT)));
        router.serve(router.revision().thenSwitched());
    }

    /** Gives a server its first incarnation, which must begin with the digest of its run id. */
    private String claimIncarnation(String id) throws IOException {
        try (TestClient direct = server(id).connect()) {
            String runId = direct.call("INFO server").replaceFirst("(?s).*\\brun_id:(\\w+).*", "$1");
            String name = HexFormat.of().toHexDigits((int) Revision.digest(runId.getBytes(ISO_8859_1))) + "-"
                    + runId.substring(0, 8);
            assertThat(ask(direct, "EVAL", ReplicationScript.source(), "0", "claim", name, ""))
                    .contains(bulk(name));
            return name;
        }
    }

    public Member member(String id) {
        return router.revision().replication().orElseThrow().member(id).orElseThrow();
    }

    public void awaitState(String id, Member.State state) {
        await(() -> member(id).state() == state);
    }

    /** Waits until all nodes are in sync, and every key has an in-sync copy. */
    public void awaitAllInSync() {
        await(() -> requireNonNull(router.router().fleet().table().membership()).isHealthy());
    }

    /** Sends a command directly to each running server and asserts that it succeeds. */
    public void callAllNodes(String line) throws IOException {
        for (String id : servers.keySet()) {
            assertThat(callNode(id, line)).doesNotStartWith("-");
        }
    }

    public static void await(Callable<Boolean> condition) {
        Awaitility.await()
                .atMost(WAIT_TIMEOUT)
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    /** Returns the IDs of the nodes that store the key, starting with its owner. */
    public List<String> holders(String key) {
        return holders(key.getBytes(UTF_8));
    }

    public List<String> holders(byte[] key) {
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
    public String keyStoredOn(String prefix, String... ids) {
        return IntStream.range(0, 10_000)
                .mapToObj(i -> prefix + i)
                .filter(key -> holders(key).subList(0, ids.length).equals(List.of(ids)))
                .findFirst()
                .orElseThrow();
    }

    /** Sets each key {@code "k" + i} to {@code prefix + i} through the router. */
    public void fill(int keys, String prefix) throws IOException {
        try (TestClient client = router.openClient()) {
            for (int i = 0; i < keys; i++) {
                client.send("SET", "k" + i, prefix + i);
            }
            for (int i = 0; i < keys; i++) {
                assertThat(new String(client.read(), ISO_8859_1)).isEqualTo("+OK\r\n");
            }
        }
    }

    /**
     * Asserts that each key written by {@link #fill} has its value on its holders, and is on no other running server.
     */
    public void assertPlaced(int keys, String prefix) throws IOException {
        for (Map.Entry<String, RedisServer> server : servers.entrySet()) {
            try (TestClient direct = server.getValue().connect()) {
                for (int i = 0; i < keys; i++) {
                    assertThat(direct.call("GET k" + i))
                            .as("k%d at %s", i, server.getKey())
                            .isEqualTo(holders("k" + i).contains(server.getKey()) ? bulk(prefix + i) : "$-1\r\n");
                }
            }
        }
    }

    /** Sends a command whose arguments may contain spaces, and returns the reply. */
    public static String ask(TestClient client, String... words) throws IOException {
        client.send(words);
        return new String(client.read(), ISO_8859_1);
    }

    public static String bulk(String text) {
        return "$" + text.length() + "\r\n" + text + "\r\n";
    }

    @Override
    public void close() {
        router.close();
        servers.values().forEach(RedisServer::close);
    }
}
