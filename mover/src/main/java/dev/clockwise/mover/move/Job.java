package dev.clockwise.mover.move;

import dev.clockwise.mover.line.Nodes;
import dev.clockwise.router.node.Environment;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;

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

    Nodes nodesUnder(Revision revision) {
        return Nodes.under(revision.version(), source, environment, options.nodes());
    }
}
