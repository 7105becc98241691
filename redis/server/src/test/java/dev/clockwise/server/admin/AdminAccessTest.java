package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.AdminSettings;
import dev.clockwise.server.document.PemFiles;
import dev.clockwise.server.front.TlsFiles;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.net.SocketException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.security.Key;
import java.security.KeyStore;
import java.security.cert.Certificate;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLHandshakeException;
import javax.net.ssl.TrustManagerFactory;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the admin server's access control: tokens, TLS, Host header validation and incomplete requests. */
@Tag("long")
class AdminAccessTest {

    private static final String TOKEN = "0123456789abcdef-token";
    private static final Path TLS_DIRECTORY =
            Path.of("src", "test", "resources", "tls").toAbsolutePath();
    private static final InetSocketAddress LOCAL_ADDRESS = new InetSocketAddress(InetAddress.getLoopbackAddress(), 0);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private RedisServer node;
    private ServedRouter router;

    @BeforeEach
    void start() throws Exception {
        node = fleet.startServer();
        router = ServedRouter.start(
                fleet.newRouter(List.of(Node.of("a").withAddress("redis://127.0.0.1:" + node.port()))));
    }

    private AdminServer startAdmin(AdminOptions options) throws IOException {
        return AdminServer.start(options, AdminContext.of(List.of(router.listener()), "1"), false);
    }

    private static int status(HttpClient client, AdminServer admin, String... headers) throws Exception {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(admin.url() + "/topology"));
        if (headers.length > 0) {
            request.headers(headers);
        }
        HttpResponse<String> response = client.send(request.build(), HttpResponse.BodyHandlers.ofString());
        assertThat(response.body()).doesNotContain(TOKEN);
        assertThat(response.body().contains("fingerprint") || response.body().contains("Fingerprint"))
                .isEqualTo(response.statusCode() == 200);
        return response.statusCode();
    }

    @Test
    void requestWithoutValidTokenRevealsNothing() throws Exception {
        HttpClient client = HttpClient.newHttpClient();
        try (AdminServer admin = startAdmin(new AdminOptions(LOCAL_ADDRESS, TOKEN, null))) {
            assertThat(status(client, admin)).isEqualTo(401);
            assertThat(status(client, admin, "Authorization", TOKEN)).isEqualTo(401);
            assertThat(status(client, admin, "Authorization", "Bearer ")).isEqualTo(401);
            assertThat(status(client, admin, "Authorization", "Bearer " + TOKEN + "x"))
                    .isEqualTo(401);
            assertThat(status(client, admin, "Authorization", "Basic " + TOKEN)).isEqualTo(401);
            assertThat(status(client, admin, "Authorization", "Bearer " + TOKEN))
                    .isEqualTo(200);
            assertThat(status(client, admin, "Authorization", "bearer " + TOKEN))
                    .isEqualTo(200);
        }
    }

    @Test
    void servesHttpsWithConfiguredCertificate() throws Exception {
        KeyStore store = generateCertificate();
        TrustManagerFactory trustManagerFactory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagerFactory.init(store);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustManagerFactory.getTrustManagers(), null);
        HttpClient client = HttpClient.newBuilder().sslContext(context).build();
        TlsFiles tls = TlsFiles.open(
                fleet.folder().resolve("admin.crt"), fleet.folder().resolve("admin.key"));
        InetSocketAddress wildcardAddress = new InetSocketAddress("0.0.0.0", 0);
        try (AdminServer admin = startAdmin(new AdminOptions(wildcardAddress, TOKEN, tls))) {
            String url = "https://localhost:" + admin.address().getPort() + "/topology";
            HttpRequest request = HttpRequest.newBuilder(URI.create(url))
                    .header("Authorization", "Bearer " + TOKEN)
                    .build();
            HttpResponse<String> response = client.send(request, HttpResponse.BodyHandlers.ofString());
            assertThat(response.statusCode()).isEqualTo(200);
            assertThat(response.sslSession().orElseThrow().getProtocol()).isEqualTo("TLSv1.3");
            assertThatThrownBy(() -> HttpClient.newHttpClient().send(request, HttpResponse.BodyHandlers.ofString()))
                    .as("who does not trust it")
                    .isInstanceOf(SSLHandshakeException.class);
        }
    }

    /** New connections get the new certificate only after both the certificate and the key have been replaced. */
    @Test
    void certificateIsReloadedOnceItMatchesTheKey() throws Exception {
        Path certificate =
                Files.copy(TLS_DIRECTORY.resolve("server.crt"), fleet.folder().resolve("admin.crt"));
        Path key =
                Files.copy(TLS_DIRECTORY.resolve("server.key"), fleet.folder().resolve("admin.key"));
        TlsFiles tls = TlsFiles.open(certificate, key);
        try (AdminServer admin = startAdmin(new AdminOptions(LOCAL_ADDRESS, TOKEN, tls))) {
            assertThat(presentedCertificateName(admin)).contains("CN=localhost");
            Files.copy(TLS_DIRECTORY.resolve("other.crt"), certificate, StandardCopyOption.REPLACE_EXISTING);
            // Changed files are reloaded once two consecutive polls see the same contents.
            tls.files().poll();
            tls.files().poll();
            assertThat(presentedCertificateName(admin)).contains("CN=localhost");
            Files.copy(TLS_DIRECTORY.resolve("other.key"), key, StandardCopyOption.REPLACE_EXISTING);
            tls.files().poll();
            tls.files().poll();
            assertThat(presentedCertificateName(admin)).contains("CN=other");
        }
    }

    /** Returns the name in the admin server's certificate, using a client that trusts both test certificates. */
    private static String presentedCertificateName(AdminServer admin) throws Exception {
        KeyStore trustStore = KeyStore.getInstance("PKCS12");
        trustStore.load(null, null);
        for (String name : List.of("server.crt", "other.crt")) {
            try (InputStream in = Files.newInputStream(TLS_DIRECTORY.resolve(name))) {
                trustStore.setCertificateEntry(
                        name, CertificateFactory.getInstance("X.509").generateCertificate(in));
            }
        }
        TrustManagerFactory trustManagerFactory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagerFactory.init(trustStore);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustManagerFactory.getTrustManagers(), null);
        HttpResponse<String> response = HttpClient.newBuilder()
                .sslContext(context)
                .build()
                .send(
                        HttpRequest.newBuilder(URI.create(admin.url() + "/health"))
                                .header("Authorization", "Bearer " + TOKEN)
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(response.statusCode()).isEqualTo(200);
        return ((X509Certificate) response.sslSession().orElseThrow().getPeerCertificates()[0])
                .getSubjectX500Principal()
                .getName();
    }

    /** Generates a certificate for localhost with keytool, and writes its PEM files to the temporary directory. */
    private KeyStore generateCertificate() throws Exception {
        Path file = fleet.folder().resolve("admin.p12");
        Process tool = new ProcessBuilder(
                        Path.of(System.getProperty("java.home", ""), "bin", "keytool")
                                .toString(),
                        "-genkeypair",
                        "-keyalg",
                        "EC",
                        "-alias",
                        "admin",
                        "-dname",
                        "CN=localhost",
                        "-ext",
                        "san=dns:localhost",
                        "-storetype",
                        "PKCS12",
                        "-storepass",
                        "password",
                        "-keystore",
                        file.toString())
                .redirectErrorStream(true)
                .redirectOutput(fleet.folder().resolve("keytool.log").toFile())
                .start();
        assertThat(tool.waitFor()).isZero();
        KeyStore store = KeyStore.getInstance("PKCS12");
        try (InputStream in = Files.newInputStream(file)) {
            store.load(in, "password".toCharArray());
        }
        Key key = store.getKey("admin", "password".toCharArray());
        Certificate certificate = store.getCertificate("admin");
        writePem("admin.key", "PRIVATE KEY", key.getEncoded());
        writePem("admin.crt", "CERTIFICATE", certificate.getEncoded());
        KeyStore trustStore = KeyStore.getInstance("PKCS12");
        trustStore.load(null, null);
        trustStore.setCertificateEntry("admin", certificate);
        return trustStore;
    }

    private void writePem(String name, String kind, byte[] bytes) throws IOException {
        String body = Base64.getMimeEncoder(64, "\n".getBytes(StandardCharsets.US_ASCII))
                .encodeToString(bytes);
        Files.writeString(
                fleet.folder().resolve(name),
                "-----BEGIN " + kind + "-----\n" + body + "\n-----END " + kind + "-----\n");
    }

    @Test
    void invalidCertificateFilesAreRejected() throws IOException {
        Path text = Files.writeString(fleet.folder().resolve("text.pem"), "no certificate");
        assertThatThrownBy(() -> AdminOptions.of(settingsWithPemFile(text)))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("the certificate is invalid")
                .hasMessageNotContaining("\n");
        assertThatThrownBy(
                        () -> AdminOptions.of(settingsWithPemFile(fleet.folder().resolve("none.pem"))))
                .isInstanceOf(IOException.class)
                .hasMessageContaining("none.pem cannot be read");
    }

    private static AdminSettings settingsWithPemFile(Path file) {
        return new AdminSettings(LOCAL_ADDRESS, List.of(TOKEN), new PemFiles(file, file));
    }

    @Test
    void nonLoopbackAddressRequiresTokenAndTls() throws Exception {
        InetSocketAddress wildcardAddress = new InetSocketAddress("0.0.0.0", 0);
        TlsFiles tls = TlsFiles.open(TLS_DIRECTORY.resolve("server.crt"), TLS_DIRECTORY.resolve("server.key"));
        assertThatThrownBy(() -> new AdminOptions(wildcardAddress, null, null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessage("the non-loopback admin address 0.0.0.0 requires a token and TLS, but has neither:"
                        + " configure both, or bind to 127.0.0.1; nothing was started");
        assertThatThrownBy(() -> new AdminOptions(wildcardAddress, TOKEN, null))
                .hasMessageContaining("has no TLS")
                .hasMessageNotContaining(TOKEN);
        assertThatThrownBy(() -> new AdminOptions(wildcardAddress, null, tls)).hasMessageContaining("has no token");
        assertThat(new AdminOptions(wildcardAddress, TOKEN, tls).toString()).doesNotContain(TOKEN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"", "short", "with a blank in it and long", "0123456789abcde\n0"})
    void weakTokenIsRejectedWithoutBeingShown(String token) {
        assertThatThrownBy(() -> new AdminOptions(LOCAL_ADDRESS, token, null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("at least 16 visible ASCII characters")
                .hasMessageContaining("(had " + token.length() + " characters)");
    }

    @Test
    void unresolvableAddressIsRejected() {
        assertThatThrownBy(() -> new AdminOptions(InetSocketAddress.createUnresolved("no.such.host", 1), null, null))
                .isInstanceOf(IllegalArgumentException.class)
                .hasMessageContaining("no.such.host");
    }

    /** Protects against DNS rebinding, in which a web page's host name resolves to this machine. */
    @Test
    void dnsNameInHostHeaderIsRejectedWithoutAToken() throws IOException {
        assertThat(sendRawRequest(
                        router.admin(), "GET /health HTTP/1.1\r\nHost: evil.example:7070\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 421 ");
        for (String host : List.of("localhost", "localhost:7070", "127.0.0.1", "10.0.0.1:80", "[::1]:7070")) {
            assertThat(sendRawRequest(
                            router.admin(), "GET /health HTTP/1.1\r\nHost: " + host + "\r\nConnection: close\r\n\r\n"))
                    .as(host)
                    .startsWith("HTTP/1.1 200 ");
        }
    }

    @Test
    void requestWithBodyClosesTheConnection() throws IOException {
        String response = sendRawRequest(
                router.admin(),
                "GET /health HTTP/1.1\r\nHost: localhost\r\nContent-Length: 1000000000\r\n\r\nand so on");
        assertThat(response).startsWith("HTTP/1.1 200 ").containsIgnoringCase("Connection: close");
    }

    @Test
    void aRequestThatIsTooLongIsRefused() throws IOException {
        // The request line is limited to 256 KiB.
        String path = "/explain?key=" + "a".repeat(300_000);
        assertThat(sendRawRequest(
                        router.admin(), "GET " + path + " HTTP/1.1\r\nHost: localhost\r\nConnection: close\r\n\r\n"))
                .startsWith("HTTP/1.1 414 ");
    }

    /** Other clients must get their responses before the incomplete requests time out. */
    @ParameterizedTest
    @ValueSource(strings = "GET /health HTTP/1.1\r\nHost: localhost\r\nX")
    void incompleteRequestsDoNotDelayOtherClients(String partialRequest) throws Exception {
        Socket[] slowSockets = new Socket[20];
        for (int i = 0; i < slowSockets.length; i++) {
            slowSockets[i] = new Socket(
                    router.admin().address().getAddress(),
                    router.admin().address().getPort());
            slowSockets[i].getOutputStream().write(partialRequest.getBytes(StandardCharsets.US_ASCII));
        }
        assertThat(router.get("/health").statusCode()).isEqualTo(200);
        for (Socket each : slowSockets) {
            each.setSoTimeout(1);
            assertThatThrownBy(each.getInputStream()::read)
                    .as("still there when another has its answer")
                    .isInstanceOf(SocketTimeoutException.class);
        }
        for (Socket each : slowSockets) {
            each.setSoTimeout(Waits.TIMEOUT_MILLIS);
            assertThat(isClosed(each)).isTrue();
            each.close();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"G", "GET /health HTT"})
    @Tag("exhaustive")
    void incompleteRequestLinesDoNotDelayOtherClients(String partialRequest) throws Exception {
        incompleteRequestsDoNotDelayOtherClients(partialRequest);
    }

    @ParameterizedTest
    @CsvSource({"80, ''", "80, GET /hea", "1000, ''", "1000, GET /hea"})
    void manyIdleConnectionsDoNotBlockHealth(int count, String partialRequest) throws IOException {
        List<Socket> idleSockets = new ArrayList<>();
        try {
            for (int i = 0; i < count; i++) {
                idleSockets.add(new Socket(
                        LOCAL_ADDRESS.getAddress(), router.admin().address().getPort()));
                idleSockets.get(i).getOutputStream().write(partialRequest.getBytes(StandardCharsets.US_ASCII));
            }
            assertThat(sendRawRequest(router.admin(), "GET /health HTTP/1.0\r\n\r\n"))
                    .startsWith("HTTP/1.1 200 ");
        } finally {
            for (Socket each : idleSockets) {
                each.close();
            }
        }
    }

    @Test
    void malformedRequestIsRejected() throws IOException {
        assertThat(sendRawRequest(router.admin(), "PING\r\n\r\n")).startsWith("HTTP/1.1 400 ");
        assertThat(sendRawRequest(router.admin(), "GET /%zz HTTP/1.0\r\n\r\n")).startsWith("HTTP/1.1 400 ");
    }

    @Test
    void halfClosedClientStillGetsResponse() throws IOException {
        try (Socket socket =
                new Socket(LOCAL_ADDRESS.getAddress(), router.admin().address().getPort())) {
            socket.getOutputStream().write("GET /health HTTP/1.1\r\n\r\n".getBytes(StandardCharsets.US_ASCII));
            socket.shutdownOutput();
            assertThat(socket.getInputStream()).asString(StandardCharsets.UTF_8).startsWith("HTTP/1.1 200 ");
        }
    }

    private static boolean isClosed(Socket socket) throws IOException {
        try {
            return socket.getInputStream().read() < 0;
        } catch (SocketException reset) {
            return true;
        }
    }

    private static String sendRawRequest(AdminServer admin, String request) throws IOException {
        try (Socket socket =
                new Socket(admin.address().getAddress(), admin.address().getPort())) {
            socket.setSoTimeout(Waits.TIMEOUT_MILLIS);
            OutputStream out = socket.getOutputStream();
            out.write(request.getBytes(StandardCharsets.US_ASCII));
            out.flush();
            return new String(socket.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
        }
    }

    @Test
    void closeReleasesThePort() throws IOException {
        InetSocketAddress address = new InetSocketAddress(LOCAL_ADDRESS.getAddress(), FreePorts.take());
        for (int i = 0; i < 100; i++) {
            try (AdminServer admin = startAdmin(new AdminOptions(address, null, null))) {
                new Socket(address.getAddress(), admin.address().getPort()).close();
            }
        }
    }
}
