package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.HostAndPort;
import picocli.CommandLine.Model.CommandSpec;

/** Option validation shared by the subcommands that accept a Redis Cluster ({@code cluster://}) topology. */
public final class ClusterOptions {

    private ClusterOptions() {}

    /** Fails with the given reason if any of the options was specified. */
    public static void reject(CommandSpec command, String reason, String... options) {
        for (String option : options) {
            if (command.commandLine().getParseResult().hasMatchedOption(option)) {
                String names = String.join(" or ", command.findOption(option).names());
                throw new CliException(
                        names + " is not supported with cluster://, because " + reason + "; nothing was changed");
            }
        }
    }

    /** Rejects the topology change options that do not apply to Redis Cluster. */
    public static void rejectUnsupportedChanges(CommandSpec command) {
        reject(command, "Redis Cluster does not support zones: omit it", "--zone");
        reject(command, "a node's address is its id: use --add NEW --remove OLD", "--address");
        reject(command, "Redis Cluster always uses 16,384 slots: omit it", "--placement");
        reject(
                command,
                "Redis Cluster shards every key: omit it",
                "--shard",
                "--unshard",
                "--unsharded-node",
                "--shard-all");
        reject(command, "routers use only database 0 of a cluster: omit it", "--databases");
    }

    /** Validates that an option value has the form HOST:PORT, and returns it in the form of a cluster node's id. */
    public static String requireHostAndPort(String option, String text) {
        try {
            return HostAndPort.parse(text, HostAndPort.PORT_REQUIRED).toString();
        } catch (IllegalArgumentException mayContainSecret) {
            throw new CliException(option + " must specify a cluster node as HOST:PORT (was "
                    + Formatting.quoted(text.replaceFirst("(?s).*@", "…@"))
                    + "): credentials and TLS settings come from -t; nothing was changed");
        }
    }
}
