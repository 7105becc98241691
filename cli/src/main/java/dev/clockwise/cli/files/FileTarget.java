package dev.clockwise.cli.files;

import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.file.FileRights;
import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.AccessDeniedException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermissions;

/**
 * A file that appears whole or not at all. It is written as a draft beside its place, and moved there at the end. A file
 * that is replaced keeps its rights. Not thread-safe.
 */
public final class FileTarget implements AutoCloseable {

    private final Path target;
    private final Path place;
    private final Path draft;
    private final OutputStream out;

    /**
     * Begins a file.
     *
     * @param secret whether it may hold passwords or keys; then only its owner may read a new file
     */
    public FileTarget(Path target, boolean secret) {
        this.target = target;
        try {
            Path place = Files.isRegularFile(target) ? target.toRealPath() : target.toAbsolutePath();
            if (Files.isDirectory(place)) {
                throw new IOException("it is a directory");
            }
            // What is there and is no file, such as a pipe or /dev/stdout, is written to as it is.
            boolean whole = Files.isRegularFile(place) || !Files.exists(place);
            this.place = place;
            this.draft = whole
                    ? place.resolveSibling("." + place.getFileName() + "."
                            + ProcessHandle.current().pid())
                    : place;
            this.out = new BufferedOutputStream(
                    whole ? create(draft, secret || Files.exists(place)) : Files.newOutputStream(place), 1 << 16);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private static OutputStream create(Path draft, boolean hidden) throws IOException {
        Files.deleteIfExists(draft); // left by a process that was killed
        if (hidden && draft.getFileSystem().supportedFileAttributeViews().contains("posix")) {
            Files.createFile(draft, PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rw-------")));
        } else {
            Files.createFile(draft);
        }
        return Files.newOutputStream(draft, StandardOpenOption.WRITE, LinkOption.NOFOLLOW_LINKS);
    }

    /** Whether this is no regular file, so that it may be the terminal. */
    public boolean isDevice() {
        return draft.equals(place);
    }

    /** Writes text in UTF-8. */
    public void write(String text) {
        write(text.getBytes(StandardCharsets.UTF_8));
    }

    public void write(byte[] bytes) {
        try {
            out.write(bytes);
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Puts what was written in its place. */
    public void commit() {
        try {
            out.close();
            if (!draft.equals(place)) {
                if (Files.exists(place)) {
                    FileRights.copy(place, draft);
                }
                Files.move(draft, place, StandardCopyOption.REPLACE_EXISTING, StandardCopyOption.ATOMIC_MOVE);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    /** Leaves nothing behind unless {@link #commit} was called. */
    @Override
    public void close() {
        try {
            out.close();
            if (!draft.equals(place)) {
                Files.deleteIfExists(draft);
            }
        } catch (IOException e) {
            throw failed(e);
        }
    }

    private Fault failed(IOException e) {
        String reason = e instanceof NoSuchFileException
                ? "its folder does not exist"
                : e instanceof AccessDeniedException ? "permission denied" : String.valueOf(e.getMessage());
        String kept = Files.exists(target) ? "the file is as it was" : "no file was written";
        return new Fault("could not write " + target + " (" + reason + "): " + kept, e);
    }
}
