package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** An imported twemproxy pool with 16 names on 4 servers, and 1,000 keys. Nodes a0 to a3 share the first server. */
@Tag("long")
class SharedServersTest {

    private static final List<String> KEYS =
            IntStream.range(0, 1000).mapToObj(i -> "k" + i + ":key").toList();
    private static final String WRITE_ALL = KEYS.stream().collect(Collectors.joining(" v ", "MSET ", " v"));

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> servers = new ArrayList<>();
    private final FleetOperator operator = new FleetOperator(fleet);
    private final ServedRouter router;
    private final TestClient client;

    SharedServersTest() throws Exception {
        StringBuilder pool = new StringBuilder(
                "pool:\n  listen: 127.0.0.1:22121\n  redis: true\n  hash: md5\n  distribution: ketama\n  servers:\n");
        for (char name = 'a'; name <= 'd'; name++) {
            RedisServer server = fleet.startServer();
            servers.add(server);
            for (int i = 0; i < 4; i++) {
                pool.append("    - 127.0.0.1:" + server.port() + ":1 " + name + i + "\n");
            }
        }
        Path source = Files.writeString(fleet.folder().resolve("nutcracker.yml"), pool);
        CommandRun importRun = CommandRun.of("import", source.toString());
        assertThat(importRun.text()).as(importRun.err()).isNotEmpty();
        router = ServedRouter.start(fleet, Files.write(fleet.topologyFile(), importRun.out()), "");
        client = router.openClient();
        assertThat(client.call(WRITE_ALL)).startsWith("+OK");
    }

    @Test
    void keyCountsIncludeEachServerOnce() throws IOException {
        assertThat(client.call("DBSIZE")).isEqualTo(":1000\r\n");
        assertThat(client.call("INFO keyspace")).contains("db0:keys=1000,");
    }

    @Test
    void keyListingsReadEachServerOnce() throws IOException {
        List<String> scannedKeys = new ArrayList<>();
        String cursor = "0";
        do {
            List<String> reply =
                    client.call("SCAN " + cursor + " COUNT 5000").lines().toList();
            cursor = reply.get(2);
            reply.stream().filter(line -> line.startsWith("k")).forEach(scannedKeys::add);
        } while (!cursor.equals("0"));
        assertThat(scannedKeys).containsExactlyInAnyOrderElementsOf(KEYS);
        assertThat(client.call("KEYS *")).startsWith("*1000\r\n");
        assertThat(client.call("RANDOMKEY")).contains(":key");
        assertThat(callFirstServer("INFO commandstats")).contains("cmdstat_scan:calls=1,", "cmdstat_keys:calls=1,");
    }

    @Test
    void aPipelinedFlushDeletesEarlierWritesAndKeepsLaterOnes() throws IOException {
        for (int round = 0; round < 20; round++) {
            client.send((WRITE_ALL.replace("key", "old") + "\r\nFLUSHALL\r\n" + WRITE_ALL + "\r\nKEYS *\r\n")
                    .getBytes(UTF_8));
            assertThat(read() + read() + read()).isEqualTo("+OK\r\n".repeat(3));
            assertThat(read().lines().findFirst()).contains("*1000");
            assertAllKeysExist();
        }
    }

    @Test
    void aPipelinedFlushKeepsLaterWritesIfAServerHasTwoAddresses() throws Exception {
        int port = fleet.startServer().port();
        Path file = Files.writeString(
                fleet.folder().resolve("aliases.yaml"),
                "clockwise: 1\nnodes: [{ id: a, address: 'redis://127.0.0.1:" + port
                        + "' }, { id: b, address: 'redis://localhost:" + port + "' }]\n");
        TestClient aliasClient = ServedRouter.start(fleet, file, "").openClient();
        for (int round = 0; round < 20; round++) {
            String flush = round % 2 == 0 ? "FLUSHALL" : "FLUSHDB";
            aliasClient.send((flush + "\r\n" + WRITE_ALL + "\r\n").getBytes(UTF_8));
            assertThat(aliasClient.read())
                    .isEqualTo(aliasClient.read())
                    .asString(UTF_8)
                    .isEqualTo("+OK\r\n");
            assertThat(aliasClient.call("EXISTS " + String.join(" ", KEYS))).isEqualTo(":1000\r\n");
        }
    }

    @Test
    void aPipelineContinuesAfterBroadcastsThatTheRouterAnswersItself() throws IOException {
        client.send("CONFIG GET databases\r\nSCAN x\r\nDBSIZE\r\nPING\r\n".getBytes(UTF_8));
        assertThat(read() + read() + read() + read())
                .containsSubsequence("databases", "invalid cursor", ":1000", "PONG");
    }

    @Test
    void functionsAreLoadedAndDeletedOncePerServer() throws IOException {
        assertThat(loadLibrary("")).isEqualTo("$3\r\nlib\r\n");
        assertThat(client.call("FUNCTION DELETE lib")).startsWith("+OK");
    }

    @Test
    void functionsAreLoadedOnceWhileANodeJoinsOnAServerInUse() throws IOException {
        Revision currentRevision = TopologyDocument.readRevision(fleet.topologyFile());
        Revision copyingRevision = currentRevision.thenCopying(
                currentRevision.topology().plus(Node.of("new").withAddress(address(0))));
        Files.writeString(fleet.topologyFile(), TopologyDocument.write(copyingRevision, DocumentFormat.YAML));
        await().until(() -> router.json("/page/fleet").get("version").asLong() == copyingRevision.version());
        assertThat(loadLibrary("")).isEqualTo("$3\r\nlib\r\n");
        assertThat(client.call("FUNCTION DELETE lib")).startsWith("+OK");
        assertThat(callFirstServer("INFO commandstats")).contains("cmdstat_function|delete:calls=1,");
    }

    @Test
    void aRestartedServerGetsItsFunctionsFromAnotherServer() throws Exception {
        loadLibrary("REPLACE");
        servers.get(0).close();
        servers.set(0, fleet.add(RedisServer.start(servers.get(0).port())));
        await().until(() -> callFirstServer("FUNCTION LIST").contains("library_name"));
    }

    @Test
    void aPatternSubscriberIsCountedOnceAndGetsEachMessageOnce() throws IOException {
        TestClient publisher = router.openClient();
        client.call("PSUBSCRIBE news*");
        assertThat(publisher.call("PUBSUB NUMPAT")).isEqualTo(":1\r\n");
        for (String message : List.of("first", "second")) {
            assertThat(publisher.call("PUBLISH news " + message)).isEqualTo(":1\r\n");
            assertThat(read()).contains(message);
        }
    }

    @Test
    void statusAndThePageCountEachServerOnce() {
        for (String path : List.of("/status", "/page/fleet")) {
            await().untilAsserted(() -> assertThat(router.json(path).findValues("keys").stream()
                            .filter(JsonNode::isNumber)
                            .mapToLong(JsonNode::asLong)
                            .sum())
                    .isEqualTo(1000));
        }
        assertThat(CommandRun.expecting(0, "status --admin " + router.admin().url())
                        .text())
                .containsPattern("\na1 .* see a0");
    }

    @Test
    void theRouterIsReportedAsCurrent() {
        awaitAnnouncements();
        assertThat(operator.run(0, "topology routers --json").text())
                .contains("current")
                .doesNotContain("different");
    }

    @Test
    void moveDetectsThatTheRouterServesAnotherTopology() throws IOException {
        awaitAnnouncements();
        Path otherTopologyFile = Files.writeString(
                fleet.topologyFile().resolveSibling("other.yaml"),
                Files.readString(fleet.topologyFile()).replace("d3", "d4"));
        String move = "move --remove a0 -t " + otherTopologyFile;
        assertThat(CommandRun.expecting(2, move).err()).contains("name the store that the routers follow");

        // A cache may be edited, so only the router's announcement contradicts this document.
        Files.writeString(otherTopologyFile, "cache: true\n" + Files.readString(otherTopologyFile));
        assertThat(CommandRun.expecting(1, move).text()).contains("another topology is served");
    }

    @Test
    void auditRemovesOnlyKeysOfOtherServers() throws IOException {
        awaitAnnouncements();
        assertThat(operator.run(0, "audit").text()).contains("0 stray keys among 1,000 keys");
        // Write every key directly to the first server, so that it has stray copies of the other servers' keys.
        callFirstServer(WRITE_ALL);
        operator.run(0, "audit --remove --yes");
        assertThat(operator.run(0, "audit").text()).contains("0 stray keys among 1,000 keys");
        assertAllKeysExist();
    }

    @Test
    void movesKeepAllKeys() throws IOException {
        for (String change : List.of(
                "--remove a0",
                "--add new --address new=" + address(1),
                "--replace c0=" + address(3),
                "--reverse",
                "--weight b0=0")) {
            operator.run(0, "move --yes " + change);
            assertAllKeysExist();
            assertThat(operator.run(0, "audit").text()).contains("0 stray keys among 1,000 keys");
        }
    }

    @Test
    void replicationAndASecondAddressForAServerAreRefused() throws IOException {
        for (String change :
                List.of("--replicas=2", "--replace=a0=" + address(0).replace("127.0.0.1", "localhost"))) {
            CommandRun move = CommandRun.of(
                    "move",
                    change,
                    "--yes",
                    "--force",
                    "-t",
                    fleet.topologyFile().toString());
            assertThat(move.code()).isNotZero();
            assertThat(move.text() + move.err()).containsPattern("the same (server|address)");
        }
        assertAllKeysExist();
    }

    /** Waits until each server lists the router's announcement for all four of its nodes. */
    private void awaitAnnouncements() {
        for (RedisServer server : servers) {
            await().until(() -> call(server, "CLIENT LIST")
                            .lines()
                            .filter(line -> line.contains(",serves:"))
                            .count()
                    == 4);
        }
    }

    private void assertAllKeysExist() throws IOException {
        assertThat(client.call("EXISTS " + String.join(" ", KEYS))).isEqualTo(":1000\r\n");
    }

    private String loadLibrary(String option) throws IOException {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "functions need Redis 7");
        String code = "#!lua name=lib\nredis.register_function('one', function() return 1 end)";
        if (option.isEmpty()) {
            client.send("FUNCTION", "LOAD", code);
        } else {
            client.send("FUNCTION", "LOAD", option, code);
        }
        return read();
    }

    private String read() throws IOException {
        return new String(client.read(), UTF_8);
    }

    private String callFirstServer(String command) throws IOException {
        return call(servers.get(0), command);
    }

    private static String call(RedisServer server, String command) throws IOException {
        try (TestClient direct = server.connect()) {
            return direct.call(command);
        }
    }

    private String address(int server) {
        return "redis://127.0.0.1:" + servers.get(server).port();
    }
}
