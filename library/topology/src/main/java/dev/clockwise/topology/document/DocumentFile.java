package dev.clockwise.topology.document;

import java.io.IOException;
import java.io.InputStream;
import java.nio.file.AccessDeniedException;
import java.nio.file.FileSystemException;
import java.nio.file.FileSystemLoopException;
import java.nio.file.Files;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;

/** Reads files whose contents are documents, within {@link TopologyDocument#MAX_BYTES}. Thread-safe. */
public final class DocumentFile {

    private DocumentFile() {}

    /**
     * The bytes of a file.
     *
     * @throws DocumentException if it is missing, a directory, too large, or cannot be read; reported in one line
     */
    public static byte[] read(Path file) {
        String name = file.toString();
        if (name.isEmpty()) {
            throw new DocumentException("the name of a file", "must not be empty: name one");
        }
        if (Files.isDirectory(file)) {
            throw new DocumentException(name, "must be a file (was a directory): name a file in it");
        }
        try (InputStream in = Files.newInputStream(file)) {
            if (Files.isRegularFile(file) && Files.size(file) > TopologyDocument.MAX_BYTES) {
                throw DocumentText.tooLong(name, Files.size(file));
            }
            return read(in, name);
        } catch (IOException e) {
            throw new DocumentException(name, "cannot be read: " + reason(e), e);
        }
    }

    /**
     * The bytes of a stream, which stays open.
     *
     * @throws DocumentException if there are too many, or they cannot be read
     */
    public static byte[] read(InputStream in, String name) {
        try {
            byte[] bytes = in.readNBytes(TopologyDocument.MAX_BYTES + 1);
            if (bytes.length > TopologyDocument.MAX_BYTES) {
                throw DocumentText.tooLong(name, bytes.length);
            }
            return bytes;
        } catch (IOException e) {
            throw new DocumentException(name, "cannot be read: " + reason(e), e);
        }
    }

    /**
     * The text in the bytes of a document, unpacked and decoded, with {@code \n} as its only line end.
     *
     * @throws DocumentException if they are too large or damaged
     */
    public static String text(byte[] bytes, String name) {
        return DocumentText.decode(bytes, name);
    }

    /** What went wrong with a file, for people, without its path. */
    public static String reason(IOException problem) {
        if (problem instanceof NoSuchFileException) {
            return "no such file: check the path";
        }
        if (problem instanceof AccessDeniedException) {
            return "permission denied: check the rights of the file and its directory";
        }
        if (problem instanceof FileSystemLoopException) {
            return "symbolic links form a loop: fix them";
        }
        String reason = problem instanceof FileSystemException e ? e.getReason() : problem.getMessage();
        return reason == null ? problem.getClass().getSimpleName() : reason;
    }
}
