package dev.clockwise.cli.files;

import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/**
 * The output files of one command. No file is replaced until all have been written and {@link #commit} is called. Not
 * thread-safe.
 */
public final class OutputFiles implements AutoCloseable {

    private final Map<String, AtomicOutputFile> writers = new LinkedHashMap<>();

    /**
     * Opens a writer for each requested file.
     *
     * @param inputs the command's input files, which must not be overwritten
     * @param filesByOption the output file for each option; null values are skipped
     * @param secretOptions the options whose files may contain passwords or keys
     */
    public OutputFiles(List<Path> inputs, Map<String, @Nullable Path> filesByOption, List<String> secretOptions) {
        List<Path> usedPaths = new ArrayList<>(inputs);
        filesByOption.forEach((option, file) -> {
            if (file != null) {
                if (usedPaths.stream().anyMatch(other -> isSameFile(other, file))) {
                    throw new CliException(option + " file " + file
                            + " is already used as an input or output: specify a different file; nothing was written");
                }
                usedPaths.add(file);
            }
        });
        try {
            filesByOption.forEach((option, file) -> {
                if (file != null) {
                    writers.put(option, new AtomicOutputFile(file, secretOptions.contains(option)));
                }
            });
        } catch (CliException e) {
            close();
            throw e;
        }
    }

    /** Writes a topology to {@code file}. Fails if that file is one of the inputs. */
    public static void writeTopology(List<Path> inputs, String option, Path file, Revision revision) {
        try (OutputFiles files = new OutputFiles(inputs, Map.of(option, file), List.of(option))) {
            Objects.requireNonNull(files.writerFor(option)).write(TopologyDocument.write(revision, formatOf(file)));
            files.commit();
        }
    }

    /** Returns whether both paths refer to the same regular file, which need not exist yet. */
    public static boolean isSameFile(Path a, Path b) {
        try {
            boolean isRegularOrMissing = !Files.exists(b) || Files.isRegularFile(b);
            return isRegularOrMissing
                    && (a.toAbsolutePath().normalize().equals(b.toAbsolutePath().normalize())
                            || (Files.exists(a) && Files.exists(b) && Files.isSameFile(a, b)));
        } catch (IOException e) {
            return false; // the error is reported when the file is opened
        }
    }

    /** Returns JSON if the file name ends in {@code .json}, and YAML otherwise. */
    public static DocumentFormat formatOf(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".json") ? DocumentFormat.JSON : DocumentFormat.YAML;
    }

    /** Returns the writer for an option's file, or null if the option was not given. */
    public @Nullable AtomicOutputFile writerFor(String option) {
        return writers.get(option);
    }

    /** Commits all files. */
    public void commit() {
        writers.values().forEach(AtomicOutputFile::commit);
    }

    @Override
    public void close() {
        writers.values().forEach(AtomicOutputFile::close);
    }
}
