package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.cli.files.CommentedCopy;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFileAttributeView;
import java.util.Objects;
import java.util.concurrent.CompletionException;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --apply}: writes the new topology to the file that the old one came from, by compare-and-set. */
final class ApplyOptions {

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
            throw refused("the second document must have epoch " + before.nextEpoch() + " to follow " + file + " (was "
                    + after.epoch() + "): make sure that it undoes no newer change, then set that epoch");
        }
    }

    /** Whether the plan is to be applied. A plan with a warning needs {@code --force}. */
    boolean allows(PlanReport report) {
        return apply && (force || report.warning() == null);
    }

    /** Replaces the topology in the file, and tells {@code done} what happened. */
    static void apply(Path file, Topology before, Topology after, Consumer<String> done) {
        try (TopologySource source = TopologySource.open(file)) {
            Revision read = source.current();
            // An edit by hand may leave the epoch as it was, so the whole topology is compared.
            if (!source.current().topology().equals(before)) {
                throw refused(file + " was changed by someone else (read at epoch " + before.epoch() + ", now at epoch "
                        + source.current().topology().epoch() + "): look at it, then plan again");
            }
            if (isSame(before, after)) {
                done.accept("nothing to apply: " + file + " stays at epoch " + before.epoch());
                return;
            }
            String owners = owners(file);
            Path copy = CommentedCopy.of(file, before.epoch());
            try {
                source.propose(read.version(), read.then(after), "clockwise plan --apply").toCompletableFuture().join();
            } catch (CompletionException e) {
                if (copy != null) {
                    Files.delete(copy);
                }
                throw e;
            }
            done.accept("applied: " + file + " is now at epoch " + read.then(after).topology().epoch());
            if (copy != null) {
                done.accept("note: the new file has no comments; the old text is in " + copy);
            }
            if (!owners(file).equals(owners)) {
                done.accept("note: the file now belongs to " + owners(file) + " (was " + owners
                        + "): check that your routers can read it");
            }
        } catch (IOException e) {
            throw new Fault(
                    "--apply could not use the folder of " + file + " (" + e.getMessage()
                            + "): check its rights and free space",
                    e);
        } catch (CompletionException e) {
            throw new Fault(
                    String.valueOf(Objects.requireNonNullElse(e.getCause(), e).getMessage()), e);
        }
    }

    /** User and group. Only root can keep them for a file of somebody else. */
    private static String owners(Path file) throws IOException {
        PosixFileAttributeView view = Files.getFileAttributeView(file, PosixFileAttributeView.class);
        return view == null ? "" : view.getOwner() + ":" + view.readAttributes().group();
    }

    private static boolean isSame(Topology before, Topology after) {
        return after.withEpoch(before.epoch()).equals(before);
    }

    private static Fault refused(String why) {
        return new Fault(why + "; nothing was written");
    }
}
