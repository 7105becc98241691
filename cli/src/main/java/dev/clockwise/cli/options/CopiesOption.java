package dev.clockwise.cli.options;

import dev.clockwise.Topology;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The option {@code -n}: how many copies a key has. */
public final class CopiesOption {

    @Option(
            names = {"-n", "--copies"},
            paramLabel = "R",
            description = "How many replicas a key has, each on another node (default: the topology's replicas).")
    private @Nullable String copies;

    /** The number that was given, or else the replicas of the topology. */
    public int orReplicasOf(Topology topology) {
        return copies == null ? topology.replicas() : Numbers.whole("-n", copies, 1, Topology.MAX_REPLICAS, "3");
    }
}
