package dev.clockwise.cli.chaos;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A network namespace with one address, one directory and one process. Operations that do not apply to the process's
 * state do nothing, so that faults may overlap. Not thread-safe.
 */
final class Machine {
    static final String DOMAIN = ".machines.chaos.test";

    private final String name;
    private final String zone;
    private final long namespacePid;
    private final Path directory;
    private final List<Instant> starts = new ArrayList<>();
    private List<String> command = List.of();
    private @Nullable Process process;
    private List<String> foreignCommand = List.of();
    private String address;
    private Instant movedAt = Instant.MIN;
    private Instant foreignAt = Instant.MIN;
    private boolean paused;
    private Instant wipedAt = Instant.MIN;

    Machine(String name, String zone, String address, long namespacePid, Path directory) {
        this.name = name;
        this.zone = zone;
        this.address = address;
        this.namespacePid = namespacePid;
        this.directory = directory;
    }

    String zone() {
        return zone;
    }

    String address() {
        return address;
    }

    void setAddress(String newAddress) {
        address = newAddress;
        movedAt = Instant.now();
    }

    String hostName() {
        return name + DOMAIN;
    }

    long namespacePid() {
        return namespacePid;
    }

    Path file(String fileName) {
        return directory.resolve(fileName);
    }

    /** Starts a command, which {@link #start()} repeats after a crash. */
    void start(List<String> newCommand) throws IOException {
        command = newCommand;
        start();
    }

    void start() throws IOException {
        if (!isAlive()) {
            ProcessBuilder builder = new ProcessBuilder("nsenter", "--net", "--target", "" + namespacePid)
                    .directory(directory.toFile())
                    .redirectErrorStream(true)
                    .redirectOutput(ProcessBuilder.Redirect.appendTo(file("log").toFile()));
            builder.command().addAll(isForeign() ? foreignCommand : command);
            builder.environment().put("CLOCKWISE_STATE", file("state").toString());
            process = builder.start();
            paused = false;
            starts.add(Instant.now());
        }
    }

    /** Replaces the process with another one, also after a crash, until {@link #endForeign}. */
    void startForeign(List<String> newCommand) throws IOException {
        kill();
        foreignCommand = newCommand;
        foreignAt = Instant.now();
        start();
    }

    void endForeign() throws IOException {
        kill();
        foreignCommand = List.of();
        start();
    }

    boolean isForeign() {
        return !foreignCommand.isEmpty();
    }

    boolean isAlive() {
        return process != null && process.isAlive();
    }

    /** Returns whether the process is alive and not paused. */
    boolean isRunning() {
        return isAlive() && !paused;
    }

    int exitCode() {
        return requireNonNull(process).exitValue();
    }

    void setPaused(boolean pause) throws IOException, InterruptedException {
        if (process != null && isAlive() && paused != pause) {
            new ProcessBuilder("sh", "-c", "kill -" + (pause ? "STOP " : "CONT ") + process.pid())
                    .start()
                    .waitFor();
            paused = pause;
        }
    }

    void kill() {
        if (process != null) {
            process.destroyForcibly().onExit().join();
        }
    }

    /** Sends SIGTERM, and kills the process if it is still alive after a grace period, as a supervisor does. */
    void terminate() throws IOException, InterruptedException {
        if (process != null) {
            setPaused(false);
            process.destroy();
            process.waitFor(10, TimeUnit.SECONDS);
            kill();
        }
    }

    /** Deletes the snapshot and the append-only files of a stopped Redis server. Its configuration stays. */
    void deleteData() throws IOException {
        try (Stream<Path> files = Files.walk(directory)) {
            for (Path file : files.filter(each -> each.toString().matches(".*\\.(rdb|aof|manifest)"))
                    .toList()) {
                Files.delete(file);
            }
        }
    }

    /** Like {@link #deleteData}, for a fault that excuses the loss of the server's keys. */
    void loseDisk() throws IOException {
        deleteData();
        wipedAt = Instant.now();
    }

    boolean hasStartedSince(Instant time) {
        return hasStartedBetween(time, Instant.MAX);
    }

    boolean hasStartedBetween(Instant from, Instant to) {
        return starts.stream().anyMatch(time -> time.isAfter(from) && time.isBefore(to));
    }

    boolean hasMovedSince(Instant time) {
        return movedAt.isAfter(time);
    }

    boolean wasForeignSince(Instant time) {
        return foreignAt.isAfter(time);
    }

    boolean hasLostDiskSince(Instant time) {
        return wipedAt.isAfter(time);
    }

    /** Returns the output of all processes that have run here. */
    String log() {
        try {
            return Files.exists(file("log")) ? Files.readString(file("log"), ISO_8859_1) : "";
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public String toString() {
        return name;
    }
}
