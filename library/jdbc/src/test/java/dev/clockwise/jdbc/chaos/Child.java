package dev.clockwise.jdbc.chaos;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.ChildJvm;
import dev.clockwise.testkit.ProcessTree;
import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;

/** The parent's handle of an application or a mover. Each start creates a JVM with its own journal. */
final class Child {

    /** What all children of a run share. */
    record Setup(Path directory, List<String> urls, History history, Random seeds, AtomicInteger lastNumber) {}

    private final String name;
    private final Class<?> mainClass;
    private final Isolation isolation;
    private final Setup setup;
    private @Nullable ProcessTree process;

    Child(String name, Class<?> mainClass, Isolation isolation, Setup setup) {
        this.name = name;
        this.mainClass = mainClass;
        this.isolation = isolation;
        this.setup = setup;
    }

    String name() {
        return name;
    }

    void start() throws IOException {
        int number = setup.lastNumber().incrementAndGet();
        Path journal = Files.createFile(setup.directory().resolve(name + "." + number + ".journal"));
        List<String> command = ChildJvm.command(mainClass, "-Xmx256m", "-XX:-UsePerfData");
        command.addAll(ChildContext.toArguments(journal, number, setup.seeds().nextLong(), isolation, setup.urls()));
        process = new ProcessTree(new ProcessBuilder(command)
                .redirectErrorStream(true)
                .redirectOutput(ProcessBuilder.Redirect.appendTo(
                        setup.directory().resolve(name + ".log").toFile()))
                .start());
        setup.history().follow(name, journal);
    }

    /** Sends SIGKILL if the child is running. */
    void kill() {
        if (process != null) {
            process.kill();
            process = null;
        }
    }

    void pause() {
        runningProcess().pause();
    }

    void resume() {
        runningProcess().resume();
    }

    void send(String command) throws IOException {
        Process root = runningProcess().root();
        root.getOutputStream().write((command + "\n").getBytes(UTF_8));
        root.getOutputStream().flush();
    }

    /** Closes the child's input, and waits until it has exited normally. */
    void stop() throws IOException {
        Process root = runningProcess().root();
        root.getOutputStream().close();
        Waits.until(() -> !root.isAlive());
        assertThat(root.exitValue()).as("the exit code of " + name).isZero();
        process = null;
    }

    void assertNotCrashed() {
        if (process != null && !process.root().isAlive()) {
            throw new AssertionError(name + " has exited with " + process.root().exitValue());
        }
    }

    private ProcessTree runningProcess() {
        if (process == null) {
            throw new IllegalStateException(name + " is not running");
        }
        return process;
    }
}
