package dev.clockwise.mover.preflight;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.FixedTopologySource;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the preflight checks. Most tests give the only node a new server, so that all keys move. */
@Tag("long")
class PreflightTest {

    private final List<RedisServer> servers = new ArrayList<>();

    private RedisServer server(String... options) throws Exception {
        servers.add(RedisServer.start(Stream.concat(Stream.of("--maxmemory", "1gb"), Stream.of(options))
                .toArray(String[]::new)));
        return servers.get(servers.size() - 1);
    }

    @AfterEach
    void stopServers() {
        servers.forEach(RedisServer::close);
    }

    /**
     * Runs a script. The final PING keeps the closing connection from being reported as a client that accesses keys.
     */
    private static void run(RedisServer server, String script) throws IOException {
        try (TestClient direct = server.connect()) {
            direct.send("EVAL", script, "0");
            assertThat(direct.read()).asString(StandardCharsets.UTF_8).doesNotStartWith("-");
            direct.call("PING");
        }
    }

    private static RedisServer filled(RedisServer server, int keys) throws IOException {
        run(server, "for i = 1, " + keys + " do redis.call('SET', 'k' .. i, string.rep('v', 1000)) end");
        return server;
    }

    private static Preflight check(RedisServer from, String to, boolean allKeys) {
        Node node = Node.of("a").withAddress("127.0.0.1:" + from.port());
        TopologySource source = new FixedTopologySource(Topology.of(node));
        return Preflight.of(source, source.current(), Topology.of(node.withAddress(to)), allKeys, options -> options);
    }

    private static Preflight check(RedisServer from, RedisServer to) {
        return check(from, "127.0.0.1:" + to.port(), false);
    }

    private static String findingsText(Preflight preflight) {
        return preflight.findings().stream()
                .filter(finding -> !finding.text().startsWith("no router is connected"))
                .map(finding -> finding.level() + " " + finding.name() + ": " + finding.text())
                .collect(Collectors.joining("\n"));
    }

    @Test
    void preflightEstimatesTheMoveWithoutWriting() throws Exception {
        RedisServer from = filled(server(), 5000);
        RedisServer to = server();
        Preflight preflight = check(from, to);
        assertThat(findingsText(preflight)).isEmpty();
        assertThat(preflight.exact()).isFalse();
        assertThat(preflight.keys()).isEqualTo(5000);
        assertThat(preflight.bytes()).isBetween(5_000_000L, 6_000_000L);
        assertThat(preflight.copyTime(new Throttle(Duration.ofMillis(1), 100, 0)))
                .hasSeconds(50);
        assertThat(check(from, "127.0.0.1:" + to.port(), true).exact()).isTrue();
        try (TestClient direct = to.connect()) {
            assertThat(direct.call("INFO persistence")).contains("rdb_changes_since_last_save:0");
        }
    }

    @Test
    void findingsThatDifferOnlyInTheNodeAreMerged() throws Exception {
        Topology before = Topology.of();
        for (int i = 0; i < 6; i++) {
            before = before.plus(Node.of("n" + i)
                    .withAddress("127.0.0.1:" + server("--maxmemory", "0").port()));
        }
        Placement placement = Placement.of(before);
        for (int i = 0; i < 100; i++) {
            run(
                    servers.get(before.nodes().indexOf(placement.owner("k" + i))),
                    "redis.call('SETRANGE', 'k" + i + "', 50000, 'v')");
        }
        TopologySource source = new FixedTopologySource(before);
        Preflight preflight =
                Preflight.ofReplication(source, source.current(), before.withReplicas(2), false, options -> options);
        assertThat(findingsText(preflight))
                .hasLineCount(2)
                .startsWith("WARNING growing-keys")
                .contains("node \"n0\"", "no maxmemory", "\"n1\"", "2 more");
        assertThat(preflight.withFindings(List.of()).findings())
                .isEqualTo(preflight.findings())
                .flatMap(PreflightFinding::nodes)
                .containsExactly("n0", "n1", "n2", "n3", "n4", "n5");
    }

    @ParameterizedTest
    @CsvSource({
        "notify-keyspace-events, Egx, '', RISK notifications",
        "notify-keyspace-events, KEA, EA, RISK notifications",
        "notify-keyspace-events, Egx, EA, WARNING notifications",
        "notify-keyspace-events, gx, K, ''",
        "proto-max-bulk-len, 512mb, 1mb, WARNING settings",
        "timeout, 0, 60, WARNING settings",
        "maxmemory-policy, allkeys-lru, allkeys-random, WARNING eviction"
    })
    void clientVisibleSettingsAreCompared(String setting, String before, String after, String finding)
            throws Exception {
        String findings = findingsText(check(server("--" + setting, before), server("--" + setting, after)));
        assertThat(findings.replaceAll(":.*", "")).isEqualTo(finding);
    }

    @Test
    void unreachableNodeIsNotClassifiedByItsId() throws Exception {
        Node node = Node.of("NOPERM").withAddress("127.0.0.1:" + server().port());
        TopologySource source = new FixedTopologySource(Topology.of(node));
        Topology after = Topology.of(node.withAddress("127.0.0.1:" + FreePorts.take()));
        assertThat(findingsText(Preflight.of(source, source.current(), after, false, options -> options)))
                .startsWith("REFUSED no-answer");
    }

    @Test
    void forbiddenFenceIsAMissingPermission() throws Exception {
        assertThat(findingsText(check(server(), serverWithAcl("+@all -getrange"))))
                .startsWith("REFUSED rights");
    }

    @Test
    void unexplainedMemoryTriggersABigKeySearch() throws Exception {
        RedisServer from = filled(server(), 5000);
        run(from, "for i = 1, 20000 do redis.call('HSET', 'big', i, string.rep('v', 1000)) end");
        Preflight preflight = check(from, server());
        assertThat(preflight.exact()).isTrue();
        assertThat(preflight.bigKeys()).extracting(BigKey::name).containsExactly("big");
    }

    @Test
    void bigHashWithoutMonitorIsAWarning() throws Exception {
        RedisServer from = server();
        run(from, "for i = 1, 3000 do redis.call('HSET', 'big', i, i) end");
        assertThat(check(from, server()).findings())
                .extracting(PreflightFinding::name)
                .doesNotContain("monitor");
        try (TestClient client = from.connect()) {
            client.call("ACL SETUSER default -monitor");
        }
        assertThat(check(from, server()).findings())
                .extracting(PreflightFinding::name)
                .contains("monitor");
    }

    @ParameterizedTest
    @CsvSource({"hash, 200, ''", "array, 10, WARNING", "array, 200, REFUSED"})
    void aKeyThatIsCopiedWholeIsAFinding(String type, long mebibytes, String level) {
        BigKey big = new BigKey("k".getBytes(StandardCharsets.UTF_8), type, 0, mebibytes << 20);
        assertThat(ServerChecks.checkWholeKeys(List.of(big)).stream()
                        .map(finding -> finding.level().name())
                        .collect(Collectors.joining()))
                .isEqualTo(level);
    }

    @Test
    void serversThatCannotTakePartAreRefused() throws Exception {
        RedisServer from = server();
        assertThat(findingsText(check(from, "127.0.0.1:1", false))).startsWith("REFUSED no-answer");
        assertThat(findingsText(check(from, "localhost:" + from.port(), false))).startsWith("REFUSED same-server");
        assertThat(findingsText(check(from, server("--replicaof", "127.0.0.1", "1"))))
                .startsWith("REFUSED replica");
        assertThat(findingsText(
                        check(from, server("--cluster-enabled", "yes", "--cluster-port", "" + FreePorts.take()))))
                .startsWith("REFUSED cluster");
        assertThat(findingsText(
                        check(from, server("--user default on nopass ~* +@all -restore -client|kill".split(" ", -1)))))
                .startsWith("REFUSED rights")
                .contains("forbids CLIENT KILL, RESTORE:");
        assertThat(findingsText(check(from, server("--rename-command", "CLIENT", "gone"))))
                .startsWith("REFUSED rights")
                .contains("unknown command", "CLIENT", "has removed that")
                .doesNotContain("allow that");
        run(from, "redis.call('SELECT', 3) redis.call('SET', 'k', 'v')");
        assertThat(findingsText(check(from, server())))
                .startsWith("REFUSED databases")
                .contains("db3 (1 key)");
    }

    /** A target must not share a server with any other node, even one that the move does not affect. */
    @Test
    void runIdsAreComparedWithEveryNode() throws Exception {
        RedisServer bystander = server();
        Node a = Node.of("a").withAddress("127.0.0.1:" + server().port());
        Node b = Node.of("b").withAddress("127.0.0.1:" + bystander.port());
        Topology before = Topology.of(a, b);
        Topology after = before.with(a.withAddress("localhost:" + bystander.port()));
        TopologySource source = new FixedTopologySource(before);
        assertThat(findingsText(Preflight.of(source, source.current(), after, false, options -> options)))
                .startsWith("REFUSED same-server");
        bystander.close();
        assertThat(findingsText(Preflight.of(
                        source,
                        source.current(),
                        before.with(a.withAddress("127.0.0.1:" + server().port())),
                        false,
                        options -> options)))
                .startsWith("WARNING unchecked")
                .contains("node \"b\"")
                .hasLineCount(1);
    }

    private RedisServer serverWithAcl(String rules, String... options) throws Exception {
        return server(
                Stream.concat(Stream.of(options), Stream.of(("--user default on nopass ~* " + rules).split(" ", -1)))
                        .toArray(String[]::new));
    }

    @Test
    void documentedAclAllowsEveryCheck() throws Exception {
        String manual = Files.readString(Path.of("../../docs/reference/router.md"));
        String rules = manual.replaceFirst("(?s).*\nACL SETUSER clockwise on >PASSWORD ~\\* ([^\n]+).*", "$1");
        assertThat(findingsText(
                        check(serverWithAcl(rules, "--save", "3600 1"), serverWithAcl(rules, "--save", "3600 1"))))
                .isEmpty();
    }

    @ParameterizedTest
    @CsvSource({
        "-config, WARNING unchecked, CONFIG GET",
        "-config -bgsave, RISK persistence, BGSAVE",
        "-bgsave, RISK persistence, BGSAVE",
        "-multi, WARNING unchecked, MULTI",
        "-client +client|list +client|kill +client|tracking +client|setname +client|id +client|info, RISK rights, CLIENT UNBLOCK",
        "-@dangerous, REFUSED rights, INFO"
    })
    void skippedCheckIsReported(String rules, String finding, String command) throws Exception {
        assertThat(findingsText(
                        check(server("--save", "3600 1"), serverWithAcl("&* +@all " + rules, "--save", "3600 1"))))
                .startsWith(finding)
                .contains(command);
    }

    @Test
    void targetWithoutMaxmemoryIsAWarning() throws Exception {
        assertThat(findingsText(check(server(), server("--maxmemory", "0"))))
                .startsWith("WARNING memory")
                .contains("no maxmemory");
    }

    @Test
    void forbiddenPublishIsAWarningOnlyWithSubscribers() throws Exception {
        RedisServer from = serverWithAcl("&* +@all -publish");
        assertThat(findingsText(check(from, server()))).isEmpty();
        try (TestClient subscriber = from.connect()) {
            subscriber.call("PSUBSCRIBE *");
            assertThat(findingsText(check(from, server()))).startsWith("WARNING notifications");
        }
    }

    @ParameterizedTest
    @CsvSource(
            delimiter = '|',
            value = {",store:reads|WARNING store", "''|WARNING unchecked", ",store:writes|''"})
    void someRouterMustBeAbleToEndAHold(String rights, String finding) throws Exception {
        RedisServer from = server();
        try (TestClient router = from.connect()) {
            router.call("CLIENT SETNAME r/0123abcd,serves:changing,version:1,stand-in:0,at:0" + rights);
            assertThat(findingsText(check(from, server())).replaceFirst(":.*", ""))
                    .isEqualTo(finding);
        }
    }

    @Test
    void insufficientMemoryIsARiskUnlessTheSourceIsACache() throws Exception {
        RedisServer small = server("--maxmemory", "3mb", "--maxmemory-policy", "allkeys-lru");
        assertThat(findingsText(check(filled(server("--appendonly", "yes"), 4000), small)))
                .contains("RISK memory", "WARNING eviction", "WARNING persistence");
        assertThat(findingsText(
                        check(filled(server("--maxmemory", "1gb", "--maxmemory-policy", "allkeys-lru"), 4000), small)))
                .startsWith("WARNING memory")
                .hasLineCount(1);
        assertThat(findingsText(
                        check(filled(server("--maxmemory", "1gb", "--maxmemory-policy", "volatile-lru"), 4000), small)))
                .contains("RISK memory", "WARNING eviction");
    }

    @Test
    void keysLeftBehindByTopologyApplyAreARisk(@TempDir Path folder) throws Exception {
        Topology full = Topology.of(
                Node.of("a").withAddress("127.0.0.1:" + filled(server(), 7).port()));
        Topology empty = Topology.of(Node.of("a").withAddress("127.0.0.1:" + server().port()));
        Path file =
                Files.writeString(folder.resolve("topology.yaml"), TopologyDocument.write(full, DocumentFormat.YAML));
        try (TopologySource source = TopologySource.open(file)) {
            Revision applied = source.propose(
                            source.current().version(), source.current().then(empty), "apply")
                    .toCompletableFuture()
                    .join();
            assertThat(findingsText(Preflight.of(source, applied, full, false, options -> options)))
                    .contains("RISK not-empty: the move deletes 7 keys", "only copies");
        }
    }

    /** The user has swapped BEFORE and AFTER, and no router runs. */
    @Test
    void targetKeysOfUnknownOriginAreARisk() throws Exception {
        Topology served = Topology.of(
                Node.of("a").withAddress("127.0.0.1:" + filled(server(), 70).port()));
        TopologySource draft =
                new FixedTopologySource(served.plus(Node.of("b").withAddress("127.0.0.1:" + server().port())));
        assertThat(findingsText(Preflight.of(draft, draft.current(), served, false, options -> options)))
                .contains("RISK not-empty", "only copies", "BEFORE and AFTER");
    }

    @Test
    void serverOfAnotherFleetIsARisk() throws Exception {
        RedisServer to = filled(server(), 7);
        try (TestClient client = to.connect();
                TestClient monitor = to.connect();
                TestClient router = to.connect()) {
            client.call("GET k1");
            monitor.call("INFO");
            router.call("CLIENT SETNAME other/0123abcd,version:1");
            router.call("GET k1");
            assertThat(findingsText(check(server(), to)))
                    .contains(
                            "RISK not-empty: the move deletes 7 keys",
                            "RISK clients",
                            "routers, 127.0.0.1:" + client.localPort() + " (get):",
                            "RISK routers",
                            "other/0123abcd");
        }
    }

    @ParameterizedTest
    @CsvSource({"0, WARNING routers", "1, RISK routers", "2, RISK routers", "9223372036854775807, RISK routers"})
    void routerWithADifferentTopologyIsReported(long version, String finding) throws Exception {
        RedisServer from = server();
        try (TestClient router = from.connect()) {
            router.call("CLIENT SETNAME r/0123abcd,serves:other,version:" + version + ",stand-in:0,at:0,store:writes");
            assertThat(findingsText(check(from, server()))).startsWith(finding).contains("r/0123abcd");
        }
    }

    @ParameterizedTest
    @CsvSource({
        "7.0.15, 6.2.11, WARNING",
        "6.2.11, 7.0.15, ''",
        "7.0.15, 7.0.1, ''",
        "7.4.0, 7.2.4/8.0.1, WARNING",
        "7.2.4/9.0.0, 7.4.0, WARNING",
        "7.0.15, 6.0.9, REFUSED"
    })
    void targetThatMayRejectTheDumpFormatIsReported(String from, String to, String levels) {
        Node old = Node.of("a").withAddress("from:1");
        Node replacement = old.withAddress("to:1");
        MovingKeys moving = MovingKeys.of(Topology.of(old), Topology.of(replacement));
        KeySample emptySample = new KeySample(List.of());
        assertThat(new ServerChecks(
                                Revision.of(Topology.of(old)),
                                moving,
                                List.of(survey(old, from, 0, emptySample)),
                                List.of(survey(replacement, to, 0, emptySample)),
                                node -> true,
                                Map.of(),
                                database -> Optional.empty())
                        .run().stream()
                                .filter(finding -> finding.name().equals("version"))
                                .map(finding -> finding.level().name())
                                .findFirst()
                                .orElse(""))
                .isEqualTo(levels);
    }

    @ParameterizedTest
    @CsvSource({
        "7.0.15, 10, 7.0.1, 10, ''",
        "7.0.15, 10, 7.2.0, 11, WARNING",
        "6.2.11, 0, 6.2.1, 0, ''",
        "6.2.11, 0, 7.0.1, 10, WARNING"
    })
    void replicasWithDifferentDumpFormatsGetAWarning(
            String one, int format, String other, int otherFormat, String levels) {
        Node a = Node.of("a").withAddress("a:1");
        Node b = Node.of("b").withAddress("b:1");
        MovingKeys moving = MovingKeys.of(Topology.of(a, b), Topology.of(a, b)).withCopies(1, 2);
        KeySample emptySample = new KeySample(List.of());
        List<ServerFacts> all =
                List.of(survey(a, one, format, emptySample), survey(b, other, otherFormat, emptySample));
        assertThat(ReplicaChecks.checkServers(moving, all, all).stream()
                        .map(finding -> finding.level().name())
                        .collect(Collectors.joining()))
                .isEqualTo(levels);
    }

    /** Builds a survey. The version is either {@code redisVersion} or {@code redisVersion/valkeyVersion}. */
    private static ServerFacts survey(Node node, String version, int format, KeySample keys) {
        Map<String, String> fields =
                new HashMap<>(Map.of("role", "master", "run_id", version, "redis_version", version));
        if (version.contains("/")) {
            fields.put("valkey_version", version.substring(version.indexOf('/') + 1));
        }
        return new ServerFacts(
                node,
                false,
                new InfoReply(fields),
                new ClientSettings("a", "a", Map.of(), List.of()),
                format,
                new MovePermissions(true, List.of(), List.of(), true, true, true, true),
                List.of(),
                List.of(),
                List.of(),
                keys,
                List.of(),
                Optional.empty());
    }
}
