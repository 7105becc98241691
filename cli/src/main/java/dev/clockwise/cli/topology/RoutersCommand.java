package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.NodeTrustOption;
import dev.clockwise.cli.terminal.Exit;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.inspect.Routers;
import dev.clockwise.topology.document.Revision;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;

/** {@code clockwise topology routers}. */
@Command(
        name = "routers",
        description = "Asks the Redis nodes which routers serve, since when, at which version.",
        footer = {
            "  clockwise topology routers -t zk://zk-1/cache",
            "",
            "Exit code 1 where no router is seen, or one is not at the present version; 2 where a node could not be asked."
        })
final class RoutersCommand extends StoreCommand {

    @Mixin
    private NodeTrustOption trust = new NodeTrustOption();

    RoutersCommand(Terminal terminal) {
        super(terminal);
    }

    @Override
    int run(Versions versions) {
        Revision present = versions.source().current();
        Routers found = Phase.of(terminal, "asking the nodes", () -> Routers.ask(present, trust::addTo));
        RoutersReport report = new RoutersReport(store.toString(), present.version(), found);
        print(report);
        found.problems().forEach(terminal::warn);
        if (!found.problems().isEmpty()) {
            return Exit.FAULT;
        }
        return report.current() > 0 && report.current() == found.seen().size() ? Exit.FINE : Exit.FOUND;
    }
}
