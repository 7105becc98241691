package dev.clockwise.server;

import dev.clockwise.server.document.Pem;
import dev.clockwise.server.front.PemPair;
import io.netty.handler.ssl.SslContext;
import io.netty.handler.ssl.SslContextBuilder;
import io.netty.handler.ssl.SslProvider;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** TLS with nodes: by which authorities they are trusted, and which certificate they are shown. Stateless. */
public final class NodeTrust {

    private NodeTrust() {}

    /**
     * Reads the files, once.
     *
     * @param authorities certificates in PEM; null for those of the JDK
     * @param own the client certificate and its key; null to show none
     * @throws IOException if a file cannot be used; reported in one line
     */
    public static SslContext of(@Nullable Path authorities, @Nullable Pem own) throws IOException {
        SslContextBuilder builder = SslContextBuilder.forClient().sslProvider(SslProvider.JDK);
        if (own != null) {
            PemPair pair = read(own);
            builder.keyManager(pair.key(), pair.chain());
        }
        try {
            return (authorities == null ? builder : builder.trustManager(authorities.toFile())).build();
        } catch (IOException | IllegalArgumentException e) {
            throw new IOException(
                    authorities + " holds no certificates by which nodes can be trusted: name a file in PEM that this"
                            + " user may read",
                    e);
        }
    }

    private static PemPair read(Pem own) throws IOException {
        String files = own.certificate() + " and " + own.key() + " are no client certificate for nodes: ";
        try {
            return PemPair.parse(Files.readAllBytes(own.certificate()), Files.readAllBytes(own.key()));
        } catch (IOException e) {
            throw new IOException(files + "name two files that this user may read", e);
        } catch (IllegalArgumentException e) {
            throw new IOException(files + e.getMessage(), e);
        }
    }
}
