package dev.clockwise.consumers;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/** A process whose output goes to a file in its working directory. */
final class LoggedProcess implements AutoCloseable {

    private final Path log;
    private final Process process;

    LoggedProcess(Path directory, List<String> command) throws IOException {
        log = Files.createTempFile(directory, "output", ".log");
        ProcessBuilder builder = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log.toFile());
        builder.environment().put("CLOCKWISE_STATE", directory.resolve("state").toString());
        process = builder.start();
    }

    /** Starts a JVM with options for a short run. */
    static LoggedProcess startJava(Path directory, List<String> arguments) throws IOException {
        List<String> command = new ArrayList<>(List.of(
                Path.of(Release.property("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-XX:+UseSerialGC"));
        command.addAll(arguments);
        return new LoggedProcess(directory, command);
    }

    /** Returns the output so far. */
    String output() throws IOException {
        return new String(Files.readAllBytes(log), StandardCharsets.UTF_8);
    }

    boolean isAlive() {
        return process.isAlive();
    }

    /** Waits for exit code 0, and returns the output. */
    String awaitSuccess() throws IOException, InterruptedException {
        assertThat(awaitExit()).as("exit code after:%n%s", output()).isZero();
        return output();
    }

    /** Waits for any other exit code, and returns the output. */
    String awaitFailure() throws IOException, InterruptedException {
        assertThat(awaitExit()).as("exit code after:%n%s", output()).isNotZero();
        return output();
    }

    private int awaitExit() throws InterruptedException {
        try {
            return process.waitFor();
        } finally {
            close(); // a test timeout interrupts the wait
        }
    }

    @Override
    public void close() {
        process.destroyForcibly().onExit().join();
    }
}
