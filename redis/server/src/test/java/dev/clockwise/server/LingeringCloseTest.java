package dev.clockwise.server;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that a client which is still sending receives the reply to every executed command when the router disconnects it. */
@Tag("long")
class LingeringCloseTest {
    private static final Path TLS_DIRECTORY =
            Path.of("src", "test", "resources", "tls").toAbsolutePath();
    private static final String PLAINTEXT = "plaintext";
    private static final String POP = "LPOP jobs\r\n";
    private static final int IN_FLIGHT = 100;
    private static final int JOB_BYTES = 5000;
    private static final int REPLY_BYTES = ("$" + JOB_BYTES + "\r\n\r\n").length() + JOB_BYTES;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @AutoClose
    private RedisServer redis;

    @BeforeEach
    void startRedis() throws Exception {
        redis = fleet.startServer();
    }

    @ParameterizedTest
    @CsvSource({"plaintext, ''", "TLSv1.2, ''", "TLSv1.3, ''", "plaintext, QUIT", "TLSv1.3, QUIT", "plaintext, *x"})
    void workerReceivesEveryPoppedJob(String protocol, String lastRequest) throws Exception {
        assertReceivesEveryJob(protocol, lastRequest, Duration.ZERO);
    }

    @Test
    void slowWorkerHasUntilTheDrainDeadline() throws Exception {
        // Outside a drain, the router waits at most ten seconds for a client to read its replies.
        assertReceivesEveryJob(PLAINTEXT, "", Duration.ofSeconds(11));
    }

    private void assertReceivesEveryJob(String protocol, String lastRequest, Duration firstJobDuration)
            throws Exception {
        try (ServedRouter router = startRouter(protocol);
                TestClient direct = redis.connect()) {
            direct.call("RPUSH jobs" + (" " + "j".repeat(JOB_BYTES)).repeat(IN_FLIGHT));
            CompletableFuture<Void> drainCompletion;
            try (Socket worker = connect(router, protocol)) {
                worker.getOutputStream().write((POP.repeat(IN_FLIGHT) + lastRequest + "\r\n").getBytes(US_ASCII));
                await().until(() -> direct.call("LLEN jobs").equals(":0\r\n"));
                // This job must stay in the list, because the router must not run commands sent during the close.
                direct.call("RPUSH jobs late");
                drainCompletion = drain(router);
                await().until(() -> router.listener().clients().all().stream()
                        .allMatch(client -> client.session().isDraining()));
                Thread.sleep(firstJobDuration.toMillis());

                for (int job = 0; job < IN_FLIGHT; job++) {
                    worker.getOutputStream().write(POP.getBytes(US_ASCII));
                    assertThat(worker.getInputStream().readNBytes(REPLY_BYTES)).hasSize(REPLY_BYTES);
                }
                assertThat(worker.getInputStream().readAllBytes())
                        .asString(US_ASCII)
                        .matches("|\\+OK\r\n|-ERR Protocol error.*\r\n");
            }
            drainCompletion.get(1, TimeUnit.MINUTES);
            assertThat(direct.call("LLEN jobs")).isEqualTo(":1\r\n");
        }
    }

    @Test
    void drainEndsAlthoughAnIdleClientStaysConnected() throws Exception {
        ServedRouter router = startRouter("TLSv1.3");
        TestClient idleClient = fleet.add(new TestClient(connect(router, "TLSv1.3")));
        idleClient.send("CLIENT SETNAME pool\r\nSELECT 0\r\n".getBytes(US_ASCII));
        idleClient.read();
        idleClient.read();
        assertThat(idleClient.call("SET k v")).isEqualTo("+OK\r\n");
        assertThat(idleClient.call("PING")).isEqualTo("+PONG\r\n");

        drain(router).get(1, TimeUnit.MINUTES);

        assertThat(idleClient.isClosed()).isTrue();
    }

    private static CompletableFuture<Void> drain(ServedRouter router) {
        return CompletableFuture.runAsync(() -> router.server().drain(Duration.ofHours(1)));
    }

    private ServedRouter startRouter(String protocol) throws IOException {
        String tls = protocol.equals(PLAINTEXT)
                ? ""
                : ", tls: { certificate: %s, key: %s }"
                        .formatted(TLS_DIRECTORY.resolve("server.crt"), TLS_DIRECTORY.resolve("server.key"));
        return ServedRouter.startDocument(fleet, """
                clockwise: 1
                admin: off
                clusters: [{ name: site, listen: "127.0.0.1:0", topology: topology.yaml%s }]
                """.formatted(tls), TestFleet.nodes(List.of(redis.port())));
    }

    private static Socket connect(ServedRouter router, String protocol) throws IOException {
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port());
        socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
        socket.setTcpNoDelay(true);
        if (protocol.equals(PLAINTEXT)) {
            return socket;
        }
        JdkSslContext tls = (JdkSslContext) SslContextBuilder.forClient()
                .sslProvider(SslProvider.JDK)
                .trustManager(TLS_DIRECTORY.resolve("server.crt").toFile())
                .build();
        SSLSocket tlsSocket =
                (SSLSocket) tls.context().getSocketFactory().createSocket(socket, "localhost", router.port(), true);
        tlsSocket.setEnabledProtocols(new String[] {protocol});
        return tlsSocket;
    }
}
