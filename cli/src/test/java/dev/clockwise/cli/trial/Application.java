package dev.clockwise.cli.trial;

import static java.util.Objects.requireNonNull;

import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Drives one of the {@link ApplicationScripts}, and expects every request to succeed. The expected state is kept here, so
 * it survives restarts of the script. Not thread-safe.
 */
abstract class Application implements AutoCloseable {
    private final Path directory;
    private final String script;
    private final List<ChildProcess> processes = new ArrayList<>();
    private @Nullable ChildProcess client;

    /** The script is a file name, optionally followed by arguments. */
    Application(Path directory, String script) {
        this.directory = directory;
        this.script = script;
    }

    /** Starts the application against a server or a router. */
    void start(int port) throws Exception {
        client = startScript(port);
    }

    /** Sends a few requests, and checks their results. */
    abstract void runRound() throws Exception;

    /** Checks the outcome of all rounds so far. */
    abstract void verify() throws Exception;

    /** Stops the application for a restart. Call {@link #verify} first. */
    void stop() throws Exception {
        client().kill();
    }

    final ChildProcess client() {
        return requireNonNull(client);
    }

    final JsonNode request(String line) throws Exception {
        return ApplicationScripts.request(client(), line);
    }

    /** Returns the file to which a worker appends the id of each job that it runs. */
    final Path jobLog() {
        return directory.resolve(script + ".jobs");
    }

    final ChildProcess startScript(int port, String... arguments) throws Exception {
        ChildProcess process = ApplicationScripts.start(script, port, jobLog(), arguments);
        processes.add(process);
        return process;
    }

    @Override
    public final String toString() {
        return script;
    }

    @Override
    public final void close() {
        processes.forEach(ChildProcess::close);
    }
}
