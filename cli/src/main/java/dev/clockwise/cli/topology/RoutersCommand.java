package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NodeCredentialOptions;
import dev.clockwise.cli.options.ServerProblems;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.ExitCodes;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.topology.document.Revision;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code clockwise topology routers}: lists the routers connected to the Redis nodes. */
@Command(
        name = "routers",
        description = "List the connected routers and their topology versions.",
        footer = {
            "  clockwise topology routers -t zk://zk-1/cache",
            "",
            "Exits with 1 if no router is found or a router is not at the current version, and with 2 if"
                    + " a node could not be queried."
        })
final class RoutersCommand extends StoreCommand {

    @Mixin
    private NodeCredentialOptions credentials = new NodeCredentialOptions();

    RoutersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(StoredVersions versions) {
        Revision current = versions.source().current();
        ConnectedRouters routers = BusyIndicator.run(
                terminal, "querying the nodes", () -> ConnectedRouters.query(current, credentials::applyTo));
        RoutersReport report = new RoutersReport(store.toString(), current.version(), routers);
        print(report);
        ServerProblems.explain(routers.problems(), store, current, credentials).forEach(terminal::warn);
        if (!routers.problems().isEmpty()) {
            return ExitCodes.ERROR;
        }
        return report.upToDateCount() > 0
                        && report.upToDateCount() == routers.entries().size()
                ? ExitCodes.OK
                : ExitCodes.PROBLEM_FOUND;
    }
}
