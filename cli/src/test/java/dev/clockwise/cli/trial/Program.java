package dev.clockwise.cli.trial;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.BufferedReader;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Queue;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** A process that can be started again. Its output and its errors come as one stream of lines. */
public final class Program implements AutoCloseable {

    /** Only what hangs takes so long.  */
    static final Duration PATIENCE = Duration.ofMinutes(10);

    private static final String END = "(the process has ended)";

    private final String name;
    private final ProcessBuilder builder;
    private final Thread atExit = new Thread(this::kill);
    private final Queue<String> log = new ConcurrentLinkedQueue<>();
    private BlockingQueue<String> unread = new LinkedBlockingQueue<>();
    private volatile Process process;

    Program(String name, Path folder, List<String> command) throws IOException {
        this.name = name;
        builder = new ProcessBuilder(command).redirectErrorStream(true);
        builder.environment().put("CLOCKWISE_STATE", folder.resolve(name).toString());
        process = start();
        Runtime.getRuntime().addShutdownHook(atExit);
    }

    /** The command for a class of this JVM's class path. Many share the machine, so it starts cheaply. */
    public static List<String> java(Class<?> main, String... options) {
        return java(System.getProperty("java.class.path"), main, options);
    }

    /** Returns the same command for another class path. */
    static List<String> java(String classPath, Class<?> main, String... options) {
        List<String> command = new ArrayList<>(List.of(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC",
                "-XX:-UsePerfData",
                "-Xms64m",
                "-Xmx512m",
                "-cp",
                classPath));
        command.addAll(List.of(options));
        command.add(main.getName());
        return command;
    }

    public static List<String> with(List<String> command, String... arguments) {
        return Stream.concat(command.stream(), Stream.of(arguments)).toList();
    }

    public static void until(String what, Callable<Boolean> condition) {
        await(what)
                .atMost(PATIENCE)
                .pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .until(condition);
    }

    private Process start() throws IOException {
        Process started = builder.start();
        BlockingQueue<String> lines = new LinkedBlockingQueue<>();
        unread = lines;
        Thread reader = new Thread(() -> {
            try (BufferedReader output = started.inputReader(UTF_8)) {
                for (String line = output.readLine(); line != null; line = output.readLine()) {
                    log.add(line);
                    lines.add(line);
                }
            } catch (IOException killed) {
                log.add(killed.toString());
            }
            lines.add(END);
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

    boolean hasUnreadLines() {
        return !unread.isEmpty();
    }

    void report(String line) throws IOException {
        process.getOutputStream().write((line + "\n").getBytes(UTF_8));
        process.getOutputStream().flush();
    }

    /** Skips lines until one begins with the pattern, and returns that. */
    String awaitLine(String pattern) throws InterruptedException {
        Pattern wanted = Pattern.compile(pattern);
        while (true) {
            String line = nextLine();
            if (line.equals(END)) {
                throw new AssertionError("no line began with " + pattern + " before the end of " + this);
            }
            if (wanted.matcher(line).lookingAt()) {
                return line;
            }
        }
    }

    /** Waits for the exit code 0. Returns the lines that were not read before. */
    String awaitSuccess() throws InterruptedException {
        StringBuilder rest = new StringBuilder();
        for (String line = nextLine(); !line.equals(END); line = nextLine()) {
            rest.append(line).append('\n');
        }
        assertThat(process.waitFor()).as("the exit code of %s", this).isZero();
        return rest.toString();
    }

    private String nextLine() throws InterruptedException {
        String line = unread.poll(PATIENCE.toSeconds(), TimeUnit.SECONDS);
        if (line == null) {
            throw new AssertionError("nothing more comes from " + this);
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

    /** Its name and its last lines. */
    @Override
    public String toString() {
        return log.stream()
                .skip(Math.max(0, log.size() - 15))
                .collect(Collectors.joining("\n  ", name + ":\n  ", "\n"));
    }

    @Override
    public void close() {
        kill();
        Runtime.getRuntime().removeShutdownHook(atExit);
    }
}
