package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.NodeTrust;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --nodes-ca}: which nodes with TLS a verb trusts. */
public final class NodeTrustOption {

    @Option(
            names = "--nodes-ca",
            paramLabel = "FILE",
            description = "Trust nodes with TLS by these certificates (PEM).")
    private @Nullable Path authorities;

    /** The options with these certificates, if some were given. */
    public NodeOptions addTo(NodeOptions options) {
        try {
            return authorities == null ? options : options.withTls(NodeTrust.in(authorities));
        } catch (IOException e) {
            throw new Fault(String.valueOf(e.getMessage()), e);
        }
    }
}
