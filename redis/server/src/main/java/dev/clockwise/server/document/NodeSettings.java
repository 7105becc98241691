package dev.clockwise.server.document;

import dev.clockwise.router.node.NodeOptions;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The credentials for connections to nodes, from the {@code nodes} section or the command line. Unset fields are null. */
public record NodeSettings(
        @Nullable Path ca,
        @Nullable Path certificate,
        @Nullable Path key,
        @Nullable String user,
        @Nullable Path passwordFile,
        @Nullable String sentinelUser,
        @Nullable Path sentinelPasswordFile) {

    static NodeSettings read(Section cluster) {
        Section nodes = cluster.subsection(
                "nodes", List.of("tls", "user", "passwordFile", "sentinelUser", "sentinelPasswordFile"));
        Section tls = nodes.subsection("tls", List.of("ca", "certificate", "key"));
        boolean hasIdentity = tls.has("certificate") || tls.has("key");
        return new NodeSettings(
                tls.has("ca") || (nodes.has("tls") && !hasIdentity) ? tls.file("ca") : null,
                hasIdentity ? tls.file("certificate") : null,
                hasIdentity ? tls.file("key") : null,
                nodes.has("user") ? nodes.text("user") : null,
                nodes.has("user") || nodes.has("passwordFile") ? nodes.file("passwordFile") : null,
                nodes.has("sentinelUser") ? nodes.text("sentinelUser") : null,
                nodes.has("sentinelUser") || nodes.has("sentinelPasswordFile")
                        ? nodes.file("sentinelPasswordFile")
                        : null);
    }

    /**
     * Loads the files, and returns options that follow their changes.
     *
     * @throws IOException if a file is unreadable or invalid
     */
    public NodeOptions applyTo(NodeOptions options) throws IOException {
        return (ca == null && certificate == null ? options : options.withTlsFiles(ca, certificate, key))
                .withPasswordFile(user, passwordFile)
                .withSentinelPasswordFile(sentinelUser, sentinelPasswordFile);
    }
}
