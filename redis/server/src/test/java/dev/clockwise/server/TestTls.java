package dev.clockwise.server;

import java.io.ByteArrayInputStream;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.KeyStore;
import java.security.cert.CertificateFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLSocket;
import javax.net.ssl.TrustManagerFactory;

/** The certificates of the tests, and TLS clients that trust them. */
public final class TestTls {
    static final Path TLS_DIRECTORY = Path.of("src", "test", "resources", "tls").toAbsolutePath();

    /** The field that enables TLS on a listener, after a comma. */
    public static final String TLS_FIELDS = ", tls: { certificate: " + TLS_DIRECTORY.resolve("server.crt") + ", key: "
            + TLS_DIRECTORY.resolve("server.key") + " }";

    private TestTls() {}

    /** Connects and completes the handshake, trusting only the given certificate. */
    public static SSLSocket connect(int port, String certificate, String... protocols) throws Exception {
        KeyStore trustStore = KeyStore.getInstance(KeyStore.getDefaultType());
        trustStore.load(null);
        trustStore.setCertificateEntry(
                "server",
                CertificateFactory.getInstance("X.509")
                        .generateCertificate(
                                new ByteArrayInputStream(Files.readAllBytes(TLS_DIRECTORY.resolve(certificate)))));
        TrustManagerFactory trustManagerFactory =
                TrustManagerFactory.getInstance(TrustManagerFactory.getDefaultAlgorithm());
        trustManagerFactory.init(trustStore);
        SSLContext context = SSLContext.getInstance("TLS");
        context.init(null, trustManagerFactory.getTrustManagers(), null);
        SSLSocket socket = (SSLSocket) context.getSocketFactory().createSocket(InetAddress.getLoopbackAddress(), port);
        if (protocols.length > 0) {
            socket.setEnabledProtocols(protocols);
        }
        socket.startHandshake();
        return socket;
    }
}
