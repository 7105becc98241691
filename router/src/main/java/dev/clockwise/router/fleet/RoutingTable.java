package dev.clockwise.router.fleet;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.topology.document.Revision;
import java.util.List;
import java.util.Set;

/**
 * What a router knows of a topology: where keys belong, and who serves them. A command is planned by one table from its
 * beginning to its end. Immutable, and safe for any thread.
 */
public final class RoutingTable {

    private final Revision revision;
    private final Topology topology;
    private final Placement placement;
    private final List<Node> active;

    /** Ids of nodes for which others stand in, and of those that are coming back; none but under a policy that reroutes. */
    private final Set<String> out;

    private final Set<String> returning;

    private RoutingTable(
            Revision revision, Placement placement, List<Node> active, Set<String> out, Set<String> returning) {
        this.topology = placement.topology();
        this.revision = revision;
        this.placement = placement;
        this.active = active;

        this.out = out;
        this.returning = returning;
    }

    /** A table in which every node serves the keys that it owns. */
    static RoutingTable of(Revision revision, Placement placement) {
        List<Node> active =
                placement.topology().nodes().stream().filter(Node::isActive).toList();
        return new RoutingTable(revision, placement, active, Set.of(), Set.of());
    }

    /** This table with others standing in for some nodes, and none for those that are coming back. */
    RoutingTable with(Set<String> nodesOut, Set<String> nodesReturning) {
        return new RoutingTable(revision, placement, active, Set.copyOf(nodesOut), Set.copyOf(nodesReturning));
    }

    /** The document that this table was made from. */
    public Revision revision() {
        return revision;
    }

    /** The version of that document. Tables, fences and names of connections go by it. */
    public long version() {
        return revision.version();
    }

    /** The topology. */
    public Topology topology() {
        return topology;
    }

    /** Where keys belong. */
    public Placement placement() {
        return placement;
    }

    /** The nodes that own keys, in the order of their ids. */
    public List<Node> active() {
        return active;
    }

    /** Whether some node is out or coming back. */
    public boolean isRerouting() {
        return !out.isEmpty() || !returning.isEmpty();
    }

    /** Whether others stand in for a node. */
    public boolean isOut(Node node) {
        return out.contains(node.id());
    }

    /** Whether a node is coming back, and neither it nor others serve its keys for a moment. */
    public boolean isReturning(Node node) {
        return returning.contains(node.id());
    }
}
