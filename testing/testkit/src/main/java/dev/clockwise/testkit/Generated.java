package dev.clockwise.testkit;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;

/** Checks that generated files in the repository are up to date. {@code -Dclockwise.write=true} regenerates them. */
public final class Generated {

    private static final String WRITE_PROPERTY = "clockwise.write";

    private Generated() {}

    /** Asserts that {@code file} contains exactly {@code content}, which {@code test} has generated. */
    public static void check(Path file, String content, Class<?> test) throws IOException {
        if (Boolean.getBoolean(WRITE_PROPERTY)) {
            Files.writeString(file, content);
        }
        assertThat(Files.readString(file))
                .as(
                        "%s is out of date; regenerate it with: mvn -q -Dfast -pl cli -am test -Dtest=%s"
                                + " -Dsurefire.failIfNoSpecifiedTests=false -D%s=true",
                        file, test.getSimpleName(), WRITE_PROPERTY)
                .isEqualTo(content);
    }

    /** Resolves a path against the repository root, from any module's directory. */
    public static Path path(String fromRoot) {
        Path start = Path.of("").toAbsolutePath();
        for (Path directory = start; directory != null; directory = directory.getParent()) {
            if (Files.isDirectory(directory.resolve(".mvn"))) {
                return directory.resolve(fromRoot);
            }
        }
        throw new IllegalStateException(start + " is not inside the repository");
    }
}
