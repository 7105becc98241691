package dev.clockwise.cli.plan;

import dev.clockwise.CopyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.internal.placement.Arcs;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.internal.placement.Ownership;
import dev.clockwise.router.internal.resharding.RenamedNodes;
import dev.clockwise.topology.document.Revision;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * The copies of keys that a topology change creates, keeps and drops.
 *
 * @param before the replication factor before the change
 * @param method exact if both placements consist of comparable hash ranges and no node is renamed; otherwise
 *     estimated from sample keys
 */
record CopyChange(int before, CopyMovement movement, Method method) {

    /** The number of copies per key before and after a change, and whether routers actually store these copies. */
    record ReplicationFactors(int before, int after, boolean stored) {

        /**
         * Returns the factors for a change. If neither revision is replicated, the new topology's {@code replicas} is
         * used for both sides.
         */
        static ReplicationFactors of(Revision before, Revision after) {
            int replicas = after.topology().replicas();
            boolean stored = before.storedReplicas() > 1 || after.storedReplicas() > 1;
            return new ReplicationFactors(stored ? before.storedReplicas() : replicas, replicas, stored);
        }
    }

    /**
     * Computes the change. Returns null if keys have only one copy. To avoid needless sampling, also returns null if
     * there is no exact method and either the routers do not replicate or the placement and replication factor are
     * unchanged.
     */
    static @Nullable CopyChange of(Movement movement, ReplicationFactors factors) {
        Placement before = movement.before();
        Placement after = movement.after();
        if (factors.before() == 1 && factors.after() == 1) {
            return null;
        }
        Map<String, String> newIds = RenamedNodes.of(before.topology(), after.topology());
        boolean hasArcs = Movement.isExact(before, after)
                && Ownership.of(before) instanceof Arcs
                && Ownership.of(after) instanceof Arcs;
        if (hasArcs && newIds.isEmpty()) {
            return new CopyChange(factors.before(), movement.copies(factors.before(), factors.after()), Method.EXACT);
        }
        boolean unchanged = factors.before() == factors.after()
                && before.topology()
                        .placementFingerprint()
                        .equals(after.topology().placementFingerprint());
        return hasArcs || (factors.stored() && !unchanged)
                ? new CopyChange(factors.before(), estimateFromSample(before, after, factors, newIds), Method.COUNTED)
                : null;
    }

    private static CopyMovement estimateFromSample(
            Placement before, Placement after, ReplicationFactors factors, Map<String, String> newIds) {
        Map<String, CopyCounts> byId = new TreeMap<>(Node.ID_ORDER);
        Function<Node, CopyCounts> countsOf = node -> byId.computeIfAbsent(node.id(), id -> new CopyCounts(node));
        for (int i = 0; i < CopyCounts.SAMPLE_KEYS; i++) {
            String key = "user:" + i;
            Set<String> previousOwners =
                    InternalPlacement.of(before).fullySharded().owners(key, factors.before()).stream()
                            .map(node -> newIds.getOrDefault(node.id(), node.id()))
                            .collect(Collectors.toCollection(HashSet::new));
            for (Node node : InternalPlacement.of(after).fullySharded().owners(key, factors.after())) {
                if (previousOwners.remove(node.id())) {
                    countsOf.apply(node).kept++;
                } else {
                    countsOf.apply(node).created++;
                }
            }
            previousOwners.forEach(id -> countsOf.apply(before.topology()
                            .node(id)
                            .or(() -> after.topology().node(id))
                            .orElseThrow())
                    .dropped++);
        }
        return new CopyMovement(
                factors.after(), byId.values().stream().map(CopyCounts::shares).toList(), List.of());
    }

    /** Returns whether any copy is created or dropped. */
    boolean hasChanges() {
        return !movement.created().isZero() || !movement.dropped().isZero();
    }

    private static final class CopyCounts {
        static final int SAMPLE_KEYS = 20_000;

        final Node node;
        long created;
        long kept;
        long dropped;

        CopyCounts(Node node) {
            this.node = node;
        }

        CopyMovement.NodeCopies shares() {
            return new CopyMovement.NodeCopies(
                    node, Share.of(created, SAMPLE_KEYS), Share.of(kept, SAMPLE_KEYS), Share.of(dropped, SAMPLE_KEYS));
        }
    }
}
