package dev.clockwise.server;

import dev.clockwise.server.document.PemFiles;
import dev.clockwise.topology.tls.PemPair;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Builds the TLS client context for connections to Redis nodes. */
public final class NodeTlsContexts {

    private NodeTlsContexts() {}

    /**
     * Creates a context from PEM files. The files are read once and not watched.
     *
     * @param caFile the trusted CA certificates, or null for the JDK's trust store
     * @param clientIdentity the client certificate and key, or null for none
     * @throws IOException if a file is unreadable or invalid
     */
    public static SslContext create(@Nullable Path caFile, @Nullable PemFiles clientIdentity) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (clientIdentity != null) {
            PemPair pair = read(clientIdentity);
            builder.keyManager(pair.key(), pair.chain());
        }
        try {
            return (caFile == null ? builder : builder.trustManager(caFile.toFile())).build();
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(
                    "could not load CA certificates for nodes from " + caFile + ": specify a readable PEM file", e);
        }
    }

    private static PemPair read(PemFiles clientIdentity) throws IOException {
        String errorPrefix = "could not load the client certificate for nodes from " + clientIdentity.certificate()
                + " and " + clientIdentity.key() + ": ";
        try {
            return PemPair.parse(
                    Files.readAllBytes(clientIdentity.certificate()), Files.readAllBytes(clientIdentity.key()));
        } catch (IOException e) {
            throw new IOException(errorPrefix + "check that both files are readable", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(errorPrefix + e.getMessage(), e);
        }
    }
}
