package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.FileTarget;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFile;
import dev.clockwise.topology.file.FileTopologySource;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --apply}: writes the new topology to the file that the old one came from, by compare-and-set. */
final class ApplyOptions {

    private static final Pattern COMMENT = Pattern.compile("(^\\uFEFF?|\\s)#");

    @Option(
            names = "--apply",
            description =
                    "Write the topology after to the file of -t, or to BEFORE. It fails if someone else has changed"
                            + " that file meanwhile. No key is copied.")
    private boolean apply;

    @Option(names = "--force", description = "Apply even if keys move between nodes that did not change.")
    private boolean force;

    boolean isGiven() {
        return apply;
    }

    /**
     * Refuses early what can never be applied.
     *
     * @param file where the topology before came from; null for {@code --nodes}
     */
    void check(@Nullable Path file, Topology before, Topology after) {
        if (!apply) {
            if (force) {
                throw refused("--force goes with --apply: add that, or leave it out");
            }
            return;
        }
        if (file == null) {
            throw refused(
                    "--apply needs a topology in a file (was --nodes): name one with -t, or make one with --save FILE");
        }
        if (!Files.isRegularFile(file) || !Files.isWritable(file)) {
            throw refused("--apply needs a regular file that you may write (was " + file
                    + "): check its rights, or use --save FILE");
        }
        if (after.nodes().stream().noneMatch(Node::isActive)) {
            throw refused("--apply needs a node with a weight above 0 (none would be left): keep one, or add one");
        }
        if (!isSame(before, after) && after.epoch() - 1 != before.epoch()) {
            throw refused("AFTER must have epoch " + before.nextEpoch() + " to follow " + file + " (was "
                    + after.epoch() + "): make sure that it undoes no newer change, then set that epoch");
        }
    }

    /** Whether the plan is to be applied. A plan with a warning needs {@code --force}. */
    boolean allows(PlanReport report) {
        return apply && (force || report.warning() == null);
    }

    /** Replaces the topology in the file, and tells {@code done} what happened. */
    static void apply(Path file, Topology before, Topology after, Consumer<String> done) {
        try (TopologySource source = FileTopologySource.open(file)) {
            // An edit by hand may leave the epoch as it was, so the whole topology is compared.
            if (!source.current().equals(before)) {
                throw refused(file + " was changed by someone else (read at epoch " + before.epoch() + ", now at epoch "
                        + source.current().epoch() + "): look at it, then plan again");
            }
            if (isSame(before, after)) {
                done.accept("nothing to apply: " + file + " stays at epoch " + before.epoch());
                return;
            }
            Path old = file.resolveSibling(file.getFileName() + ".epoch-" + before.epoch());
            String text = new String(DocumentFile.read(file), StandardCharsets.UTF_8);
            try (FileTarget copy = COMMENT.matcher(text).find() ? new FileTarget(old, true) : null) {
                source.propose(before.epoch(), after).toCompletableFuture().join();
                done.accept("applied: " + file + " is now at epoch " + after.epoch());
                if (copy != null) {
                    copy.write(text);
                    copy.commit();
                    done.accept("note: the new file has no comments; the old text is in " + old);
                }
            }
        } catch (CompletionException e) {
            throw new Fault(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        }
    }

    private static boolean isSame(Topology before, Topology after) {
        return after.withEpoch(before.epoch()).equals(before);
    }

    private static Fault refused(String why) {
        return new Fault(why + "; nothing was written");
    }
}
