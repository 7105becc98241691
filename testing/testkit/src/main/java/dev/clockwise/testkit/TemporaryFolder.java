package dev.clockwise.testkit;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.stream.Stream;

/** A directory that is deleted with its contents when it is closed. */
public record TemporaryFolder(Path path) implements AutoCloseable {
    /** Creates an empty directory whose name contains the purpose. */
    public static TemporaryFolder create(String purpose) {
        return createIn(Path.of(System.getProperty("java.io.tmpdir")), purpose);
    }

    static TemporaryFolder createIn(Path parent, String purpose) {
        try {
            return new TemporaryFolder(Files.createTempDirectory(parent, "clockwise-" + purpose + "-"));
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Override
    public void close() throws IOException {
        if (Files.exists(path)) {
            // A closed topology source may still be finishing a write. After the rename, that cannot add a file.
            Path renamed = Files.move(path, path.resolveSibling(path.getFileName() + ".deleted"));
            try (Stream<Path> files = Files.walk(renamed)) {
                for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
                    Files.deleteIfExists(file);
                }
            }
        }
    }
}
