package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.BusyIndicator;
import dev.clockwise.cli.terminal.ReportCommand;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.server.json.Inline;
import picocli.CommandLine.Option;

/** Base class for subcommands that open a topology store and print a {@link Report}. */
abstract class StoreCommand extends ReportCommand {

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description = "The topology store that the routers follow: a file, zk://HOSTS/PATH or"
                    + " etcd://HOSTS/KEY (default: the topology of a local clockwise up).")
    TopologyLocation store = TopologyLocation.UNSET;

    private record NamedJson(String name, @Inline Record report) {}

    StoreCommand(Terminal terminal) {
        super(terminal);
    }

    /** Runs the subcommand and returns the exit code. */
    abstract int run(StoredVersions versions);

    @Override
    public Integer call() {
        store = store.orLocalDefault(terminal);
        try (StoredVersions versions =
                BusyIndicator.run(terminal, "reading the topology", () -> new StoredVersions(store))) {
            return run(versions);
        }
    }

    void print(Report report) {
        terminal.printIgnoringBrokenPipe(
                () -> print(() -> report.print(terminal), () -> new NamedJson(store.toString(), report.toJson())));
    }
}
