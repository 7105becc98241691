package dev.clockwise.topology.internal.document;

import dev.clockwise.topology.document.DocumentException;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads document files of up to {@link TopologyDocument#MAX_BYTES} bytes. Thread-safe. */
public final class DocumentFile {

    private DocumentFile() {}

    /**
     * Reads all bytes of a file.
     *
     * @throws DocumentException if the file is missing, a directory, too large or unreadable
     */
    public static byte[] read(Path file) {
        String name = file.toString();
        if (name.isEmpty()) {
            throw new DocumentException("the file name", "must not be empty: specify a file");
        }
        if (Files.isDirectory(file)) {
            throw new DocumentException(name, "must be a file (was a directory): specify a file in it");
        }
        try (InputStream in = Files.newInputStream(file)) {
            if (Files.isRegularFile(file) && Files.size(file) > TopologyDocument.MAX_BYTES) {
                throw DocumentText.tooLargeError(name, Files.size(file));
            }
            return read(in, name);
        } catch (IOException e) {
            throw new DocumentException(name, "cannot be read: " + reason(e), e);
        }
    }

    /**
     * Reads all bytes of a stream without closing it.
     *
     * @throws DocumentException if the stream is too long or cannot be read
     */
    public static byte[] read(InputStream in, String name) {
        try {
            byte[] bytes = in.readNBytes(TopologyDocument.MAX_BYTES + 1);
            if (bytes.length > TopologyDocument.MAX_BYTES) {
                throw DocumentText.tooLargeError(name, bytes.length);
            }
            return bytes;
        } catch (IOException e) {
            throw new DocumentException(name, "cannot be read: " + reason(e), e);
        }
    }

    /** Returns a human-readable description of an I/O failure, without the file's path. */
    public static String reason(IOException problem) {
        if (problem instanceof NoSuchFileException) {
            return "no such file: check the path";
        }
        if (problem instanceof AccessDeniedException) {
            return "permission denied: check the permissions of the file and its directory";
        }
        if (problem instanceof FileSystemLoopException) {
            return "symbolic links form a loop: fix them";
        }
        String reason = problem instanceof FileSystemException e ? e.getReason() : problem.getMessage();
        return reason == null ? problem.getClass().getSimpleName() : reason;
    }
}
