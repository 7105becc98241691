package dev.clockwise.cli.topology;

import dev.clockwise.cli.terminal.Terminal;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code clockwise topology}: groups the subcommands that manage a topology store. */
@Command(
        name = "topology",
        description = "Show, publish and roll back versions of a stored topology.",
        synopsisSubcommandLabel = "COMMAND",
        footer = {
            "  clockwise topology show -t zk://zk-1,zk-2,zk-3/cache --save next.yaml",
            "  clockwise topology apply -t zk://zk-1,zk-2,zk-3/cache next.yaml",
            "  clockwise topology history -t etcd://etcd-1,etcd-2/cache",
            "  clockwise topology rollback -t topology.yaml 4",
            "",
            "Exits with 1 if a change was not confirmed, two versions differ, or a router is out of"
                    + " date. See docs/reference/topology-stores.md."
        })
public final class TopologyCommand {

    public List<Object> subcommands(Terminal terminal) {
        return List.of(
                new ShowCommand(terminal),
                new ApplyCommand(terminal),
                new HistoryCommand(terminal),
                new VersionDiffCommand(terminal),
                new RollbackCommand(terminal),
                new RoutersCommand(terminal),
                new ClearRehearsalCommand(terminal));
    }
}
