package dev.clockwise.cli.keys;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.cli.terminal.StandardInput;
import dev.clockwise.cli.terminal.Terminal;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/**
 * A file of keys, and how it is read.
 *
 * @param file {@code -} for standard input
 * @param raw whether its lines are bytes, and not text that a person saved
 */
public record KeySource(Path file, boolean raw) {

    public static KeySource of(Path file, RawOption raw) {
        return new KeySource(file, raw.isGiven());
    }

    public static KeySource standardInput(RawOption raw) {
        return of(Path.of(StandardInput.ARGUMENT), raw);
    }

    public boolean isStandardInput() {
        return file.toString().equals(StandardInput.ARGUMENT);
    }

    /** What messages call it, given the kind of file, such as "key file". */
    public String name(String kind) {
        return isStandardInput() ? StandardInput.NAME : kind + " " + file;
    }

    /** The size in bytes; 0 if it is not known. */
    long size() throws IOException {
        return isStandardInput() ? 0 : Files.size(file);
    }

    InputStream open(String name, Terminal terminal) throws IOException {
        if (isStandardInput()) {
            return terminal.in().take("the keys");
        }
        if (Files.isDirectory(file)) {
            throw new Fault(name + " is a directory: name a file with one key a line");
        }
        try {
            return Files.newInputStream(file);
        } catch (NoSuchFileException e) {
            throw new Fault(name + " does not exist: name a file with one key a line", e);
        }
    }
}
