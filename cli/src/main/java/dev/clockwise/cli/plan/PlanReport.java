package dev.clockwise.cli.plan;

import dev.clockwise.Balance;
import dev.clockwise.Method;
import dev.clockwise.Node;
import dev.clockwise.Share;
import dev.clockwise.Topology;
import dev.clockwise.inspect.OldValues;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Every figure and reason that {@code plan} shows. {@link PlanAnalysis} makes it. Text, JSON and page only render it.
 *
 * @param method how the shares were found
 * @param modulo what modulo would move; null if that is not known
 * @param needless what moves between nodes that did not change
 * @param flows the largest comes first
 * @param arcs how many arcs there are; 0 if the rule has none
 * @param copies null if a key has one copy, or if the rule has no arcs and no stored copy changes
 * @param keys how many of the user's keys were counted; 0 without {@code --keys}
 * @param coldKeys the first of the user's keys that move
 * @param oldValues keys that nodes hold before they gain them
 * @param warning null if the change is harmless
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
        List<String> coldKeys,
        OldValues oldValues,
        @Nullable String warning) {

    /** Whether a copy is created or dropped. */
    boolean changesCopies() {
        return copies != null && copies.isAny();
    }

    /** The topology before or after the change. */
    record Side(String name, Topology topology, Balance balance) {}

    /**
     * What differs between the two topologies, besides the epoch.
     *
     * @param sentences the same for people, shortened and with notes
     * @param byOptions whether options such as {@code --add} made the topology after
     * @param ofRule whether the rule changes; then the ideal and modulo are no measure of the change
     */
    record Changes(
            List<Change> all, List<String> sentences, boolean byOptions, boolean ofRule, boolean ofAddressesOnly) {}

    /**
     * One thing that differs.
     *
     * @param subject the id of a node, or null for the topology itself
     * @param attribute {@code joined}, {@code left}, {@code weight}, …
     */
    record Change(
            @Nullable String subject,
            String attribute,
            @Nullable String from,
            @Nullable String to) {}

    /** A share of all possible keys, and the number of the user's keys in it, if they were counted. */
    record Amount(Share share, @Nullable Long keys) {}

    /** What moves from one node to another. */
    record CountedFlow(Node from, Node to, Amount amount) {}
}
