package dev.clockwise.cli.options;

import dev.clockwise.topology.text.Formatting;
import org.jspecify.annotations.Nullable;

/** Formats the commands that messages about moves suggest. */
public final class MoveCommandLine {
    private MoveCommandLine() {}

    /** Returns a {@code clockwise move} command line that connects like the current one, but reveals no secrets. */
    public static String of(@Nullable TopologyLocation location, NodeCredentialOptions credentials, String option) {
        return format("clockwise move", location, credentials, option);
    }

    /** Like {@link #of}, for {@code clockwise topology rollback}. */
    public static String rollback(TopologyLocation location, NodeCredentialOptions credentials, long version) {
        return format("clockwise topology rollback", location, credentials, Long.toString(version));
    }

    /** Like {@link #of}, for {@code clockwise plan --apply}. */
    public static String applyPlan(TopologyLocation location, NodeCredentialOptions credentials, String change) {
        return format("clockwise plan", location, credentials, change + " --apply");
    }

    private static String format(
            String command, @Nullable TopologyLocation location, NodeCredentialOptions credentials, String option) {
        return command + (location == null ? "" : " -t " + Formatting.shellQuote(location.toArgument()))
                + credentials.toArguments() + " " + option
                + (location != null && location.isRedacted()
                        ? "  # add the credentials and parameters of the URI"
                        : "");
    }
}
