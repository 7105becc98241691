package dev.clockwise.mover.move;

import dev.clockwise.inspect.client.Nodes;
import dev.clockwise.router.node.Environment;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.time.Instant;

/** What all parts of one call of a {@link Mover} share. */
record Job(
        TopologySource source,
        Environment environment,
        MoveOptions options,
        Waits waits,
        Tally tally,
        Document document) {

    static Job of(TopologySource source, Environment environment, MoveOptions options, Waits waits) {
        Tally tally = new Tally(options.progress(), waits);
        return new Job(
                source, environment, options, waits, tally, new Document(source, options.command(), waits, tally));
    }

    /** When routers may end a hold or a pause that begins now, for work of this length. */
    Instant deadlineFor(Duration work) {
        return waits.now().plusMillis(work.plus(options.longestHold()).toMillis());
    }

    Job withoutForce() {
        return new Job(source, environment, options.withForce(false), waits, tally, document);
    }

    Nodes nodesUnder(Revision revision) {
        return Nodes.under(revision.version(), source, environment, options.nodes());
    }
}
