package dev.clockwise.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Error messages for subcommands and flags that have been removed, each with its replacement. */
final class RemovedArguments {

    private static final Map<String, String> ADVICE_BY_COMMAND = Map.of(
            "clockwise bench",
            "run bench/run in a source checkout for timings, or clockwise compare for balance, movement"
                    + " and memory",
            "clockwise check --routers",
            "omit it; routers on several hosts should share a topology through zk:// or etcd:// instead of a file",
            "clockwise compare --no-time",
            "omit it; compare no longer measures time, so its output is always reproducible",
            "clockwise dialects --markdown",
            "read docs/reference/dialects.md, or use --json",
            "clockwise plan --svg",
            "use --html FILE, open the file in a browser and click \"Save picture\"");

    private RemovedArguments() {}

    /**
     * Returns the message for the first removed subcommand or flag among the unrecognized arguments of {@code command}.
     */
    static Optional<String> message(String command, List<String> unknown) {
        return unknown.stream()
                .map(argument -> argument.split("=", 2)[0])
                .filter(name -> ADVICE_BY_COMMAND.containsKey(command + " " + name))
                .map(name -> name + " was removed: " + ADVICE_BY_COMMAND.get(command + " " + name))
                .findFirst();
    }
}
