package dev.clockwise.cli.options;

import dev.clockwise.Placement;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.KeyShares;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import dev.clockwise.topology.internal.text.Formatting;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.stream.Collectors;

/** Formats the replication section of a topology document as text, consistently for all subcommands. */
public final class ReplicationStatus {

    private ReplicationStatus() {}

    /** Returns a summary of the replication factor and the number of in-sync nodes. */
    public static String summary(Revision revision) {
        return revision.replication()
                .map(replication -> replication.replicas() == 1
                        ? "Replication is being enabled by the move in progress."
                        : describeCopies(revision, replication)
                                + ". In sync: "
                                + (replication.members().size()
                                        - replication.notInSync().size()) + " of "
                                + Formatting.plural(replication.members().size(), "node") + ", as last published.")
                .orElse("Each key is stored on 1 node, without replication.");
    }

    private static String describeCopies(Revision revision, Replication replication) {
        int assigned = replication.tolerated() + 1;
        Set<String> notInSync = replication.notInSync().stream().map(Member::id).collect(Collectors.toSet());
        long fewest = notInSync.isEmpty() || !revision.replicationFits()
                ? assigned
                : KeyShares.byList(Placement.of(revision.topology()), replication.replicas()).keySet().stream()
                        .mapToLong(ids -> ids.stream()
                                .filter(id -> !notInSync.contains(id))
                                .count())
                        .min()
                        .orElse(0);
        return fewest == assigned
                ? "Each key is stored on " + Formatting.plural(assigned, "node")
                : "Each key is assigned to " + Formatting.plural(assigned, "node") + ", but some have "
                        + (fewest == 0
                                ? "no live copy"
                                : "only " + Formatting.plural(fewest, "live copy", "live copies"));
    }

    /**
     * The keys that have no in-sync copy.
     *
     * @param share their share of all keys, estimated from sample keys
     * @param keys a description of the share and of any unsharded keys
     * @param nodesWithLastCopies the nodes that still hold the last copy of some of these keys
     */
    public record Unavailable(double share, String keys, List<String> nodesWithLastCopies) {
        /** Returns a description of the problem. */
        public String problem() {
            return "about " + keys + " have no in-sync copy";
        }

        /** Returns the remedy, with {@code options} appended to the suggested {@code recover} command. */
        public String remedy(String options) {
            String recover = "run clockwise recover" + options + " (not needed if the routers use \"lostKeys: miss\")";
            return nodesWithLastCopies.isEmpty()
                    ? recover
                    : "the last copies are on " + (nodesWithLastCopies.size() == 1 ? "node " : "nodes ")
                            + Formatting.list(nodesWithLastCopies, 5)
                            + ", so wait for them to come back; if they are lost, " + recover;
        }
    }

    /** Returns the keys that have no in-sync copy according to the document, or empty if there are none. */
    public static Optional<Unavailable> unavailable(Revision revision) {
        return revision.replication()
                .filter(replication -> revision.replicationFits() && replication.mayLackCopies(revision.topology()))
                .map(replication -> {
                    Set<String> notInSync =
                            replication.notInSync().stream().map(Member::id).collect(Collectors.toSet());
                    Placement placement = Placement.of(revision.topology());
                    Predicate<List<String>> isUnavailable = ids -> notInSync.containsAll(ids)
                            || replication.outageOf(ids).isPresent();
                    return new Unavailable(
                            KeyShares.count(placement, replication.replicas(), isUnavailable),
                            KeyShares.describe(placement, replication.replicas(), isUnavailable),
                            replication.members().stream()
                                    .filter(member -> replication.outages().stream()
                                            .anyMatch(outage -> outage.hasCompleteCopy(member)))
                                    .map(member -> Formatting.quoted(member.id()))
                                    .toList());
                });
    }

    /** Describes a node's state, such as {@code out-of-sync since version 7, needs hinted handoff}. */
    public static String describe(Member member) {
        String state = member.state().word() + (member.isJoining() ? ", not in sync" : "") + " since version "
                + member.since();
        if (member.state() == Member.State.PROMOTING) {
            return state + ", resync complete";
        }
        return state
                + switch (member.missing()) {
                    case NOTHING -> "";
                    case HINTED -> ", needs hinted handoff";
                    case UNKNOWN -> ", needs a full resync";
                    case ALL -> ", lost its replicated data and needs a full resync";
                };
    }

    /**
     * Returns one line for each node whose state or incarnation (the identity of its data set) differs between two
     * revisions.
     */
    public static List<String> changes(Revision before, Revision after) {
        List<String> lines = new ArrayList<>();
        for (Member current : after.replication().map(Replication::members).orElse(List.of())) {
            before.replication()
                    .flatMap(replication -> replication.member(current.id()))
                    .filter(previous -> !previous.equals(current))
                    .ifPresent(previous -> lines.add(
                            (previous.isInSync() && current.state() == Member.State.OUT_OF_SYNC ? "failover: " : "")
                                    + Formatting.truncate(current.id(), 60)
                                    + (previous.incarnation().equals(current.incarnation())
                                            ? " is "
                                            : " was restarted, flushed or replaced, and is ")
                                    + describe(current)));
        }
        return lines;
    }
}
