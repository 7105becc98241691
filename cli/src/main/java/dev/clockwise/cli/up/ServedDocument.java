package dev.clockwise.cli.up;

import dev.clockwise.Topology;
import dev.clockwise.cli.log.LogFormat;
import dev.clockwise.cli.log.Logs;
import dev.clockwise.cli.options.LocalUp;
import dev.clockwise.cli.terminal.EndSignal;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.cli.terminal.Version;
import dev.clockwise.local.Watchdog;
import dev.clockwise.server.Server;
import dev.clockwise.server.admin.Admin;
import dev.clockwise.server.admin.AdminOptions;
import dev.clockwise.server.admin.Served;
import dev.clockwise.server.document.AdminSettings;
import dev.clockwise.server.document.Cluster;
import dev.clockwise.server.document.ServerDocument;
import dev.clockwise.topology.text.Wording;
import java.io.IOException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Serves a server document until the process is to end. */
final class ServedDocument {

    private final Terminal terminal;
    private final Path file;
    private final LogFormat log;

    ServedDocument(Terminal terminal, Path file, LogFormat log) {
        this.terminal = terminal;
        this.file = file;
        this.log = log;
    }

    @SuppressWarnings("try") // the log is only to be open meanwhile
    int serve(boolean open) throws InterruptedException {
        ServerDocument document = ServerDocument.read(file);
        if (open && document.admin() == null) {
            throw new Fault("--open needs the admin, which serves the page (was admin: off in " + file
                    + "): leave one of them out; nothing was started");
        }
        try (EndSignal signal = new EndSignal(); // closed last, so that the log is written before the end
                Logs logs = Logs.start(terminal.error(), log, System::nanoTime);
                Server server = Server.start(document, EmbeddingSource::named);
                Admin admin = admin(document.admin(), server);
                Watchdog registration = LocalUp.register(
                        admin,
                        document.clusters().stream().map(Cluster::topology).toList())) {
            PageAddress.report(terminal, admin, open);
            warn(document);
            server.clusters().forEach(this::report);
            report(admin, server);
            terminal.out().flush();
            signal.await();
            server.drain(document.drain());
        } catch (IOException e) {
            throw new Fault(e.getMessage() + "; nothing was started", e);
        }
        return Exit.FINE;
    }

    private @Nullable Admin admin(@Nullable AdminSettings settings, Server server) {
        if (settings == null) {
            return null;
        }
        try {
            return Admin.start(
                    AdminOptions.of(settings),
                    Served.by(
                            server.clusters().stream()
                                    .map(Server.RunningCluster::listener)
                                    .toList(),
                            Version.NUMBER),
                    server.clusters().stream()
                            .map(Server.RunningCluster::source)
                            .anyMatch(EmbeddingSource::hasServers));
        } catch (IOException e) {
            throw new Fault(e.getMessage() + " (admin of " + file + "), or admin: off; nothing was started", e);
        }
    }

    private void warn(ServerDocument document) {
        for (Cluster cluster : document.clusters()) {
            if (cluster.isExposed()) {
                String lacks = cluster.tls() != null
                        ? "whoever reaches it may do all (no users)"
                        : cluster.users().isEmpty()
                                ? "whoever reaches it may do all, and others can read it (no users, no tls)"
                                : "others can read it, passwords too (no tls)";
                terminal.warn("warning: cluster " + cluster.name() + " is insecure, as its document says: " + lacks);
            }
        }
    }

    private void report(@Nullable Admin admin, Server server) {
        if (admin != null) {
            boolean several = server.clusters().size() > 1;
            String first = server.clusters().get(0).cluster().name();
            terminal.line(UpCommand.adminLine(admin, several ? "&cluster=" + first : ""));
        }
    }

    private void report(Server.RunningCluster served) {
        String host = served.listener().address().getAddress().getHostAddress();
        Topology now = served.source().current().topology();
        terminal.line("serving cluster " + served.cluster().name() + " on "
                + (host.indexOf(':') < 0 ? host : "[" + host + "]") + ":"
                + served.listener().address().getPort() + ": "
                + Wording.plural(now.nodes().size(), "node") + ", "
                + UpCommand.kind(served.source())
                + UpCommand.replicas(served.source().current()) + ", version "
                + served.source().current().version());
    }
}
