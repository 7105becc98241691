package dev.clockwise.cli.options;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.text.Wording;
import java.util.regex.Pattern;
import picocli.CommandLine.Model.CommandSpec;

/** What the verbs share where the topology is a Redis Cluster. */
public final class ClusterOptions {
    private static final Pattern SERVER = Pattern.compile("([\\w.-]+|\\[[\\p{XDigit}:.]+]):[1-9][0-9]{0,4}");

    private ClusterOptions() {}

    /** Refuses these options, if one was given. */
    public static void refuse(CommandSpec verb, String why, String... options) {
        for (String option : options) {
            if (verb.commandLine().getParseResult().hasMatchedOption(option)) {
                String names = String.join(" or ", verb.findOption(option).names());
                throw new Fault(names + " does not go with cluster://, because " + why + "; nothing was changed");
            }
        }
    }

    /** Refuses the options of a change that a cluster has no use for. */
    public static void refuseOtherChanges(CommandSpec verb) {
        refuse(verb, "a cluster knows no zones: leave it out", "--zone");
        refuse(verb, "a node's address is its id: write --add NEW --remove OLD", "--address");
        refuse(verb, "a cluster always has its 16,384 slots: leave it out", "--placement");
    }

    /** A server that an option names. */
    public static String server(String option, String text) {
        if (!SERVER.matcher(text).matches() || Integer.parseInt(text.substring(text.lastIndexOf(':') + 1)) > 65_535) {
            throw new Fault(option + " must name a node of a cluster as HOST:PORT (was "
                    + Wording.quoted(text.replaceFirst("(?s).*@", "…@"))
                    + "): the login and TLS come from -t; nothing was changed");
        }
        return text;
    }
}
