package dev.clockwise.cli.keys;

import dev.clockwise.cli.terminal.ByteProgress;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import dev.clockwise.mover.traffic.MonitorLogReader;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.topology.internal.document.DocumentFile;
import dev.clockwise.topology.internal.text.TextDecoder;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file of keys and the mode in which to read it.
 *
 * @param file the file, or {@code -} for standard input
 * @param raw whether to read lines as raw bytes, without decoding or normalization
 * @param hashTags inspects each key that is read
 */
public record KeySource(Path file, boolean raw, HashTagWarning hashTags) {

    public KeySource(Path file, boolean raw) {
        this(file, raw, HashTagWarning.NONE);
    }

    public static KeySource of(Path file, RawOption raw) {
        return new KeySource(file, raw.isGiven());
    }

    public static KeySource standardInput(RawOption raw) {
        return of(Path.of(StandardInput.ARGUMENT), raw);
    }

    public KeySource withWarning(HashTagWarning warning) {
        return new KeySource(file, raw, warning);
    }

    public boolean isStandardInput() {
        return file.toString().equals(StandardInput.ARGUMENT);
    }

    /** Returns the name to use in messages. {@code kind} describes the file, such as "key file". */
    public String name(String kind) {
        return isStandardInput() ? StandardInput.NAME : kind + " " + file;
    }

    /** Returns the size in bytes, or 0 if unknown. */
    long size() throws IOException {
        return isStandardInput() ? 0 : Files.size(file);
    }

    /** Decodes the source like a key file, and analyzes it as a MONITOR log with lines of any length. */
    public void readMonitorLog(Terminal terminal, TrafficAnalyzer traffic) {
        try (InputStream bytes = isStandardInput() ? terminal.in().claim("the log") : Files.newInputStream(file);
                ByteProgress progress = new ByteProgress(terminal, "reading the log", size());
                InputStream text = TextDecoder.open(new ProgressInputStream(bytes, () -> {}, progress::advance))) {
            MonitorLogReader.read(text, traffic);
        } catch (IOException e) {
            throw new CliException(name("log") + " could not be read: " + DocumentFile.reason(e), e);
        }
    }

    InputStream open(String name, Terminal terminal) throws IOException {
        if (isStandardInput()) {
            return terminal.in().claim("the keys");
        }
        if (Files.isDirectory(file)) {
            throw new CliException(name + " is a directory: specify a file with one key per line");
        }
        try {
            return Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            throw new CliException(name + " does not exist: specify a file with one key per line", e);
        }
    }
}
