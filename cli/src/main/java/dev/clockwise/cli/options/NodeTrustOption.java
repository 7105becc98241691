package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.server.NodeTrust;
import dev.clockwise.server.document.Pem;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** Which nodes with TLS a verb trusts, and which certificate it shows them. */
public final class NodeTrustOption {

    @Option(
            names = "--nodes-ca",
            paramLabel = "FILE",
            description = "Trust nodes with TLS by these certificates (PEM).")
    private @Nullable Path authorities;

    @Option(
            names = "--nodes-certificate",
            paramLabel = "FILE",
            description = "Show nodes this client certificate (PEM).")
    private @Nullable Path certificate;

    @Option(names = "--nodes-key", paramLabel = "FILE", description = "The key of that certificate (PEM, PKCS #8).")
    private @Nullable Path key;

    /** The options with these certificates, if some were given. */
    public NodeOptions addTo(NodeOptions options) {
        if ((certificate == null) != (key == null)) {
            throw new Fault("--nodes-certificate and --nodes-key go together (was only "
                    + (key == null ? "--nodes-certificate" : "--nodes-key") + "): give both");
        }
        Pem own = certificate == null || key == null ? null : new Pem(certificate, key);
        try {
            return authorities == null && own == null ? options : options.withTls(NodeTrust.of(authorities, own));
        } catch (IOException e) {
            throw new Fault(String.valueOf(e.getMessage()), e);
        }
    }
}
