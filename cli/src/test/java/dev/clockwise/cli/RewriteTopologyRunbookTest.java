package dev.clockwise.cli;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.internal.text.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Restores a store from a rewritten topology, because no router has a copy. */
@Tag("long")
class RewriteTopologyRunbookTest {
    private static final String RING = "placement: { type: ring }\n";
    private static final String PREFIXED = "{ type: ring, shardPrefixes: [k1], unshardedNode: a }";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);
    private final Path store = fleet.folder().resolve("restored.yaml");
    private final Path copy = fleet.folder().resolve("rewritten.yaml");
    private final RunbookRun runbook = new RunbookRun(Runbook.RESTORE_STORE, fleet.folder())
            .set("STORE", store)
            .set("COPY", copy);

    RewriteTopologyRunbookTest() throws IOException {}

    @Test
    void statusReportsOmittedDatabasesAndItsCommandServesThem() throws Exception {
        operator.startNodes(2, 1);
        operator.run(0, "move --yes --databases 16");
        fillDatabase(2);

        rewrite(readServers(), RING);
        assertThat(runbook.runNext()).contains("Not scanned: 200 keys");
        runbook.runNext();
        runbook.skipNext("--replicas");
        ServedRouter router = startRouter();

        String status = "status --admin " + router.admin().url();
        eventually(() -> assertThat(CommandRun.expecting(1, status).text())
                .contains("WARNING", "200 keys are in databases that are not served")
                .doesNotContain("HEALTHY", "All keys are served"));
        String command = CommandRun.expecting(1, status + " --json")
                .json()
                .at("/advice/0/command")
                .asString();
        CommandRun.expecting(0, command.replaceFirst("^clockwise ", "") + " --yes");
        finishAndCheckEveryKey(router, 2);
    }

    @Test
    @Tag("exhaustive")
    void databasesAndShardPrefixesAreRestored() throws Exception {
        operator.startNodes(2, 1);
        fleet.runningNodes().forEach(id -> fleet.callNode(id, "FLUSHALL"));
        operator.run(0, "move --yes --databases 16 --shard k1 --unsharded-node a");
        fillDatabase(5);

        String servers = readServers();
        String databases = "databases: " + (highest("db(\\d+):", servers) + 1) + "\n";
        rewrite(servers, databases + RING);
        assertThatThrownBy(runbook::runNext).hasMessageContaining("stray");
        rewrite(servers, databases + "placement: " + PREFIXED + "\n");
        assertThat(runbook.runNext()).doesNotContain("Not scanned");
        runbook.runNext();
        runbook.skipNext("--replicas");
        finishAndCheckEveryKey(startRouter(), 5);
    }

    @Test
    @Tag("exhaustive")
    void replicationIsRestored() throws Exception {
        operator.startNodes(3, 1);
        try (ServedRouter router = operator.startRouter()) {
            operator.run(0, "move --yes --patience 10 --replicas 2");
            router.awaitVersion(operator.revision().version());
        }

        rewrite(readServers(), RING + "replicas: 2\n");
        assertThatThrownBy(runbook::runNext)
                .hasMessageContaining("200 stray keys")
                .hasMessageFindingMatch("(?m)(^[abc] +\\d+ +all +\\d+ +0 .*\\n){3}");
        runbook.skipNext("audit");
        runbook.runNext();
        runbook.set("REPLICAS", 2).runNext();
        ServedRouter router = startRouter();
        finishAndCheckEveryKey(router, 0);
        assertThat(router.revision().storedReplicas()).isEqualTo(2);
    }

    private void fillDatabase(int database) throws IOException {
        try (ServedRouter router = operator.startRouter()) {
            TestClient client = router.openClient();
            client.call("SELECT " + database);
            for (String key : FleetOperator.keys().toList()) {
                client.call("SET " + key + " v");
            }
        }
    }

    private String readServers() throws Exception {
        runbook.skipNext("topology apply");
        runbook.skipNext("status");
        String servers = fleet.runningNodes().stream().map(this::address).collect(Collectors.joining(" "));
        return runbook.set("SERVERS", servers).runNext();
    }

    /** Writes the document, with the highest version that starts a line of {@code fences}. */
    private void rewrite(String fences, String fields) throws IOException {
        String nodes = fleet.runningNodes().stream()
                .map(id -> "  - { id: " + id + ", address: '" + address(id) + "' }\n")
                .collect(Collectors.joining());
        Files.writeString(
                copy, "clockwise: 1\nversion: " + highest("(?m)^(\\d+)", fences) + "\n" + fields + "nodes:\n" + nodes);
    }

    private static int highest(String pattern, String text) {
        return Pattern.compile(pattern)
                .matcher(text)
                .results()
                .mapToInt(match -> Integer.parseInt(match.group(1)))
                .max()
                .orElse(1);
    }

    private String address(String id) {
        return "redis://127.0.0.1:" + fleet.server(id).port();
    }

    private ServedRouter startRouter() throws IOException {
        ServedRouter router = ServedRouter.start(fleet, store, "");
        runbook.setAdmins(router.admin().url());
        return router;
    }

    private void finishAndCheckEveryKey(ServedRouter router, int database) throws IOException {
        runbook.awaitNext();
        runbook.assertFinished();
        TestClient client = router.openClient();
        assertThat(client.call("SELECT " + database)).isEqualTo("+OK\r\n");
        for (String key : FleetOperator.keys().toList()) {
            assertThat(client.call("GET " + key)).as(key).isEqualTo(bulk("v"));
        }
    }
}
