package dev.clockwise.cli.trial;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Peer;
import java.io.IOException;
import java.net.URL;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/**
 * Runs the scripts in the {@code applications} resources, which use real frameworks with their default settings.
 *
 * <p>A script connects to {@code REDIS_PORT}, and answers each line on standard input with "ok" and a JSON value. If a call
 * fails, it exits, or answers {@code enqueue ID} with the error instead of null. With the argument "work", it is a worker,
 * which appends the ID of each job to {@code JOB_LOG}.
 */
final class ApplicationScripts {
    private ApplicationScripts() {}

    /** The script is a file name, optionally followed by arguments. */
    static ChildProcess start(String script, int port, Path jobLog, String... arguments) throws Exception {
        List<String> words = List.of(script.split(" ", -1));
        String file = words.get(0);
        List<String> command = new ArrayList<>(List.of("env", "REDIS_PORT=" + port, "JOB_LOG=" + jobLog));
        command.addAll(
                switch (file.substring(file.indexOf('.'))) {
                    case ".js" -> List.of("NODE_PATH=" + Peer.nodePath(), "node");
                    case ".php" -> List.of("php");
                    case ".py" -> List.of(pythonFor(file), "-B");
                    case ".rb" -> List.of("/usr/bin/ruby");
                    default -> throw new IllegalArgumentException("no interpreter for " + file);
                });
        URL resource = requireNonNull(ApplicationScripts.class.getResource("applications/" + file), file);
        command.add(Path.of(resource.toURI()).toString());
        command.addAll(words.subList(1, words.size()));
        return new ChildProcess(
                script, requireNonNull(jobLog.getParent()), ChildProcess.withArguments(command, arguments));
    }

    /** Returns the interpreter for a Python script. Celery is installed in an environment of its own. */
    static String pythonFor(String script) {
        return script.startsWith("celery_")
                ? Peer.named("celery").require().resolveSibling("python3").toString()
                : "/usr/bin/python3";
    }

    static JsonNode request(ChildProcess script, String line) throws IOException, InterruptedException {
        assertThat(script.isAlive()).as("%s", script).isTrue();
        script.writeLine(line);
        return JsonMapper.shared().readTree(script.awaitLine("ok ").substring("ok ".length()));
    }
}
