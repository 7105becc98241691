package dev.clockwise.cli.plan;

import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.cli.options.TopologyOptions;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.topology.text.Formatting;
import java.util.List;
import java.util.Set;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options that change which keys are sharded. */
final class ShardingOptions {

    @Option(
            names = "--shard",
            paramLabel = "PREFIX",
            description = "Spread the keys with this prefix over the nodes, by adding it to shardPrefixes. Repeatable.")
    private List<String> added = List.of();

    @Option(
            names = "--unshard",
            paramLabel = "PREFIX",
            description = "Remove a prefix from shardPrefixes, so that its keys join the unsharded node. Repeatable.")
    private List<String> removed = List.of();

    @Option(
            names = "--unsharded-node",
            paramLabel = "ID",
            description = "The node for all keys without a shard prefix.")
    private @Nullable String node;

    @Option(names = "--shard-all", description = "Remove shardPrefixes, so that every key is sharded.")
    private boolean all;

    boolean isEmpty() {
        return !all && !editsList();
    }

    private boolean editsList() {
        return !added.isEmpty() || !removed.isEmpty() || node != null;
    }

    Topology applyTo(Topology topology) {
        if (!editsList()) {
            return all ? topology.withSharding(null) : topology;
        }
        if (all) {
            throw new CliException("--shard-all cannot be combined with --shard, --unshard or --unsharded-node");
        }
        Sharding current = topology.sharding().orElse(null);
        String id = node != null
                ? TopologyOptions.requireNode(topology, "--unsharded-node", node)
                        .id()
                : current == null ? null : current.unshardedNode();
        if (id == null) {
            throw new CliException("this topology shards every key: to shard only some, give --unsharded-node ID, and"
                    + " --shard PREFIX for each prefix");
        }
        Set<String> prefixes = new TreeSet<>(current == null ? List.of() : current.prefixes());
        for (String prefix : removed) {
            if (!prefixes.remove(prefix)) {
                throw new CliException("--unshard must name one of the shardPrefixes (was " + Formatting.quoted(prefix)
                        + "): clockwise topology show lists them");
            }
        }
        if (added.stream().anyMatch(prefix -> prefix.contains(","))) {
            throw new CliException("--shard takes one prefix without commas: repeat the option, or use --placement");
        }
        prefixes.addAll(added);
        for (String prefix : removed) {
            prefixes.stream().filter(prefix::startsWith).findFirst().ifPresent(covering -> {
                throw new CliException("--unshard " + Formatting.quoted(prefix) + " has no effect while "
                        + Formatting.quoted(covering) + " is sharded: remove that prefix too");
            });
        }
        return topology.withSharding(Sharding.of(prefixes, id));
    }
}
