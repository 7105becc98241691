package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.internal.text.Runbook;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;

/**
 * Runs the {@code sh} blocks of a runbook in Bash, in order and as printed. Prompts are answered with yes. The test
 * sets the runbook's variables, and performs the steps that have no command, such as starting a server.
 */
final class RunbookRun {

    private static final Pattern BLOCK = Pattern.compile("(?s)```sh\n(.*?)```");
    private static final String PREAMBLE = "set -euo pipefail\nclockwise() { "
            + ClockwiseJvm.shellCommand(ClockwiseJvm.command(RunbookRun.class, "-Xmx256m"))
            + " \"$@\"; }\nserver_cli() { redis-cli -e -u \"$@\"; }\n";

    private final Deque<String> blocks = new ArrayDeque<>();
    private final ProcessBuilder shell;
    private final Path output;

    /** Prepares a run whose working directory is {@code folder}. */
    RunbookRun(Runbook runbook, Path folder) throws IOException {
        BLOCK.matcher(Files.readString(Path.of("..", runbook.toString())))
                .results()
                .forEach(block -> blocks.add(block.group(1).stripIndent()));
        output = Files.createTempFile(folder, "runbook", ".log");
        shell = new ProcessBuilder()
                .directory(folder.toFile())
                .redirectErrorStream(true)
                .redirectOutput(output.toFile());
        set("CLOCKWISE_ASK", "loopback");
        set("NODE_OPTIONS", "");
    }

    RunbookRun set(String variable, Object value) {
        shell.environment().put(variable, value.toString());
        return this;
    }

    /** Sets the routers that {@code status} queries, as comma-separated URLs. */
    RunbookRun setAdmins(String urls) {
        return set("ADMIN_OPTIONS", "--admin " + urls);
    }

    /** Runs the next block, asserts that all its commands succeed, and returns their output. */
    String runNext() throws IOException, InterruptedException {
        String printed = run(blocks.getFirst());
        blocks.removeFirst();
        return printed;
    }

    /** Repeats the next block until it succeeds, for a step in which the operator waits. */
    void awaitNext() {
        Waits.eventually(this::runNext);
    }

    /** Skips a block that does not apply to this fleet, and asserts that it is the expected one. */
    void skipNext(String expectedText) {
        assertThat(blocks.removeFirst()).contains(expectedText);
    }

    void assertFinished() {
        assertThat(blocks).as("blocks that were not run").isEmpty();
    }

    private String run(String block) throws IOException, InterruptedException {
        Process process = shell.command("bash", "-c", PREAMBLE + block).start();
        try {
            process.getOutputStream().close();
            boolean succeeded =
                    process.waitFor(2L * Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS) && process.exitValue() == 0;
            String printed = Files.readString(output);
            assertThat(succeeded).as("%s%s", block, printed).isTrue();
            return printed;
        } finally {
            process.descendants().forEach(ProcessHandle::destroyForcibly);
            process.destroyForcibly();
        }
    }

    /** Runs {@code clockwise} at a terminal whose user confirms. */
    public static void main(String[] arguments) {
        CommandRun run = CommandRun.typing(new ByteArrayInputStream("y\n".getBytes(UTF_8)), arguments);
        System.out.print(run.text());
        System.err.print(run.err());
        System.exit(run.code());
    }
}
