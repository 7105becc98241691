package dev.clockwise.server.front;

import dev.clockwise.router.node.BackgroundTasks;
import dev.clockwise.topology.tls.PemPair;
import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslHandler;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Arrays;
import java.util.concurrent.ScheduledExecutorService;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * A server TLS context (TLS 1.2 and 1.3) loaded from a PEM certificate chain and an unencrypted PKCS #8 key. Changed
 * files are reloaded and apply to new connections. The previous context stays in use until the new certificate and key
 * match. Thread-safe.
 */
public final class TlsFiles {

    private static final Logger LOG = LoggerFactory.getLogger(TlsFiles.class);

    private static final Duration REFRESH_INTERVAL = Duration.ofSeconds(10);

    private static final int MAX_FILE_BYTES = 1 << 20;

    private final Path certificate;
    private final Path key;
    private byte[] lastCertificateBytes;
    private byte[] lastKeyBytes;
    private volatile SslContext context;

    /** The last reload error, kept to avoid logging it repeatedly; empty if there was none. */
    private String lastError = "";

    private TlsFiles(Path certificate, Path key) throws IOException {
        this.certificate = certificate;
        this.key = key;
        lastCertificateBytes = readFile(certificate);
        lastKeyBytes = readFile(key);
        context = buildContext(lastCertificateBytes, lastKeyBytes);
    }

    /**
     * Loads the certificate and key.
     *
     * @throws IOException if a file cannot be read or the key does not match the certificate
     */
    public static TlsFiles open(Path certificate, Path key) throws IOException {
        return new TlsFiles(certificate, key);
    }

    /** Checks the files for changes every ten seconds, until the executor is shut down. */
    public void watch(ScheduledExecutorService executor) {
        var unused = BackgroundTasks.repeat(executor, REFRESH_INTERVAL, this::refresh);
    }

    /**
     * Reloads the files if they have changed. On failure, logs the error once and keeps the previous context. Performs
     * blocking I/O.
     */
    public synchronized void refresh() {
        try {
            byte[] certificateBytes = readFile(certificate);
            byte[] keyBytes = readFile(key);
            if (Arrays.equals(certificateBytes, lastCertificateBytes) && Arrays.equals(keyBytes, lastKeyBytes)) {
                lastError = "";
                return;
            }
            lastCertificateBytes = certificateBytes;
            lastKeyBytes = keyBytes;
            context = buildContext(certificateBytes, keyBytes);
            lastError = "";
            LOG.info("reloaded the TLS certificate from {}", certificate);
        } catch (IOException e) {
            String problem = String.valueOf(e.getMessage());
            if (!problem.equals(lastError)) {
                lastError = problem;
                LOG.error("TLS reload failed, keeping the previous certificate: {}", problem);
            }
        }
    }

    /** Creates the TLS handler for a new client connection. */
    public SslHandler newHandler(ByteBufAllocator allocator, Duration handshakeTimeout) {
        SslHandler handler = context.newHandler(allocator);
        handler.setHandshakeTimeoutMillis(handshakeTimeout.toMillis());
        return handler;
    }

    private SslContext buildContext(byte[] certificateBytes, byte[] keyBytes) throws IOException {
        try {
            PemPair pair = PemPair.parse(certificateBytes, keyBytes);
            return SslContextBuilder.forServer(pair.key(), pair.chain())
                    .sslProvider(SslProvider.JDK)
                    .protocols("TLSv1.3", "TLSv1.2")
                    .build();
        } catch (IllegalArgumentException e) {
            throw new IOException("cannot set up TLS with " + certificate + " and " + key + ": " + e.getMessage(), e);
        }
    }

    /** Returns the two file paths. */
    @Override
    public String toString() {
        return certificate + " and " + key;
    }

    private static byte[] readFile(Path file) throws IOException {
        try {
            if (Files.size(file) <= MAX_FILE_BYTES) {
                return Files.readAllBytes(file);
            }
        } catch (IOException e) {
            throw new IOException(
                    file + " cannot be read (" + e.getClass().getSimpleName() + "): specify a readable PEM file", e);
        }
        throw new IOException(file + " must be at most " + MAX_FILE_BYTES + " bytes: specify a PEM file");
    }
}
