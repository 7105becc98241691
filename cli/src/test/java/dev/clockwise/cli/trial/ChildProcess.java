package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.cli.ClockwiseJvm;
import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.function.ToIntFunction;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A restartable child process. Tests write lines to its standard input, and read lines from its merged standard output
 * and error. It is killed on close, or when this JVM exits.
 */
public final class ChildProcess implements AutoCloseable {

    /** The timeout for all waits in trials. It is long enough that only a hang exceeds it. */
    static final Duration TIMEOUT = Duration.ofMinutes(10);

    private static final String END_OF_OUTPUT = "(the process has ended)";

    private final String name;
    private final ProcessBuilder builder;
    private final Thread shutdownHook = new Thread(this::kill);
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private BlockingQueue<String> unreadLines = new LinkedBlockingQueue<>();
    private volatile Process process;

    ChildProcess(String name, Path directory, List<String> command) throws IOException {
        this.name = name;
        builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLOCKWISE_STATE", directory.resolve(name).toString());
        process = start();
        Runtime.getRuntime().addShutdownHook(shutdownHook);
    }

    /** Returns the command that runs a class of the tests with a small heap. */
    public static List<String> javaCommand(Class<?> mainClass, String... jvmOptions) {
        List<String> options = withArguments(List.of("-XX:-UsePerfData", "-Xms64m", "-Xmx512m"), jvmOptions);
        return ClockwiseJvm.command(mainClass, options.toArray(String[]::new));
    }

    public static List<String> withArguments(List<String> command, String... arguments) {
        return Stream.concat(command.stream(), Stream.of(arguments)).toList();
    }

    /** Polls a condition until it is true, or fails after the timeout. */
    public static void waitUntil(String description, Callable<Boolean> condition) {
        await(description)
                .atMost(TIMEOUT)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    private Process start() throws IOException {
        Process started = builder.start();
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        unreadLines = lines;
        Thread reader = new Thread(() -> {
            try (BufferedReader output = started.inputReader(UTF_8)) {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    log.add(line);
                    lines.add(line);
                }
            } catch (IOException killed) {
                log.add(killed.toString());
            }
            lines.add(END_OF_OUTPUT);
        });
        reader.setDaemon(true);
        reader.start();
        return started;
    }

    void restart() throws IOException {
        process = start();
    }

    String name() {
        return name;
    }

    boolean isAlive() {
        return process.isAlive();
    }

    double cpuSeconds() {
        return process.info().totalCpuDuration().orElseThrow().toMillis() / 1e3;
    }

    /** Returns all lines of output so far, read or not. */
    List<String> output() {
        return List.copyOf(log);
    }

    boolean hasUnreadLines() {
        return !unreadLines.isEmpty();
    }

    /** Writes a line to the standard input of the process. */
    void writeLine(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Skips output until the start of a line matches the regular expression, and returns that line. */
    String awaitLine(String pattern) throws InterruptedException {
        Pattern compiled = Pattern.compile(pattern);
        while (true) {
            String line = nextLine();
            if (line.equals(END_OF_OUTPUT)) {
                throw new AssertionError("no output line started with " + pattern + " before the exit of " + this);
            }
            if (compiled.matcher(line).lookingAt()) {
                return line;
            }
        }
    }

    /** Waits for the process to exit, asserts that its exit code is 0, and returns the unread output. */
    String awaitSuccess() throws InterruptedException {
        return awaitExit(0);
    }

    /** Like {@link #awaitSuccess}, for any exit code. */
    String awaitExit(int code) throws InterruptedException {
        return awaitExit(output -> code);
    }

    /** Like {@link #awaitSuccess}, for an exit code that depends on the unread output. */
    String awaitExit(ToIntFunction<String> expectedCode) throws InterruptedException {
        StringBuilder remainingOutput = new StringBuilder();
        for (String line = nextLine(); !line.equals(END_OF_OUTPUT); line = nextLine()) {
            remainingOutput.append(line).append('\n');
        }
        String output = remainingOutput.toString();
        assertThat(process.waitFor()).as("the exit code of %s", this).isEqualTo(expectedCode.applyAsInt(output));
        return output;
    }

    private String nextLine() throws InterruptedException {
        String line = unreadLines.poll(TIMEOUT.toSeconds(), TimeUnit.SECONDS);
        if (line == null) {
            throw new AssertionError("timed out waiting for output from " + this);
        }
        return line;
    }

    void signal(String signal) throws IOException, InterruptedException {
        assertThat(new ProcessBuilder("sh", "-c", "kill -" + signal + " " + process.pid())
                        .start()
                        .waitFor())
                .as("%s to %s", signal, this)
                .isZero();
    }

    void kill() {
        process.destroyForcibly().onExit().join();
    }

    /** Returns the name and the last lines of output, for failure messages. */
    @Override
    public String toString() {
        return log.stream()
                .skip(Math.max(0, log.size() - 15))
                .collect(Collectors.joining("\n  ", name + ":\n  ", "\n"));
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(shutdownHook);
    }
}
