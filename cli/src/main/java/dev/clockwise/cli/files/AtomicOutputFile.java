package dev.clockwise.cli.files;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.topology.internal.file.AtomicFile;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/**
 * An output file of a command. It is written as an {@link AtomicFile}, unless it is a special file such as a pipe or
 * {@code /dev/stdout}. Methods throw {@link CliException}. Not thread-safe.
 */
public final class AtomicOutputFile implements AutoCloseable {

    private final Path target;
    private final @Nullable AtomicFile file;
    private final OutputStream out;

    /**
     * Opens a writer for the target file.
     *
     * @param secret whether the content may include passwords or keys; if so, a new file is readable only by its owner
     */
    public AtomicOutputFile(Path target, boolean secret) {
        this.target = target;
        try {
            if (Files.isDirectory(target)) {
                throw new IOException("it is a directory");
            } else if (Files.isRegularFile(target)) {
                file = new AtomicFile(target.toRealPath(), true);
            } else {
                file = Files.exists(target) ? null : new AtomicFile(target, secret);
            }
            out = file == null ? new BufferedOutputStream(Files.newOutputStream(target), 1 << 16) : file.out();
        } catch (IOException e) {
            throw writeError(e);
        }
    }

    /** Returns whether the target is a special file, such as a pipe or the terminal. */
    public boolean isSpecialFile() {
        return file == null;
    }

    /** Writes text in UTF-8. */
    public void write(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    public void write(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw writeError(e);
        }
    }

    /** Replaces the target with the content. */
    public void commit() {
        try {
            if (file == null) {
                out.flush();
            } else {
                file.commit();
            }
        } catch (IOException e) {
            throw writeError(e);
        }
    }

    /** Closes the writer. Uncommitted content is discarded, unless the target is a special file. */
    @Override
    public void close() {
        try {
            if (file == null) {
                out.close();
            } else {
                file.close();
            }
        } catch (IOException e) {
            throw writeError(e);
        }
    }

    private CliException writeError(IOException e) {
        String reason = e instanceof NoSuchFileException
                ? "its directory does not exist"
                : e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
        String outcome = Files.exists(target) ? "the file is unchanged" : "no file was written";
        return new CliException("could not write " + target + " (" + reason + "): " + outcome, e);
    }
}
