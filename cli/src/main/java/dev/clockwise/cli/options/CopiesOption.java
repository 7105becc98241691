package dev.clockwise.cli.options;

import dev.clockwise.Topology;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code -n} option, which sets how many nodes to list for each key. */
public final class CopiesOption {

    @Option(
            names = {"-n", "--copies"},
            paramLabel = "R",
            description = "Number of distinct nodes to list for each key (default: the topology's replicas).")
    private @Nullable String copies;

    /** Returns the option's value, defaulting to the topology's replication factor. */
    public int orReplicasOf(Topology topology) {
        return copies == null
                ? topology.replicas()
                : NumericOptions.parseInt("-n", copies, 1, Topology.MAX_REPLICAS, "3");
    }
}
