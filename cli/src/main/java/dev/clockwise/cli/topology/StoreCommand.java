package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import picocli.CommandLine.Option;

/** A verb that opens a store and prints a {@link Report}. */
abstract class StoreCommand extends ReportCommand {

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description =
                    "What the routers follow: a file, zk://HOSTS/PATH or etcd://HOSTS/KEY. Default: that of a local clockwise up.")
    TopologyName store = TopologyName.UNSET;

    StoreCommand(Terminal terminal) {
        super(terminal);
    }

    /** Returns the exit code. */
    abstract int run(Versions versions);

    @Override
    public Integer call() {
        store = store.orLocal(terminal);
        try (Versions versions = Phase.of(terminal, "reading the topology", () -> new Versions(store))) {
            return run(versions);
        }
    }

    void print(Report report) {
        terminal.printEvenUnread(() ->
                print(() -> report.print(terminal), out -> report.write(out.text("name", store.toString()))));
    }
}
