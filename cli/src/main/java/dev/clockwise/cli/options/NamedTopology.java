package dev.clockwise.cli.options;

import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;

/** A topology, with the name that reports give it. */
public record NamedTopology(String name, Revision revision) {

    /** The topology in a file or a store. */
    public static NamedTopology read(TopologyName name) {
        return new NamedTopology(name.shown(), name.read());
    }

    /** Named such as {@code version 4}. */
    public static NamedTopology byVersion(Revision revision) {
        return new NamedTopology("version " + revision.version(), revision);
    }

    /** Who owns the keys now, also during a move. */
    public Topology topology() {
        return revision.topology();
    }
}
