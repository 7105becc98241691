package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Servers with TLS and default settings demand a client certificate. */
@Tag("long")
@ExtendWith(StateFolder.class)
class ClientCertificateTest {

    private static final Path TLS_FILES =
            Path.of("../redis/server/src/test/resources/tls").toAbsolutePath();
    private static final String CERTIFICATE = TLS_FILES.resolve("server.crt").toString();
    private static final String KEY = TLS_FILES.resolve("server.key").toString();

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static RedisServer startTlsServer(int tlsPort, String... extraOptions) throws Exception {
        Stream<String> options = Stream.of(
                "--tls-port",
                "" + tlsPort,
                "--tls-cert-file",
                CERTIFICATE,
                "--tls-key-file",
                KEY,
                "--tls-ca-cert-file",
                CERTIFICATE,
                "--maxmemory",
                "100mb");
        return RedisServer.start(Stream.concat(options, Stream.of(extraOptions)).toArray(String[]::new));
    }

    private ServedRouter startRouter(String topology, String fields) throws Exception {
        return ServedRouter.start(fleet, topology, ", nodes: { tls: { ca: " + CERTIFICATE + fields + " } }");
    }

    private static CommandRun run(String line) {
        return CommandRun.of(line.split(" ", -1));
    }

    private static RedisServer startClusterMember(int tlsPort, int busPort) throws Exception {
        return startTlsServer(
                tlsPort, "--cluster-enabled", "yes", "--tls-cluster", "yes", "--cluster-port", "" + busPort);
    }

    @Test
    void aRedisClusterIsServedAndMoved() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "it needs cluster-port");
        List<Integer> ports = FreePorts.take(4);
        String clusterUri = "cluster://127.0.0.1:" + ports.get(0) + "?tls=true";
        try (RedisServer sourceServer = startClusterMember(ports.get(0), ports.get(1));
                RedisServer targetServer = startClusterMember(ports.get(2), ports.get(3));
                TestClient directClient = sourceServer.connect();
                TestClient joiner = targetServer.connect()) {
            directClient.call("CLUSTER ADDSLOTSRANGE 0 16383");
            await().until(() -> directClient.call("CLUSTER INFO").contains("cluster_state:ok"));
            try (ServedRouter router = startRouter(clusterUri, ", certificate: " + CERTIFICATE + ", key: " + KEY);
                    TestClient client = router.openClient()) {
                // The first key is in slot 0, and the second in slot 16383.
                assertThat(client.call("MSET {06S} a {6ZJ} b")).isEqualTo("+OK\r\n");
                CommandRun move =
                        run("move --yes -t " + clusterUri + " --add 127.0.0.1:" + ports.get(2) + "=0.001 --nodes-ca "
                                + CERTIFICATE + " --nodes-certificate " + CERTIFICATE + " --nodes-key " + KEY);
                assertThat(move.code()).as(move.text() + move.err()).isZero();
                assertThat(move.text())
                        .contains(
                                "To undo: clockwise move -t '" + clusterUri + "'",
                                " --nodes-key " + KEY + " --reverse\n");
                assertThat(joiner.call("DBSIZE")).isEqualTo(":1\r\n");
                assertThat(client.call("EXISTS {06S} {6ZJ}")).isEqualTo(":2\r\n");
            }
        }
    }

    @Test
    void routerMoveAndAuditPresentClientCertificate() throws Exception {
        List<Integer> ports = FreePorts.take(2);
        Path file = Files.writeString(
                fleet.folder().resolve("t.yaml"),
                "clockwise: 1\nnodes: [{ id: a, address: 'rediss://127.0.0.1:" + ports.get(0) + "' }]\n");
        try (RedisServer sourceServer = startTlsServer(ports.get(0));
                RedisServer targetServer = startTlsServer(ports.get(1))) {
            try (ServedRouter router = startRouter("t.yaml", "")) {
                // If the server's reset overtakes its alert, the refusal looks like an outage.
                await().ignoreExceptions()
                        .untilAsserted(() -> assertThat(router.openClient().call("GET k"))
                                .startsWith("-NODEDOWN")
                                .contains("nodes.tls.certificate"));
            }
            String tlsOptions = " -t " + file + " --nodes-ca " + CERTIFICATE + " --nodes-certificate " + CERTIFICATE;
            assertThat(run("audit" + tlsOptions).err())
                    .contains("must be used together, but only --nodes-certificate was given");
            assertThat(run("audit" + tlsOptions + " --nodes-key " + TLS_FILES.resolve("other.key"))
                            .err())
                    .contains("the private key does not match the certificate");
            tlsOptions += " --nodes-key " + KEY;
            try (ServedRouter router = startRouter("t.yaml", ", certificate: " + CERTIFICATE + ", key: " + KEY);
                    TestClient client = router.openClient()) {
                assertThat(client.call("SET k v")).isEqualTo("+OK\r\n");
                CommandRun move = run("move --yes --replace a=rediss://127.0.0.1:" + ports.get(1) + tlsOptions);
                assertThat(move.code()).as(move.text() + move.err()).isZero();
                assertThat(move.text().lines()).contains("To undo: clockwise move" + tlsOptions + " --reverse");
                assertThat(client.call("GET k")).isEqualTo("$1\r\nv\r\n");
                assertThat(run("audit" + tlsOptions).code()).isZero();
            }
            try (TestClient sourceClient = sourceServer.connect();
                    TestClient targetClient = targetServer.connect()) {
                assertThat(List.of(sourceClient.call("EXISTS k"), targetClient.call("EXISTS k")))
                        .containsExactly(":0\r\n", ":1\r\n");
            }
        }
    }

    @Test
    void aFleetMovesIntoAClusterWithTheTlsSettingsOfItsUri() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "it needs cluster-port");
        List<Integer> ports = FreePorts.take(2);
        Path identity = Files.writeString(
                fleet.folder().resolve("identity.pem"),
                Files.readString(Path.of(CERTIFICATE)) + Files.readString(Path.of(KEY)));
        RedisServer source = fleet.startServer();
        RedisServer primary = fleet.add(startClusterMember(ports.get(0), ports.get(1)));
        TestClient directClient = fleet.add(primary.connect());
        Path file = Files.writeString(
                fleet.folder().resolve("t.yaml"), "clockwise: 1\nnodes: [{ id: '127.0.0.1:" + source.port() + "' }]\n");
        directClient.call("CLUSTER ADDSLOTSRANGE 0 16383");
        try (ServedRouter router = startRouter("t.yaml", "");
                TestClient client = router.openClient()) {
            await().until(() -> directClient.call("CLUSTER INFO").contains("cluster_state:ok"));
            client.call("SET k 1");
            CommandRun.expecting(
                    0,
                    "move --yes --patience 10 " + file + " cluster://127.0.0.1:" + ports.get(0) + "?ca=" + CERTIFICATE
                            + "&identity=" + identity);
            assertThat(client.call("INCR k")).isEqualTo(":2\r\n");
            assertThat(directClient.call("GET k")).isEqualTo("$1\r\n2\r\n");
        }
    }
}
