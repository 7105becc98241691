package dev.clockwise.testkit;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * A third-party server process run for a test, with a temporary directory that contains its log.
 *
 * <p>It runs from {@link #start} until {@link #close} or a normal JVM exit. Thread-safe once started.
 */
public final class RunningPeer implements AutoCloseable {

    private static final Set<RunningPeer> OPEN_PEERS = ConcurrentHashMap.newKeySet();

    static {
        Runtime.getRuntime().addShutdownHook(new Thread(() -> OPEN_PEERS.forEach(RunningPeer::closeAtExit)));
    }

    /** Checks whether a server has finished starting. */
    @FunctionalInterface
    public interface ReadinessProbe {

        /**
         * Returns whether the server responds.
         *
         * @throws IOException if it does not, which is treated as false
         */
        boolean isReady() throws IOException;
    }

    private final Path executable;
    private final Path directory;
    private @Nullable Process process;

    /**
     * Prepares to run an executable. Skips or fails the calling test if it is not installed; see {@link Peer#require}.
     *
     */
    public RunningPeer(String executable) {
        this(Peer.named(executable).require());
    }

    /** Prepares to run the executable at this path. */
    public RunningPeer(Path executable) {
        this.executable = executable;
        directory = TemporaryFolder.create("peer").path();
        OPEN_PEERS.add(this);
    }

    /** Returns the working directory, which is deleted on close. */
    public Path directory() {
        return directory;
    }

    private Path log() {
        return directory.resolve("log");
    }

    /**
     * Starts the process and waits until it is ready.
     *
     * @param probe polled until it returns true
     * @param arguments the command-line arguments
     * @throws IOException if the process exits or is not ready within 30 seconds; the message includes its log
     * @throws InterruptedException if the calling thread is interrupted
     */
    public void start(ReadinessProbe probe, List<String> arguments) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(List.of(executable.toString()));
        command.addAll(arguments);
        Process started = new ProcessBuilder(command)
                .directory(directory.toFile())
                .redirectErrorStream(true)
                .redirectOutput(log().toFile())
                .start();
        process = started;
        long startNanos = System.nanoTime();
        while (!isReady(probe)) {
            if (started.waitFor(20, TimeUnit.MILLISECONDS)) {
                throw new IOException(
                        executable + " exited with " + started.exitValue() + ": " + Files.readString(log()));
            }
            if (System.nanoTime() - startNanos > Waits.TIMEOUT.toNanos()) {
                throw new IOException(executable + " did not respond within " + Waits.TIMEOUT.toSeconds() + " s: "
                        + Files.readString(log()));
            }
        }
    }

    private static boolean isReady(ReadinessProbe probe) {
        try {
            return probe.isReady();
        } catch (IOException notYet) {
            return false;
        }
    }

    /**
     * Returns the process.
     *
     * @throws IllegalStateException if it has not been started
     */
    public ProcessHandle process() {
        Process started = process;
        if (started == null) {
            throw new IllegalStateException(executable + " was not started");
        }
        return started.toHandle();
    }

    private void closeAtExit() {
        try {
            close();
        } catch (IOException e) {
            System.err.println("could not delete the files of " + executable + ": " + e);
        }
    }

    /** Kills the process and its descendants, waits for them to exit and deletes the directory. Idempotent. */
    @Override
    public void close() throws IOException {
        Process started = process;
        if (started != null) {
            List<ProcessHandle> children = started.descendants().toList();
            started.destroyForcibly().onExit().join();
            for (ProcessHandle child : children) {
                child.destroyForcibly();
                child.onExit().join();
            }
        }
        OPEN_PEERS.remove(this);
        new TemporaryFolder(directory).close();
    }
}
