package dev.clockwise.cli.files;

import dev.clockwise.cli.terminal.Fault;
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

/** The files that a command writes: all of them, or none where anything is wrong. Not thread-safe. */
public final class OutputFiles implements AutoCloseable {

    private final Map<String, FileTarget> targets = new LinkedHashMap<>();

    /**
     * Opens drafts of the files that were asked for.
     *
     * @param inputs the files that are read, which are not to be written over
     * @param asked the file of each option; null where it was not given
     * @param secret the options whose files may hold passwords or keys
     */
    public OutputFiles(List<Path> inputs, Map<String, @Nullable Path> asked, List<String> secret) {
        List<Path> taken = new ArrayList<>(inputs);
        asked.forEach((option, file) -> {
            if (file != null) {
                if (taken.stream().anyMatch(other -> isSame(other, file))) {
                    throw new Fault(option + " names " + file
                            + ", which is read or written as something else: name another file; nothing was written");
                }
                taken.add(file);
            }
        });
        try {
            asked.forEach((option, file) -> {
                if (file != null) {
                    targets.put(option, new FileTarget(file, secret.contains(option)));
                }
            });
        } catch (Fault e) {
            close();
            throw e;
        }
    }

    /** Writes a topology to the file that an option names, unless that is one of the inputs. */
    public static void writeTopology(List<Path> inputs, String option, Path file, Revision revision) {
        try (OutputFiles files = new OutputFiles(inputs, Map.of(option, file), List.of(option))) {
            Objects.requireNonNull(files.of(option)).write(TopologyDocument.write(revision, formatOf(file)));
            files.commit();
        }
    }

    /** Whether both name one regular file, or one that is not there yet. */
    public static boolean isSame(Path a, Path b) {
        try {
            boolean plain = !Files.exists(b) || Files.isRegularFile(b);
            return plain
                    && (a.toAbsolutePath().normalize().equals(b.toAbsolutePath().normalize())
                            || (Files.exists(a) && Files.exists(b) && Files.isSameFile(a, b)));
        } catch (IOException e) {
            return false; // opening it will fail with the cause
        }
    }

    /** JSON if the name ends in {@code .json}, else YAML. */
    public static DocumentFormat formatOf(Path file) {
        return file.toString().toLowerCase(Locale.ROOT).endsWith(".json") ? DocumentFormat.JSON : DocumentFormat.YAML;
    }

    /** The draft of an option's file; null where it was not asked for. */
    public @Nullable FileTarget of(String option) {
        return targets.get(option);
    }

    /** Puts every file in its place. */
    public void commit() {
        targets.values().forEach(FileTarget::commit);
    }

    @Override
    public void close() {
        targets.values().forEach(FileTarget::close);
    }
}
