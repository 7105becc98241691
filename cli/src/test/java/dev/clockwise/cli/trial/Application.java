package dev.clockwise.cli.trial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Peer;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Drives a script in the {@code applications} resources, which uses a real framework with its default settings.
 *
 * <p>A script connects to {@code REDIS_PORT}, answers each line on standard input with "ok" and a JSON value, and exits
 * if a call fails. The expected state is kept here, so it survives restarts of the script. Not thread-safe.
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
        requireNonNull(client).kill();
    }

    final JsonNode request(String line) throws Exception {
        ChildProcess process = requireNonNull(client);
        assertThat(process.isAlive()).as("%s", process).isTrue();
        process.writeLine(line);
        return JsonMapper.shared().readTree(process.awaitLine("ok ").substring("ok ".length()));
    }

    /** Returns the file to which a worker appends the id of each job that it runs. */
    final Path jobLog() {
        return directory.resolve(script + ".jobs");
    }

    final ChildProcess startScript(int port, String... arguments) throws Exception {
        List<String> words = List.of(script.split(" ", -1));
        String file = words.get(0);
        List<String> command = new ArrayList<>(List.of("env", "REDIS_PORT=" + port, "JOB_LOG=" + jobLog()));
        command.addAll(
                switch (file.substring(file.indexOf('.'))) {
                    case ".js" -> List.of("NODE_PATH=" + Peer.nodePath(), "node");
                    case ".php" -> List.of("php");
                    case ".py" -> List.of("/usr/bin/python3", "-B");
                    case ".rb" -> List.of("/usr/bin/ruby");
                    default -> throw new IllegalArgumentException("no interpreter for " + file);
                });
        URL resource = requireNonNull(Application.class.getResource("applications/" + file), file);
        command.add(Path.of(resource.toURI()).toString());
        command.addAll(words.subList(1, words.size()));
        ChildProcess process = new ChildProcess(script, directory, ChildProcess.withArguments(command, arguments));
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
