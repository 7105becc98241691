package dev.clockwise.cli;

import java.util.List;
import java.util.Map;
import java.util.Optional;

/** What replaces the verbs and flags that earlier versions had. */
final class Replacements {

    private static final Map<String, String> BY_COMMAND = Map.of(
            "clockwise bench",
            "run bench/run in a checkout for times, or clockwise compare for balance, movement and memory",
            "clockwise check --routers",
            "leave it out; routers on several hosts should share a topology in zk:// or etcd://, not a file",
            "clockwise compare --no-time",
            "leave it out; compare times nothing, so equal input always gives equal output",
            "clockwise dialects --markdown",
            "read docs/dialects.md, or use --json",
            "clockwise plan --svg",
            "use --html FILE, and press Save picture on that page");

    private Replacements() {}

    /** The message for the first removed verb or flag among the arguments that {@code command} does not know. */
    static Optional<String> message(String command, List<String> unknown) {
        return unknown.stream()
                .map(argument -> argument.split("=", 2)[0])
                .filter(name -> BY_COMMAND.containsKey(command + " " + name))
                .map(name -> name + " was removed: " + BY_COMMAND.get(command + " " + name))
                .findFirst();
    }
}
