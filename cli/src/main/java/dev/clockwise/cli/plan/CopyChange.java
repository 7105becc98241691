package dev.clockwise.cli.plan;

import dev.clockwise.CopyMovement;
import dev.clockwise.Method;
import dev.clockwise.Movement;
import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Share;
import dev.clockwise.placement.Arcs;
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
 * Which copies a change creates, keeps and drops.
 *
 * @param before so many copies a key has before the change
 * @param method exact where both sides have arcs, and else counted on a sample
 */
record CopyChange(int before, CopyMovement movement, Method method) {

    /** So many copies a key has before a change and after it, and whether routers store them. */
    record Counts(int before, int after, boolean stored) {

        /** The stored replicas if a side is replicated. Else the preference lists of the topology after. */
        static Counts of(Revision before, Revision after) {
            int replicas = after.topology().replicas();
            boolean stored = before.storedReplicas() > 1 || after.storedReplicas() > 1;
            return new Counts(stored ? before.storedReplicas() : replicas, replicas, stored);
        }
    }

    /** Null if a key has one copy. Without arcs, only stored copies that may change are counted. */
    static @Nullable CopyChange of(Movement movement, Counts counts) {
        Placement before = movement.before();
        Placement after = movement.after();
        if (counts.before() == 1 && counts.after() == 1) {
            return null;
        }
        if (Movement.isExact(before, after)
                && before.ownership() instanceof Arcs
                && after.ownership() instanceof Arcs) {
            return new CopyChange(counts.before(), movement.copies(counts.before(), counts.after()), Method.EXACT);
        }
        boolean same = counts.before() == counts.after()
                && before.topology()
                        .placementFingerprint()
                        .equals(after.topology().placementFingerprint());
        return counts.stored() && !same
                ? new CopyChange(counts.before(), counted(before, after, counts), Method.COUNTED)
                : null;
    }

    private static CopyMovement counted(Placement before, Placement after, Counts counts) {
        Map<String, Tally> byId = new TreeMap<>(Node.ID_ORDER);
        Function<Node, Tally> tally = node -> byId.computeIfAbsent(node.id(), id -> new Tally(node));
        for (int i = 0; i < Tally.KEYS; i++) {
            String key = "user:" + i;
            Set<String> left = before.owners(key, counts.before()).stream()
                    .map(Node::id)
                    .collect(Collectors.toCollection(HashSet::new));
            for (Node node : after.owners(key, counts.after())) {
                if (left.remove(node.id())) {
                    tally.apply(node).kept++;
                } else {
                    tally.apply(node).created++;
                }
            }
            left.forEach(id -> tally.apply(before.topology().node(id).orElseThrow()).dropped++);
        }
        return new CopyMovement(
                counts.after(), byId.values().stream().map(Tally::shares).toList(), List.of());
    }

    /** Whether a copy is created or dropped. */
    boolean isAny() {
        return !movement.created().isZero() || !movement.dropped().isZero();
    }

    private static final class Tally {
        static final int KEYS = 20_000;

        final Node node;
        long created;
        long kept;
        long dropped;

        Tally(Node node) {
            this.node = node;
        }

        CopyMovement.NodeCopies shares() {
            return new CopyMovement.NodeCopies(
                    node, Share.of(created, KEYS), Share.of(kept, KEYS), Share.of(dropped, KEYS));
        }
    }
}
