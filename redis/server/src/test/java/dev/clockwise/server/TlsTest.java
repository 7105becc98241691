package dev.clockwise.server;

import static dev.clockwise.server.TestTls.TLS_DIRECTORY;
import static dev.clockwise.server.TestTls.TLS_FIELDS;
import static dev.clockwise.server.TestTls.connect;
import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.internal.command.Compatibility;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.front.ClientLimits;
import dev.clockwise.server.front.ClientOptions;
import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.interfaces.EdECPublicKey;
import java.util.List;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.SSLSocket;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests a TLS listener, including certificate reloading and clients that do not use TLS. */
class TlsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void supportsTls12And13() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, TLS_FIELDS);
        for (String protocol : new String[] {"TLSv1.2", "TLSv1.3"}) {
            try (TestClient client = new TestClient(connect(router.port(), "server.crt", protocol))) {
                assertThat(client.call("SET k v")).isEqualTo("+OK\r\n");
                byte[] largeValue = new byte[3 << 20];
                assertThat(client.call(bytes("SET"), bytes("large"), largeValue))
                        .isEqualTo(bytes("+OK\r\n"));
                // The framing adds 12 bytes: "$3145728" and two CRLFs.
                assertThat(client.call("GET large")).hasSize(largeValue.length + 12);
                assertThat(client.call("QUIT")).isEqualTo("+OK\r\n");
                assertThat(client.isClosed()).isTrue();
            }
        }
    }

    @Test
    @Tag("long")
    void allCommandsRunIfClientClosesWithoutReading() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, TLS_FIELDS);
        try (SSLSocket socket = connect(router.port(), "server.crt")) {
            // The reply proves that the router has finished the handshake. An earlier reset would abort it, as in
            // Redis.
            assertThat(new TestClient(socket).call("PING")).isEqualTo("+PONG\r\n");
            socket.setSoLinger(true, 0);
            socket.getOutputStream().write(bytes("INCR n\r\n".repeat(1000)));
        }
        try (TestClient client = new TestClient(connect(router.port(), "server.crt"))) {
            eventually(() -> assertThat(client.call("GET n")).contains("1000"));
        }
        eventually(() -> assertThat(router.listener().clients().all()).isEmpty());
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.US_ASCII);
    }

    @Test
    @Tag("long")
    void loginWorksOverTls() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(
                fleet, TLS_FIELDS + ", users: [ { name: ada, password: \"" + ServedRouter.PASSWORD_HASH + "\" } ]");
        TestClient client = fleet.add(new TestClient(connect(router.port(), "server.crt")));
        assertThat(client.call("GET k")).startsWith("-NOAUTH");
        assertThat(client.call("AUTH ada right")).isEqualTo("+OK\r\n");
        assertThat(client.call("GET k")).isEqualTo("$-1\r\n");
    }

    @Test
    @Tag("long")
    void plaintextClientIsDisconnected() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, TLS_FIELDS);
        Socket plaintextSocket = fleet.add(new Socket(InetAddress.getLoopbackAddress(), router.port()));
        plaintextSocket.getOutputStream().write(TestClient.request(bytes("PING")));
        while (plaintextSocket.getInputStream().read() >= 0) {
            // An alert may come first.
        }
        await().until(() -> router.count(RejectionReason.HANDSHAKE) == 1);
        try (TestClient client = new TestClient(connect(router.port(), "server.crt"))) {
            assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
        }
    }

    @Test
    @Tag("long")
    void clientWithoutHandshakeIsDisconnected() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, TLS_FIELDS + ", limits: { handshake: 1s }");
        Socket silentSocket = fleet.add(new Socket(InetAddress.getLoopbackAddress(), router.port()));
        while (silentSocket.getInputStream().read() >= 0) {
            // An alert may come first.
        }
        await().until(() -> router.count(RejectionReason.HANDSHAKE) == 1);
    }

    @Test
    @Tag("long")
    void oversizedCertificateFileIsRejectedWithTheLimit() throws IOException {
        Files.write(fleet.folder().resolve("huge.crt"), new byte[2 << 20]);
        assertThatThrownBy(() -> ServedRouter.startOnNewNodes(fleet, ", tls: { certificate: huge.crt, key: huge.crt }"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("huge.crt must be at most");
    }

    @Test
    @Tag("long")
    void mismatchedCertificateAndKeyFailStartup() {
        assertThatThrownBy(() -> ServedRouter.startOnNewNodes(
                        fleet,
                        ", tls: { certificate: " + TLS_DIRECTORY.resolve("server.crt") + ", key: "
                                + TLS_DIRECTORY.resolve("other.key") + " }"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the private key does not match the certificate");
        assertThatThrownBy(() -> ServedRouter.startOnNewNodes(fleet, ", tls: { certificate: none.crt, key: none.key }"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("none.crt cannot be read");
        assertThatThrownBy(() -> ServedRouter.startOnNewNodes(
                        fleet,
                        ", tls: { certificate: " + TLS_DIRECTORY.resolve("server.crt") + ", key: "
                                + TLS_DIRECTORY.resolve("server.crt") + " }"))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("no unencrypted PKCS #8 key");
    }

    @Test
    @Tag("long")
    void supportsEd25519Certificates() throws Exception {
        ServedRouter router =
                ServedRouter.startOnNewNodes(fleet, TLS_FIELDS.replaceAll("server[.](crt|key)", "ed25519.$1"));
        try (SSLSocket socket = connect(router.port(), "ed25519.crt")) {
            assertThat(socket.getSession().getPeerCertificates()[0].getPublicKey())
                    .isInstanceOf(EdECPublicKey.class);
        }
    }

    @Test
    @Tag("long")
    void handshakeFailsIfTheClientTrustsAnotherCertificate() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, TLS_FIELDS);
        assertThatThrownBy(() -> connect(router.port(), "other.crt")).isInstanceOf(SSLHandshakeException.class);
        await().until(() -> router.count(RejectionReason.HANDSHAKE) == 1);
    }

    @Test
    @Tag("long")
    void certificateIsReloadedOnceItMatchesTheKey() throws Exception {
        Path certificate = fleet.folder().resolve("tls.crt");
        Path key = fleet.folder().resolve("tls.key");
        Files.copy(TLS_DIRECTORY.resolve("server.crt"), certificate);
        Files.copy(TLS_DIRECTORY.resolve("server.key"), key);
        TlsFiles tls = TlsFiles.open(certificate, key);
        Path topology = fleet.folder().resolve("topology.yaml");
        Files.writeString(topology, "clockwise: 1\nnodes: []\n");
        try (TopologySource source = TopologySource.open(topology);
                RedisListener listener = RedisListener.start(
                        source,
                        new RedisListenerOptions(
                                "tls",
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                1,
                                TestFleet.routerOptions("test"),
                                FailurePolicy.STAND_IN_LIFE,
                                new ClientOptions(
                                        ClientLimits.DEFAULT,
                                        List.of(),
                                        List.of(),
                                        tls,
                                        Compatibility.DEFAULT,
                                        List.of()),
                                HotKeyOptions.DEFAULT))) {
            int port = listener.address().getPort();
            Files.copy(TLS_DIRECTORY.resolve("other.crt"), certificate, StandardCopyOption.REPLACE_EXISTING);
            // Changed files are reloaded once two consecutive polls see the same contents.
            tls.files().poll();
            tls.files().poll();
            connect(port, "server.crt").close();
            Files.copy(TLS_DIRECTORY.resolve("other.key"), key, StandardCopyOption.REPLACE_EXISTING);
            tls.files().poll();
            tls.files().poll();
            connect(port, "other.crt").close();
            assertThatThrownBy(() -> connect(port, "server.crt")).isInstanceOf(SSLHandshakeException.class);
        }
    }
}
