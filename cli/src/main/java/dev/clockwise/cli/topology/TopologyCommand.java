package dev.clockwise.cli.topology;

import dev.clockwise.cli.terminal.Terminal;
import java.util.List;
import picocli.CommandLine.Command;

/** {@code clockwise topology}: the one topology that many routers follow. */
@Command(
        name = "topology",
        description = "Shows and changes the topology that routers follow, and shows its history.",
        synopsisSubcommandLabel = "VERB",
        footer = {
            "  clockwise topology show -t zk://zk-1,zk-2,zk-3/cache --save next.yaml",
            "  clockwise topology apply -t zk://zk-1,zk-2,zk-3/cache next.yaml",
            "  clockwise topology history -t etcd://etcd-1,etcd-2/cache",
            "  clockwise topology rollback -t topology.yaml 4",
            "",
            "Exit code 1 where a change was not accepted, versions differ, or a router is late. See docs/versions.md."
        })
public final class TopologyCommand {

    /** Its verbs. */
    public List<Object> verbs(Terminal terminal) {
        return List.of(
                new ShowCommand(terminal),
                new ApplyCommand(terminal),
                new HistoryCommand(terminal),
                new VersionDiffCommand(terminal),
                new RollbackCommand(terminal),
                new RoutersCommand(terminal));
    }
}
