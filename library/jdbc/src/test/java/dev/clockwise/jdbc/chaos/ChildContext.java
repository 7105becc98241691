package dev.clockwise.jdbc.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;

import dev.clockwise.jdbc.Shards;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.file.Path;
import java.sql.SQLException;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import javax.sql.DataSource;

/**
 * What a child gets from its command line.
 *
 * @param number differs between all children of a run, including the replacements of killed ones
 */
record ChildContext(Journal journal, int number, long seed, Pools pools) {

    static List<String> toArguments(Path journal, int number, long seed, Isolation isolation, List<String> urls) {
        List<String> arguments = new ArrayList<>(
                List.of(journal.toString(), String.valueOf(number), String.valueOf(seed), isolation.name()));
        arguments.addAll(urls);
        return arguments;
    }

    /** Also makes any uncaught exception in this JVM a violation. */
    static ChildContext parse(String[] arguments) throws IOException {
        Journal journal = new Journal(Path.of(arguments[0]));
        Thread.setDefaultUncaughtExceptionHandler((thread, failure) -> journal.writeViolation(failure));
        return new ChildContext(
                journal,
                Integer.parseInt(arguments[1]),
                Long.parseLong(arguments[2]),
                Pools.of(List.of(arguments).subList(4, arguments.length), Isolation.valueOf(arguments[3])));
    }

    /** Opens the shards as soon as all databases are reachable. */
    Shards open(Map<String, ? extends DataSource> databases) {
        while (true) {
            try {
                return Shards.open(databases);
            } catch (SQLException e) {
                journal.writeFailure(e);
                sleep(50);
            }
        }
    }

    /** Passes on the lines of the standard input, and returns when the parent closes it or dies. */
    static void readCommands(Consumer<String> handler) {
        new BufferedReader(new InputStreamReader(System.in, UTF_8)).lines().forEach(handler);
    }

    /** Runs a task in a thread that ends with the main thread. */
    static Thread startDaemon(Runnable task) {
        Thread thread = new Thread(task);
        thread.setDaemon(true);
        thread.start();
        return thread;
    }

    static void sleep(long millis) {
        try {
            Thread.sleep(millis);
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
            throw new IllegalStateException(e);
        }
    }
}
