package dev.clockwise.cli.up;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.router.fleet.ReadPolicy;
import dev.clockwise.server.document.ClusterSettings;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The options of {@code up} that select a {@link ReadPolicy}. */
final class ReadPolicyOptions {
    @Option(
            names = "--read-from",
            paramLabel = "POLICY",
            description =
                    "Servers that serve reads: primary (default), replica, any (primary or replica), or zone (those in the router's zone). See docs/guides/choosing-a-backend.md#replica-reads.")
    private @Nullable String from;

    @Option(
            names = "--zone",
            paramLabel = "ZONE",
            description = "The router's zone, for --read-from zone (default: CLOCKWISE_ZONE).")
    private @Nullable String zone;

    boolean isGiven() {
        return from != null || zone != null;
    }

    ReadPolicy toPolicy() {
        if (zone != null && !"zone".equals(from)) {
            throw new CliException("--zone requires --read-from zone; nothing was started");
        }
        return switch (from == null ? "primary" : from) {
            case "primary" -> ReadPolicy.PRIMARY;
            case "replica" -> ReadPolicy.of(ReadPolicy.From.REPLICA);
            case "any" -> ReadPolicy.of(ReadPolicy.From.ANY);
            case "zone" -> ReadPolicy.ofZone(requireZone());
            default ->
                throw new CliException("--read-from must be primary, replica, any or zone (was \"" + from + "\")");
        };
    }

    private String requireZone() {
        String name = zone != null ? zone : System.getenv(ClusterSettings.ZONE_VARIABLE);
        if (name == null || name.isBlank()) {
            throw new CliException(
                    "--read-from zone requires the router's zone: add --zone, or set CLOCKWISE_ZONE; nothing was started");
        }
        return name;
    }
}
