package dev.clockwise.mover.identity;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.identity.OwnerEvidence;
import dev.clockwise.router.internal.identity.OwnerSurvey;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.HistoryEntry;
import java.util.List;
import java.util.function.UnaryOperator;

/**
 * A command's access to the records by which routers tell a published change of owners from a manual edit. The static
 * methods block for at most three seconds, and skip nodes that do not answer or are not standalone Redis servers.
 * Immutable.
 */
public final class OwnerRecords {

    private static final NodeOptions DEFAULTS = NodeOptions.of("clockwise-owners");

    private final OwnerEvidence evidence;

    private OwnerRecords(OwnerEvidence evidence) {
        this.evidence = evidence;
    }

    /** Reads the records of the nodes, which should include all nodes of the stored document. Writes nothing. */
    public static OwnerRecords read(List<Node> nodes, UnaryOperator<NodeOptions> options) {
        return new OwnerRecords(OwnerSurvey.read(nodes, options.apply(DEFAULTS)));
    }

    /** Returns whether routers refuse the stored document, because they have served other owners. */
    public boolean isRefusedEdit(Revision stored, List<HistoryEntry> history) {
        return evidence.refuses(stored, history);
    }

    /** Returns whether the newest record has exactly these owners. False if no router has left a record. */
    public boolean areServed(Topology topology) {
        return evidence.areServed(topology);
    }

    /** Records a change of owners, so that routers also adopt a copy of the document, which has no history. */
    public static void recordPublished(Revision published, List<Node> nodes, UnaryOperator<NodeOptions> options) {
        OwnerSurvey.recordPublished(published, nodes, options.apply(DEFAULTS));
    }
}
