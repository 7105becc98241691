package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyLocation;
import dev.clockwise.cli.terminal.CliException;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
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
            description = "Apply even if keys move between unchanged nodes, an address is missing or invalid,"
                    + " a server cannot be checked, or a move is in progress.")
    private boolean force;

    boolean isGiven() {
        return apply;
    }

    /**
     * Fails early if the change cannot be applied.
     *
     * @param location the location of the current topology; null for {@code --nodes}
     */
    void validate(@Nullable TopologyLocation location, Revision before, NamedTopology after) {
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
        AddressValidator.requireEmbeddedOnlyInFile(location, after.topology());
        AddressValidator.requireSameBackend(before.topology(), after.topology(), force);
        TopologyPublisher.requireNoActiveMove(before, force);
        TopologyPublisher.requireNoMoveIn(after);
        if (before.replication().isPresent()) {
            TopologyPublisher.requireValidReplication(before.then(after.topology()));
        }
    }

    /** Returns whether to apply the plan. A plan with a warning requires {@code --force}. */
    boolean shouldApply(PlanReport report) {
        return apply && (force || report.warning() == null);
    }

    /** Publishes the new topology and reports the result to {@code messages}. */
    void apply(
            AskOption askOption,
            TopologyLocation location,
            Revision before,
            Revision after,
            String command,
            Consumer<String> messages) {
        try (TopologySource source = TopologySource.open(location.withSecrets())) {
            TopologyPublisher publisher = new TopologyPublisher(location, source, askOption.credentials());
            Revision next = TopologyPublisher.nextRevision(before, after.topology());
            List<String> unchecked = new ArrayList<>();
            askOption.readSeenVersions(next, unchecked::add).requireNotAhead(source);
            publisher.requireNextVersion(before, after, "the second document");
            if (!force) {
                AddressValidator.rejectNewInvalidAddresses(before.topology(), after.topology());
                askOption.requireServersKept(before, next, messages);
            }
            askOption.requireServable(location, before.topology(), after.topology(), force, messages);
            unchecked.forEach(problem -> messages.accept("note: " + problem));
            publisher.publish(before, next, command, messages);
        }
    }

    private static CliException error(String message) {
        return new CliException(message + "; nothing was written");
    }
}
