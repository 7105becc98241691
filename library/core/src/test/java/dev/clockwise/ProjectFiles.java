package dev.clockwise;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Reads project files for tests that verify the documentation. */
public final class ProjectFiles {

    private ProjectFiles() {}

    /** Reads a file by its path from the project root, regardless of the module in which the test runs. */
    public static String read(String name) {
        Path start = Path.of("").toAbsolutePath();
        for (Path folder = start; folder != null; folder = folder.getParent()) {
            Path file = folder.resolve(name);
            if (Files.isRegularFile(file)) {
                try {
                    return Files.readString(file);
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        }
        throw new AssertionError(name + " is not to be found from " + start + " upwards");
    }
}
