package dev.clockwise.cli.files;

import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/** Discovers the current user's other Clockwise processes through the temporary directories that they create. */
public final class RuntimeDirectories {

    private RuntimeDirectories() {}

    /**
     * Reads the named file from each temporary directory with the given prefix, and returns the contents by directory.
     */
    public static Map<Path, String> read(String prefix, String fileName) {
        Map<Path, String> contents = new TreeMap<>();
        try (DirectoryStream<Path> directories =
                Files.newDirectoryStream(Path.of(System.getProperty("java.io.tmpdir")), prefix + "*")) {
            for (Path directory : directories) {
                readIfOwnedByUser(directory, fileName).ifPresent(text -> contents.put(directory, text));
            }
        } catch (IOException ignored) {
            // No temporary directory, so there is nothing to discover.
        }
        return contents;
    }

    /**
     * Reads the file only if the current user owns the directory, because any user can create a directory with a
     * matching name.
     */
    private static Optional<String> readIfOwnedByUser(Path directory, String fileName) {
        try {
            Path probe = Files.createTempFile("clockwise-", "");
            try {
                return Files.getOwner(directory, LinkOption.NOFOLLOW_LINKS).equals(Files.getOwner(probe))
                        ? Optional.of(Files.readString(directory.resolve(fileName)))
                        : Optional.empty();
            } finally {
                Files.delete(probe);
            }
        } catch (IOException processExited) {
            return Optional.empty();
        }
    }
}
