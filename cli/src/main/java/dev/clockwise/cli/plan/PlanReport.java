package dev.clockwise.cli.plan;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.cli.change.TopologyChanges.Changes;
import dev.clockwise.cli.options.StoredCopies;
import dev.clockwise.inspect.StaleValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * The results of {@code plan}, built by {@link PlanAnalysis} and rendered as text, JSON or HTML.
 *
 * @param method how the shares were computed
 * @param modulo the movement under modulo hashing; null if unknown
 * @param needless the movement between unchanged nodes
 * @param flows the movement between pairs of nodes, largest first
 * @param arcs the total number of arcs (hash ranges); 0 if the placement has none
 * @param copies the effect on replicas; null if not applicable
 * @param keys the number of user keys counted; 0 without {@code --keys}
 * @param movedKeyExamples the first few user keys that move
 * @param staleValues the keys that target nodes already store before they own them
 * @param ownerWarning a warning about the change of owners, or null
 * @param copyWarning a warning about the placement of copies, or null
 */
record PlanReport(
        Side before,
        Side after,
        Changes changes,
        Method method,
        Amount moved,
        Share ideal,
        @Nullable Amount modulo,
        Amount needless,
        List<CountedFlow> flows,
        long arcs,
        long movedArcs,
        @Nullable CopyChange copies,
        long keys,
        List<String> movedKeyExamples,
        UnshardedKeys unsharded,
        StaleValues staleValues,
        @Nullable String ownerWarning,
        @Nullable String copyWarning) {

    /** Returns all warnings as one line, or null if there is none. */
    @Nullable
    String warning() {
        return ownerWarning == null ? copyWarning : ownerWarning + (copyWarning == null ? "" : "; " + copyWarning);
    }

    /** Returns whether any copy of a key is created or dropped. */
    boolean changesCopies() {
        return copies != null && copies.hasChanges();
    }

    /** The topology before or after the change. {@code copies} is null if both sides have one copy of each key. */
    record Side(
            String name,
            Topology topology,
            Balance balance,
            @Nullable StoredCopies copies) {}

    /** A share of all possible keys, with the corresponding number of user keys if these were counted. */
    record Amount(Share share, @Nullable Long keys) {}

    /** The movement from one node to another. */
    record CountedFlow(Node from, Node to, Amount amount) {}
}
