package dev.clockwise.cli.plan;

import dev.clockwise.Node;
import dev.clockwise.cli.options.NamedTopology;
import dev.clockwise.cli.options.TopologyName;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** {@code --apply}: writes the new topology to the file or store that the old one came from, by compare-and-set. */
final class ApplyOptions {

    @Option(
            names = "--apply",
            description =
                    "Write the new topology to the file or store of -t, or to BEFORE. It fails if someone else has changed"
                            + " it meanwhile. Keys stay on their old nodes. To move them too, use `clockwise move`.")
    private boolean apply;

    @Option(
            names = "--force",
            description =
                    "Apply even if keys move between nodes that did not change, an address is missing or wrong, or a move is under way.")
    private boolean force;

    boolean isGiven() {
        return apply;
    }

    /**
     * Refuses early what can never be applied.
     *
     * @param origin where the topology before came from; null for {@code --nodes}
     */
    void check(@Nullable TopologyName origin, Revision before, NamedTopology after) {
        if (!apply) {
            if (force) {
                throw refused("--force goes with --apply: add that, or leave it out");
            }
            return;
        }
        if (origin == null) {
            throw refused(
                    "--apply needs a topology in a file (was --nodes): name one with -t, or make one with --save FILE");
        }
        Path file = origin.file();
        if (file != null && !Files.isRegularFile(file)) {
            throw refused("--apply needs a regular file (was " + file + "): name one, or use --save FILE");
        }
        if (after.topology().nodes().stream().noneMatch(Node::isActive)) {
            throw refused("--apply needs a node with a weight above 0 (none would be left): keep one, or add one");
        }
        Addresses.requireFitFor(origin, after.topology());
        Publisher.requirePlain(before, force);
        Publisher.requireNoMoveIn(after);
        if (before.replication().isPresent()) {
            Publisher.requireSameHolders(before.then(after.topology()));
        }
    }

    /** Whether the plan is to be applied. A plan with a warning needs {@code --force}. */
    boolean allows(PlanReport report) {
        return apply && (force || report.warning() == null);
    }

    /** Replaces the topology, and passes the result to {@code done}. */
    void apply(TopologyName origin, Revision before, Revision after, String command, Consumer<String> done) {
        try (TopologySource source = TopologySource.open(origin.withSecrets())) {
            Publisher publisher = new Publisher(origin, source);
            publisher.requireNext(before, after, "the second document");
            if (!force) {
                Addresses.requireAsBefore(before.topology(), after.topology());
            }
            publisher.publish(before, Publisher.following(before, after.topology()), command, done);
        }
    }

    private static Fault refused(String why) {
        return new Fault(why + "; nothing was written");
    }
}
