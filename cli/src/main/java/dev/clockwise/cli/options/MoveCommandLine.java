package dev.clockwise.cli.options;

import dev.clockwise.topology.text.Formatting;
import org.jspecify.annotations.Nullable;

/** Formats the {@code clockwise move} commands that messages suggest. */
public final class MoveCommandLine {
    private MoveCommandLine() {}

    /** Returns a {@code clockwise move} command line that connects like the current one, but reveals no secrets. */
    public static String of(@Nullable TopologyLocation location, NodeCredentialOptions credentials, String option) {
        return "clockwise move" + (location == null ? "" : " -t " + Formatting.shellQuote(location.toArgument()))
                + credentials.toArguments() + " " + option
                + (location != null && location.isRedacted()
                        ? "  # add the credentials and parameters of the URI"
                        : "");
    }
}
