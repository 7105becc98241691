package dev.clockwise.cli.up;

import dev.clockwise.Topology;
import dev.clockwise.cli.log.LogFormat;
import dev.clockwise.cli.log.Logs;
import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.RouterRegistration;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.ShutdownSignal;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.Version;
import dev.clockwise.local.Watchdog;
import dev.clockwise.server.RouterServer;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.document.AdminSettings;
import dev.clockwise.server.document.ClusterSettings;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.topology.internal.secret.Reloadable;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.HostAndPort;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Runs {@code clockwise up -c}: starts the listeners defined in a server document (the router's configuration file) and
 * serves until shutdown.
 */
final class ServerDocumentRunner {

    private final Terminal terminal;
    private final Path file;
    private final LogFormat logFormat;

    ServerDocumentRunner(Terminal terminal, Path file, LogFormat logFormat) {
        this.terminal = terminal;
        this.file = file;
        this.logFormat = logFormat;
    }

    @SuppressWarnings("try") // some try-with-resources variables are never referenced
    int serve(boolean openBrowser) throws IOException, InterruptedException {
        Reloadable<ServerDocument> documents =
                Reloadable.open("the users and the admin token", List.of(file), () -> ServerDocument.read(file));
        ServerDocument document = documents.current();
        if (openBrowser && document.admin() == null) {
            throw new CliException(
                    "--open requires the admin endpoint, but " + file + " has \"admin: off\"; nothing was started");
        }
        try (ShutdownSignal signal = new ShutdownSignal(); // closed last, so that the log is flushed before exit
                Logs logs = Logs.start(terminal.error(), logFormat, System::nanoTime);
                RouterServer server = RouterServer.start(document, EmbeddingSource::openByName);
                AdminServer admin = startAdmin(document.admin(), server);
                Watchdog registration = RouterRegistration.register(
                        admin,
                        document.clusters().stream()
                                .map(ClusterSettings::topology)
                                .toList())) {
            if (admin != null) {
                admin.addSecretFile(documents);
            }
            documents.watch(new LoginReloader(document, server, admin)::apply);
            WebPageLauncher.announce(terminal, admin, openBrowser);
            warnIfInsecure(document);
            server.clusters().forEach(this::printListener);
            printAdminUrl(admin, server);
            terminal.out().flush();
            signal.await();
            server.drain(document.drainTimeout());
        } catch (IOException e) {
            throw new CliException(e.getMessage() + "; nothing was started", e);
        } finally {
            documents.close();
        }
        return ExitCodes.OK;
    }

    private @Nullable AdminServer startAdmin(@Nullable AdminSettings settings, RouterServer server) {
        if (settings == null) {
            return null;
        }
        try {
            return AdminServer.start(
                    AdminOptions.of(settings),
                    AdminContext.of(
                            server.clusters().stream()
                                    .map(RouterServer.RunningCluster::listener)
                                    .toList(),
                            Version.NUMBER,
                            server.clusters().stream()
                                    .map(RouterServer.RunningCluster::settings)
                                    .collect(Collectors.toMap(
                                            ClusterSettings::name,
                                            cluster -> RouterRegistration.commandTarget(
                                                    cluster.topology(),
                                                    NodeCredentialOptions.toArguments(cluster.nodes()))))),
                    server.clusters().stream()
                            .map(RouterServer.RunningCluster::source)
                            .anyMatch(EmbeddingSource::hasServers));
        } catch (IOException e) {
            throw new CliException(
                    e.getMessage() + " (under \"admin\" in " + file + "), or set \"admin: off\"; nothing was started",
                    e);
        }
    }

    private void warnIfInsecure(ServerDocument document) {
        for (ClusterSettings cluster : document.clusters()) {
            if (cluster.isExposed()) {
                String risk = cluster.tls() != null
                        ? "anyone who can connect has full access (no users)"
                        : cluster.users().isEmpty()
                                ? "anyone who can connect has full access, and traffic is unencrypted (no"
                                        + " users, no tls)"
                                : "traffic, including passwords, is unencrypted (no tls)";
                terminal.warn("warning: cluster " + cluster.name() + " is configured as insecure: " + risk);
            }
        }
    }

    private void printAdminUrl(@Nullable AdminServer admin, RouterServer server) {
        if (admin != null) {
            boolean hasSeveralClusters = server.clusters().size() > 1;
            String first = server.clusters().get(0).settings().name();
            terminal.println(UpCommand.adminLine(admin, hasSeveralClusters ? "&cluster=" + first : ""));
        }
    }

    private void printListener(RouterServer.RunningCluster served) {

        Topology topology = served.listener().fleet().table().topology();
        terminal.println("serving cluster " + served.settings().name() + " on "
                + HostAndPort.of(served.listener().address()) + ": "
                + Formatting.plural(topology.nodes().size(), "node") + ", "
                + UpCommand.placementName(served.source())
                + UpCommand.replicasSuffix(served.source().current()) + ", version "
                + served.source().current().version());
    }
}
