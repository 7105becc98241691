package dev.clockwise.cli.plan;

import dev.clockwise.Topology;
import dev.clockwise.cli.options.NumericOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.router.internal.resharding.ClusterReference;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --databases} option of {@code plan} and {@code move}. */
public final class DatabasesOption {
    @Option(
            names = "--databases",
            paramLabel = "N",
            description =
                    "Serve the Redis databases 0 to N-1. Only clockwise move can lower the count. See docs/reference/router.md#databases.")
    private @Nullable String databases;

    public boolean isGiven() {
        return databases != null;
    }

    /** Returns the topology with the requested count, if there is one. */
    public Topology applyTo(Topology topology) {
        if (databases == null) {
            return topology;
        }
        int count = NumericOptions.parseInt("--databases", databases, 1, Topology.MAX_DATABASES, "16");
        if (count > 1 && ClusterReference.isCluster(topology)) {
            throw new CliException(
                    "--databases must be 1 for a Redis Cluster (was " + count + "): omit it; nothing was changed");
        }
        if (count > 1 && topology.replicas() > 1) {
            throw new CliException("--databases must be 1 with " + topology.replicas() + " replicas (was " + count
                    + "): omit it, or disable replication with clockwise move --replicas 1; nothing was changed");
        }
        return topology.withDatabases(count);
    }
}
