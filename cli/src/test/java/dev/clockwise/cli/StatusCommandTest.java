package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.within;
import static org.awaitility.Awaitility.await;

import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** {@code clockwise status}, and how verbs find a local {@code up}, against real processes. */
@ExtendWith(OwnTemporaryFolder.class)
class StatusCommandTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Starts a verb in the test's folder, which is not the working directory of {@link CommandRun}. */
    private Process start(String line) throws IOException {
        List<String> command =
                ClockwiseJvm.command("-Djava.io.tmpdir=" + System.getProperty(OwnTemporaryFolder.PROPERTY));
        command.addAll(List.of(line.split(" ", -1)));
        Process process = new ProcessBuilder(command)
                .directory(fleet.folder().toFile())
                .redirectErrorStream(true)
                .start();
        fleet.add((AutoCloseable) () -> {
            process.toHandle().destroy();
            process.waitFor();
        });
        return process;
    }

    private static String awaitLine(Process process, String part) {
        return process.inputReader(StandardCharsets.UTF_8)
                .lines()
                .filter(line -> line.contains(part))
                .findFirst()
                .orElseThrow();
    }

    private Process up(String topology) throws IOException {
        Process up = start("up --port=0 --admin-port=0 --threads=1 -t " + topology);
        awaitLine(up, "clockwise status");
        return up;
    }

    private Path writeTopology(RedisServer a, RedisServer b) throws IOException {
        return Files.writeString(fleet.folder().resolve("shop.yaml"), """
                clockwise: 1
                nodes:
                  - { id: a, zone: east, address: "127.0.0.1:%d" }
                  - { id: b, zone: west, address: "127.0.0.1:%d" }
                """.formatted(a.port(), b.port()));
    }

    @Test
    @Tag("long")
    void statusShowsNodesAMoveAndTheRemedyForACrash() throws Exception {
        RedisServer a = fleet.startServer("--maxmemory", "64mb");
        RedisServer b = fleet.startServer();
        fleet.add(a.connect()).call("MSET x 1 y 2 z 3");
        Path file = writeTopology(a, b);
        Process up = up("shop.yaml");
        await().untilAsserted(() -> assertThat(CommandRun.expecting(0, "status").text())
                .startsWith("HEALTHY: All is well.")
                .contains("100.0 % readable, 100.0 % writable", "routers: clockwise-" + up.pid())
                .containsPattern("\na +up +east +[0-9.]+ % +3 +[0-9.]+ .iB of 64"));

        TestClient direct = fleet.add(a.connect());
        await().until(() -> direct.call("EXISTS " + ReservedKeys.REPLICATION).equals(":1\r\n"));
        direct.call("CONFIG RESETSTAT");
        await("the router reads its mark")
                .until(() -> direct.call("INFO commandstats").contains("cmdstat_hgetall"));
        direct.call("FLUSHALL");
        await().untilAsserted(() -> assertThat(CommandRun.expecting(1, "status").text())
                .startsWith("DEGRADED: a has lost its data.")
                .contains("100.0 % readable, 100.0 % writable", "docs/runbooks/server-returns-empty.md"));
        awaitLine(up, "has lost its data: the server was flushed directly");

        b.close();
        await().untilAsserted(() -> assertThat(CommandRun.expecting(1, "status").text())
                .startsWith("DEGRADED: b is down.")
                .containsPattern("\nb +down +west")
                .contains("Start the server if it has stopped")
                .doesNotContain("next:", "Restart"));
        JsonNode report = CommandRun.expecting(1, "status --json").json();
        JsonNode cluster = report.at("/routers/0/status/clusters/0");
        assertThat(report.get("healthy").asBoolean()).isFalse();
        assertThat(cluster.at("/health/readableShare").asDouble())
                .isCloseTo(cluster.at("/nodes/0/share").asDouble(), within(1e-8));

        Process watch = start("status --watch");
        awaitLine(watch, "DEGRADED");
        Revision currentRevision = TopologyDocument.readRevision(file);
        Files.writeString(
                file,
                TopologyDocument.write(
                        currentRevision.thenCopying(currentRevision.topology().minus("b")), DocumentFormat.YAML));
        awaitLine(watch, "move: stalled, step copy");
        up.toHandle().destroy();
        awaitLine(watch, "could not query");
        awaitLine(watch, "could not query");
    }

    @Test
    void rejectionAtOneOfTwoRoutersIsAWarning() throws Exception {
        ServedRouter quiet = ServedRouter.startOnNewNodes(fleet, "");
        ServedRouter rejecting = ServedRouter.start(fleet, fleet.topologyFile(), "");
        String status = "status --admin " + quiet.admin().url() + ","
                + rejecting.admin().url();
        TestClient client = rejecting.openClient();
        client.call("CLUSTER SLOTS");
        await().untilAsserted(
                        () -> assertThat(CommandRun.expecting(0, status).text()).doesNotContain("rejected"));

        client.call("RENAME secret1 secret2");
        assertThat(CommandRun.expecting(1, status).text())
                .startsWith("WARNING: The router has rejected commands.")
                .contains("rejected: rename (cross-node), 1 in total", "CROSSNODE keys", "  remedy: ", "\nHEALTHY")
                .doesNotContain("secret");
        JsonNode report = CommandRun.expecting(1, status + " --json").json();
        assertThat(report.get("healthy").asBoolean()).isFalse();
        assertThat(report.at("/advice/0/text").asString()).contains("'rename' (cross-node)");
        assertThat(report.at("/routers/1/status/clusters/0/rejections").findValuesAsString("reason"))
                .containsExactly("cross-node", "probe");
    }

    @Test
    void worstClusterIsPrintedFirst() throws Exception {
        String admin = fleet.add(new ServedPage(fleet.folder())).url();
        await().untilAsserted(() -> assertThat(
                        CommandRun.expecting(1, "status --admin " + admin).text())
                .startsWith("UNAVAILABLE: lost is down.")
                .contains("\nHEALTHY"));
        CommandRun.expecting(0, "status --cluster cache --admin " + admin);
    }

    @Test
    @Tag("long")
    void verbsUseTheOnlyLocalTopologyAndRefuseToGuess() throws Exception {
        writeTopology(fleet.startServer(), fleet.startServer());
        Process standaloneRouter = up("shop.yaml");
        for (String verb : List.of(
                "owner k",
                "explain k",
                "balance",
                "check",
                "compare",
                "plan --weight a=2",
                "move --weight a=2",
                "audit",
                "topology show",
                "topology routers")) {
            CommandRun run = CommandRun.of(verb.split(" ", -1));
            assertThat(run.code()).as("%s: %s", verb, run.err()).isLessThan(2);
            assertThat(run.err()).containsOnlyOnce("shop.yaml, which clockwise up serves");
        }
        assertThat(CommandRun.of("move", "--weight", "a=2").text()).doesNotContain("bypass the routers");
        assertThat(CommandRun.expecting(0, "hot").text()).contains("no hot keys on 1 router");
        assertThat(CommandRun.expecting(2, "rebalance --seconds 1").err()).contains("the routers sent only 0 commands");
        assertThat(CommandRun.of("recover").err()).contains("shop.yaml", "replicated");

        LocalCluster cluster = fleet.startCluster(1, 0, "--requirepass", "s3cret");
        Files.writeString(fleet.folder().resolve("password"), "s3cret");
        up(cluster.name() + "?password-file=password");
        assertThat(CommandRun.expecting(2, "check").err()).contains("several topologies", "shop.yaml", cluster.name());
        assertThat(CommandRun.expecting(2, "hot").err()).contains("select one with --admin");
        assertThat(CommandRun.expecting(0, "status").text())
                .contains("(standalone", "(cluster")
                .doesNotContain("s3cret");

        standaloneRouter.destroyForcibly();
        await().untilAsserted(
                        () -> assertThat(CommandRun.expecting(0, "owner k").text())
                                .contains(":" + cluster.primaries().get(0).port()));
        TestClient node = fleet.add(new TestClient(cluster.primaries().get(0).port()));
        node.call("AUTH s3cret");
        node.call("CLUSTER DELSLOTS "
                + node.call("CLUSTER KEYSLOT k").substring(1).strip());
        assertThat(CommandRun.of("owner", "k").text()).contains("unassigned");
        assertThat(CommandRun.expecting(1, "check").text()).contains("uncovered-slots");
    }

    @ParameterizedTest
    @Tag("long")
    @CsvSource(
            delimiter = '|',
            value = {
                "split | type: slots | true",
                "split | type: slots, tag: '{}' | false",
                "one-node | type: slots | false"
            })
    void statusAndCheckWarnOfSplitTransactionsWithoutAHashTag(String mode, String placement, boolean warns)
            throws Exception {
        Path file = writeTopology(fleet.startServer(), fleet.startServer());
        Files.writeString(file, Files.readString(file) + "placement: { " + placement + " }\n");
        ServedRouter router = ServedRouter.start(fleet, file, ", transactions: " + mode);
        fleet.add(Objects.requireNonNull(RouterRegistration.register(router.admin(), List.of(file.toString()))));
        assertThat(CommandRun.expecting(0, "status").text().contains("half applied"))
                .isEqualTo(warns);
        assertThat(CommandRun.expecting(1, "check -t " + file).text().contains("split-without-tag"))
                .isEqualTo(warns);
    }
}
