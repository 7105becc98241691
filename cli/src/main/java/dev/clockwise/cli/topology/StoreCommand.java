package dev.clockwise.cli.topology;

import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Phase;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.topology.json.Json;
import java.util.concurrent.Callable;
import picocli.CommandLine.Option;

/** A verb that opens a store and prints a {@link Report}. */
abstract class StoreCommand implements Callable<Integer> {

    final Terminal terminal;

    @Option(
            names = {"-t", "--topology"},
            paramLabel = "STORE",
            description =
                    "What the routers follow: a file, zk://HOSTS/PATH or etcd://HOSTS/KEY. Default: that of a local clockwise up.")
    TopologyName store = TopologyName.UNSET;

    @Option(names = "--json", description = "One JSON document.")
    boolean json;

    StoreCommand(Terminal terminal) {
        this.terminal = terminal;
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
        terminal.printEvenUnread(() -> {
            if (json) {
                try (Json out = new Json(terminal.out())) {
                    out.object(() -> report.write(out.text("name", store.toString())));
                }
            } else {
                report.print(terminal);
            }
        });
    }
}
