package dev.clockwise.testkit.report;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * A file of tab-separated rows, to which several JVMs append.
 *
 * @param path null if no report was requested
 */
record ReportFile(@Nullable Path path) {

    static ReportFile named(String name) {
        String directory = System.getenv("CLOCKWISE_REPORT");
        return new ReportFile(directory == null ? null : Path.of(directory, name));
    }

    boolean isRequested() {
        return path != null;
    }

    void append(Object... fields) {
        if (path == null) {
            return;
        }
        String row = Stream.of(fields)
                .map(field -> field.toString().replaceAll("\\s+", " ").strip())
                .collect(Collectors.joining("\t", "", "\n"));
        try {
            Files.writeString(path, row, StandardOpenOption.CREATE, StandardOpenOption.APPEND);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
