package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.EtcdEnsemble;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.Replication;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Runs the commands that {@code status} and {@code recover} print in a shell, against real servers. */
@Tag("long")
@ExtendWith({OwnTemporaryFolder.class, StateFolder.class})
class SuggestedCommandTest {

    private static final Path TLS_FILES = Path.of("../redis/server/src/test/resources/tls");
    private static final int KEYS = 100;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Test
    void replicatedFleetWithClientCertificatesIsRepairedByThePrintedCommands() throws Exception {
        Path certificate =
                Files.copy(TLS_FILES.resolve("server.crt"), fleet.folder().resolve("node's.crt"));
        Path key = Files.copy(TLS_FILES.resolve("server.key"), fleet.folder().resolve("node key"));
        List<Integer> ports = FreePorts.take(4);
        List<RedisServer> servers = new ArrayList<>();
        for (int port : ports.subList(0, 3)) {
            servers.add(startTlsServer(port));
        }
        Path topology = Files.writeString(fleet.folder().resolve("t.yaml"), """
                clockwise: 1
                nodes:
                  - { id: "-a $b", address: "rediss://127.0.0.1:%d" }
                  - { id: c, address: "rediss://127.0.0.1:%d" }
                """.formatted(ports.get(0), ports.get(1)));
        Files.writeString(fleet.folder().resolve("server.yaml"), """
                clockwise: 1
                threads: 1
                admin: { address: "127.0.0.1:0" }
                clusters:
                  - name: cache
                    listen: 127.0.0.1:%d
                    topology: t.yaml
                    nodes: { tls: { ca: "node's.crt", certificate: "node's.crt", key: node key } }
                """.formatted(ports.get(3)));
        up("-c", "server.yaml");
        TestClient client = fleet.add(new TestClient(ports.get(3)));
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.call("SET k" + i + " v")).isEqualTo("+OK\r\n");
        }

        String error = CommandRun.of(
                        "recover",
                        "--topology=" + topology,
                        "--nodes-ca=" + certificate,
                        "--nodes-certificate=" + certificate,
                        "--nodes-key=" + key)
                .err();
        runInShell(0, error.substring(error.indexOf("clockwise move"), error.indexOf("; nothing")) + " --yes");

        servers.get(0).close();
        runInShell(0, awaitCommand("move").replace("HOST:PORT", "127.0.0.1:" + ports.get(2)) + " --yes");

        // Suspend both servers before killing either, so that they fail together.
        for (int i : List.of(1, 2)) {
            fleet.add(servers.get(i).connect()).call("SAVE");
            servers.get(i).signal("STOP");
        }
        for (int i : List.of(1, 2)) {
            servers.get(i).signal("KILL");
            servers.get(i).close();
        }
        startTlsServer(ports.get(1));
        startTlsServer(ports.get(2));
        String recoverCommand = awaitCommand("recover");
        assertThat(CommandRun.of("status").text()).doesNotContain("lost their data", "lost its data", "Restart");
        runInShell(0, recoverCommand + " --yes");

        await().untilAsserted(() -> {
            CommandRun.expecting(0, "status");
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.call("GET k" + i)).isEqualTo("$1\r\nv\r\n");
            }
        });
    }

    @Test
    void passwordInTheUriIsNotPrintedButIsFoundOnTheMachineOfTheRouter() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0, "--requirepass", "s3cret");
        String seed = "127.0.0.1:" + cluster.primaries().get(0).port();
        up("--port=0", "--admin-port=0", "--threads=1", "-t", "cluster://:s3cret@" + seed + "?wait=1s");
        cluster.primaries().get(1).close();

        String checkCommand = awaitCommand("check");

        assertThat(checkCommand).isEqualTo("clockwise check -t 'cluster://USER:PASSWORD@" + seed + "?wait=1s'");
        assertThat(CommandRun.of("status", "--json").text()).doesNotContain("s3cret");
        runInShell(1, checkCommand);
    }

    @Test
    void abandonedMoveAndServersThatStoppedOneByOneAreRepairedWithoutLoss() throws Exception {
        operator.startNodes(3, 1);
        operator.run(0, "move --replicas 2 --yes");
        up("--port=0", "--admin-port=0", "--threads=1", "-t", "topology.yaml");

        Revision currentRevision = operator.revision();
        Replication replication = currentRevision.replication().orElseThrow();
        Revision copyingRevision = currentRevision
                .thenCopying(currentRevision.topology().minus("c"))
                .withReplication(
                        Optional.of(replication.movingTo(replication.members().subList(0, 2))));
        Files.writeString(fleet.topologyFile(), TopologyDocument.write(copyingRevision, DocumentFormat.YAML));
        runInShell(0, awaitCommand("move"));

        for (String id : List.of("a", "b", "c")) {
            fleet.snapshot(id, Files.createDirectory(fleet.folder().resolve(id)));
            fleet.kill(id);
            await().untilAsserted(() -> assertThat(CommandRun.of("status").text())
                    .containsPattern("\n" + id + " +down, " + (id.equals("c") ? "" : "out-of-sync")));
        }
        assertThat(CommandRun.of("status").text()).doesNotContain("next:", "Restart");
        for (String id : List.of("a", "b", "c")) {
            fleet.restart(id, "--dir", fleet.folder().resolve(id).toString());
        }
        runInShell(0, awaitCommand("recover") + " --yes");

        operator.assertCopies(2);
    }

    @Test
    void replacementIsWithdrawnWhileEtcdIsDown() throws Exception {
        EtcdEnsemble etcd = fleet.add(EtcdEnsemble.start(1));
        String store = "etcd://127.0.0.1:" + etcd.ports().get(0) + "/cache";
        operator.startNodes(3, 1);
        CommandRun.expecting(0, "topology apply -t " + store + " " + fleet.topologyFile());
        CommandRun.expecting(0, "move --replicas 2 --yes -t " + store);
        up("--port=0", "--admin-port=0", "--threads=1", "-t", store);
        fleet.kill("a");
        assertThat(awaitCommand("move")).isEqualTo("clockwise move -t " + store + " --replace a=redis://HOST:PORT");

        etcd.kill(0);

        await().untilAsserted(() -> assertThat(CommandRun.of("status").text())
                .contains("The store is unreachable.")
                .doesNotContain("next:"));
    }

    private RedisServer startTlsServer(int port) throws Exception {
        String certificate = TLS_FILES.resolve("server.crt").toAbsolutePath().toString();
        return fleet.startServer(
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                certificate,
                "--tls-key-file",
                TLS_FILES.resolve("server.key").toAbsolutePath().toString(),
                "--tls-ca-cert-file",
                certificate,
                "--dir",
                Files.createDirectories(fleet.folder().resolve("data-" + port)).toString());
    }

    private static List<String> clockwise() {
        return ClockwiseJvm.command("-Djava.io.tmpdir=" + System.getProperty(OwnTemporaryFolder.PROPERTY));
    }

    private void up(String... arguments) throws IOException {
        List<String> command = clockwise();
        command.add("up");
        command.addAll(List.of(arguments));
        Path log = fleet.folder().resolve("up.log");
        ProcessBuilder builder = new ProcessBuilder(command);
        builder.environment()
                .put("CLOCKWISE_STATE", fleet.folder().resolve("state").toString());
        Process process = builder.directory(fleet.folder().toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile())
                .start();
        fleet.add((AutoCloseable) () -> {
            process.destroy();
            process.waitFor();
        });
        await().untilAsserted(() -> assertThat(log).content().contains("admin on"));
        await().untilAsserted(() -> CommandRun.expecting(0, "status"));
    }

    private static String awaitCommand(String verb) {
        String prefix = "next: clockwise " + verb;
        return await().until(() -> CommandRun.of("status").text(), text -> text.contains(prefix))
                .lines()
                .filter(line -> line.startsWith(prefix))
                .findFirst()
                .orElseThrow()
                .substring("next: ".length());
    }

    private static void runInShell(int exitCode, String line) throws Exception {
        String function = "clockwise() { " + ClockwiseJvm.shellCommand(clockwise()) + " \"$@\"; }; ";
        Process shell = new ProcessBuilder("sh", "-c", function + line)
                .redirectErrorStream(true)
                .start();
        String output = new String(shell.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        assertThat(shell.waitFor()).as("%s%n%s", line, output).isEqualTo(exitCode);
    }
}
