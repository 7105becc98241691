package dev.clockwise.cli.options;

import dev.clockwise.Topology;
import dev.clockwise.router.internal.resharding.ClusterReference;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.topology.internal.text.RedactedAddress;
import org.jspecify.annotations.Nullable;

/** A topology revision with its display name. */
public record NamedTopology(String name, Revision revision) {

    /** Reads a topology from a file or store. */
    public static NamedTopology read(TopologyLocation location) {
        return read(location, new NodeCredentialOptions());
    }

    /** Like {@link #read(TopologyLocation)}, with credentials for a Redis Cluster. */
    public static NamedTopology read(TopologyLocation location, NodeCredentialOptions credentials) {
        return new NamedTopology(location.displayName(), location.read(credentials));
    }

    /** Names a revision after its version, such as {@code version 4}. */
    public static NamedTopology byVersion(Revision revision) {
        return new NamedTopology("version " + revision.version(), revision);
    }

    /**
     * Returns the topology that currently determines key ownership. During a move, this is the old topology until
     * cutover.
     */
    public Topology topology() {
        return revision.topology();
    }

    /** Returns the primaries and their slots if this topology refers to a Redis Cluster, and otherwise this topology. */
    public NamedTopology withClusterResolved(NodeCredentialOptions credentials) {
        return ClusterReference.uriOf(topology())
                .map(uri -> new NamedTopology(name, new TopologyLocation(uri).read(credentials)))
                .orElse(this);
    }

    /** Returns the number of nodes, such as {@code 3 nodes}, or the cluster that the topology refers to. */
    public static String describeNodes(Topology topology) {
        String uri = clusterUri(topology);
        return uri == null ? Formatting.plural(topology.nodes().size(), "node") : "Redis Cluster at " + uri;
    }

    /** Returns the URI, without secrets, of the cluster that a topology refers to, or null. */
    public static @Nullable String clusterUri(Topology topology) {
        return ClusterReference.uriOf(topology).map(RedactedAddress::of).orElse(null);
    }
}
