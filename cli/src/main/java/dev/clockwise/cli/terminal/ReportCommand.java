package dev.clockwise.cli.terminal;

import dev.clockwise.server.json.Json;
import java.util.concurrent.Callable;
import java.util.function.Supplier;
import picocli.CommandLine.Option;

/** Base class for subcommands that print their result as text or, with {@code --json}, as one JSON document. */
public abstract class ReportCommand implements Callable<Integer> {
    protected final Terminal terminal;

    @Option(names = "--json", description = "Print the result as JSON.")
    protected boolean json;

    protected ReportCommand(Terminal terminal) {
        this.terminal = terminal;
    }

    /** Prints the result in the requested format. */
    protected void print(Runnable text, Supplier<? extends Record> document) {
        if (json) {
            Json.write(terminal.out(), document.get());
        } else {
            text.run();
        }
    }

    /** Prints text unless JSON was requested. A closed pipe does not stop the command. */
    protected void printUnlessJson(Runnable text) {
        if (!json) {
            terminal.printIgnoringBrokenPipe(text);
        }
    }
}
