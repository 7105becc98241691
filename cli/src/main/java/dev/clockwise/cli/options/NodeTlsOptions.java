package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.NodeTlsContexts;
import dev.clockwise.server.document.ClusterSettings;
import dev.clockwise.server.document.PemFiles;
import dev.clockwise.topology.text.Formatting;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** TLS options for connections to Redis nodes: the trusted CAs and the client certificate. */
public final class NodeTlsOptions {

    @Option(
            names = "--nodes-ca",
            paramLabel = "FILE",
            description = "CA certificates (PEM) for verifying nodes that use TLS.")
    private @Nullable Path caFile;

    @Option(
            names = "--nodes-certificate",
            paramLabel = "FILE",
            description = "Client certificate (PEM) to present to the nodes.")
    private @Nullable Path certificate;

    @Option(
            names = "--nodes-key",
            paramLabel = "FILE",
            description = "Private key for --nodes-certificate (PEM, PKCS #8).")
    private @Nullable Path key;

    /** Returns the node options with these TLS settings applied, if any were specified. */
    public NodeOptions applyTo(NodeOptions options) {
        if ((certificate == null) != (key == null)) {
            throw new CliException("--nodes-certificate and --nodes-key must be used together, but only "
                    + (key == null ? "--nodes-certificate" : "--nodes-key") + " was given");
        }
        PemFiles clientIdentity = certificate == null || key == null ? null : new PemFiles(certificate, key);
        try {
            return caFile == null && clientIdentity == null
                    ? options
                    : options.withTls(NodeTlsContexts.create(caFile, clientIdentity));
        } catch (IOException e) {
            throw new CliException(String.valueOf(e.getMessage()), e);
        }
    }

    /** Formats the specified options as command-line arguments, each with a leading space. */
    public String toArguments() {
        return toArguments(caFile, certificate, key);
    }

    /** Formats the node TLS settings of a server document as command-line arguments, each with a leading space. */
    public static String toArguments(ClusterSettings settings) {
        Path ca = settings.nodesCa();
        PemFiles identity = settings.nodesCertificate();
        return toArguments(
                ca == null ? null : ca.toAbsolutePath(),
                identity == null ? null : identity.certificate().toAbsolutePath(),
                identity == null ? null : identity.key().toAbsolutePath());
    }

    private static String toArguments(@Nullable Path caFile, @Nullable Path certificate, @Nullable Path key) {
        return toArgument("--nodes-ca", caFile)
                + toArgument("--nodes-certificate", certificate)
                + toArgument("--nodes-key", key);
    }

    private static String toArgument(String name, @Nullable Path file) {
        return file == null ? "" : " " + name + " " + Formatting.shellQuote(file.toString());
    }
}
