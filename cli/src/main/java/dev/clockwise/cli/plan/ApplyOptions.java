package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.cli.change.TopologyPublisher;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.mover.change.Change;
import dev.clockwise.mover.change.ChangePipeline;
import dev.clockwise.mover.change.Review;
import dev.clockwise.mover.change.ServerAccess;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The {@code --apply} option, which writes the planned topology back to its file or store using compare-and-set. */
final class ApplyOptions {

    @Option(
            names = "--apply",
            description = "Write the new topology to the file or store given by -t or BEFORE. Fails if it was modified"
                    + " concurrently. Keys are not migrated; use the move command for that.")
    private boolean apply;

    @Option(
            names = "--force",
            description =
                    "Apply even if keys become unreachable or move between unchanged nodes, an address is missing or invalid,"
                            + " a server cannot be checked, a move is in progress, or a router runs another release.")
    private boolean force;

    /** The change to apply. {@code commandLine} is recorded in the history. */
    record Request(
            TopologyLocation location,
            Revision before,
            NamedTopology after,
            ServerAccess access,
            String commandLine,
            Change.Commands commands) {}

    boolean isGiven() {
        return apply;
    }

    /**
     * Fails early if the change cannot be applied.
     *
     * @param location the location of the current topology; null for {@code --nodes}
     */
    void validate(@Nullable TopologyLocation location, NamedTopology after) {
        if (!apply) {
            if (force) {
                throw error("--force requires --apply");
            }
            return;
        }
        if (location == null) {
            throw error("--apply cannot be used with --nodes: specify a topology with -t, or create one with"
                    + " --save FILE");
        }
        Path file = location.file();
        if (file != null && !Files.isRegularFile(file)) {
            throw error("--apply requires a regular file, and " + file
                    + " is not one: specify a regular file, or use --save FILE");
        }
        if (after.topology().nodes().stream().noneMatch(Node::isActive)) {
            throw error("--apply would leave no node with a weight above 0: keep or add at least one");
        }
        TopologyPublisher.requireEmbeddedOnlyInFile(location, after.topology());
        TopologyPublisher.requireNoMoveIn(after);
    }

    /** Publishes the new topology unless its plan has a warning that is not forced, and returns whether it did. */
    boolean apply(Request request, @Nullable String warning, Consumer<String> warnings, Consumer<String> messages) {
        Revision before = request.before();
        try (TopologySource source = TopologySource.open(request.location().withSecrets())) {
            TopologyPublisher publisher = new TopologyPublisher(request.location(), source);
            publisher.requireNextVersion(before, request.after().revision(), "the second document");
            Revision next =
                    TopologyPublisher.nextRevision(before, request.after().topology());
            Change change = new Change(
                    Change.Kind.APPLY,
                    source.name(),
                    Optional.of(source),
                    before,
                    next,
                    new Change.Document(request.after().name(), request.after().revision()),
                    request.commands());
            Review review = Review.of(() -> ChangePlan.toFindings(warning), () -> Review.Consent.GIVEN_IN_ADVANCE);
            return new ChangePipeline(request.access(), force, warnings, messages)
                            .run(change, review, () -> publisher.publish(before, next, request.commandLine(), messages))
                    == Review.Verdict.APPROVED;
        }
    }

    private static CliException error(String message) {
        return new CliException(message + "; nothing was written");
    }
}
