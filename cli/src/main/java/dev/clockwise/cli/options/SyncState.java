package dev.clockwise.cli.options;

import dev.clockwise.Placement;
import dev.clockwise.cli.terminal.Fault;
import dev.clockwise.topology.document.KeyShares;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.json.Json;
import dev.clockwise.topology.text.Wording;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Collectors;

/** The replication section of a topology, in the words and the JSON that all verbs share. Stateless. */
public final class SyncState {

    /** What is wrong with a document whose section describes another topology. */
    public static final String MISFIT =
            "the replication section describes other nodes, weights, zones or replicas, so routers refuse this document";

    /** What to do about that. */
    public static final String MISFIT_REMEDY = "undo the edit, and make the change with clockwise move";

    private SyncState() {}

    /** Refuses to change a topology whose replication section does not fit it. */
    public static void requireFit(Revision revision) {
        if (!revision.replicationFits()) {
            throw new Fault(MISFIT + ": " + MISFIT_REMEDY + "; nothing was changed");
        }
    }

    /** One sentence: on how many nodes a key is stored, and how many nodes are in sync. */
    public static String summary(Revision revision) {
        return revision.replication()
                .map(section -> section.replicas() == 1
                        ? "Replication begins with the move that is under way."
                        : "Each key is stored on " + Wording.plural(section.tolerated() + 1L, "node") + ". In sync: "
                                + (section.members().size()
                                        - section.notInSync().size()) + " of "
                                + Wording.plural(section.members().size(), "node") + ", as last published.")
                .orElse("Each key is stored on 1 node, without replication.");
    }

    /**
     * The keys that have no in-sync copy.
     *
     * @param share their share of all keys, counted on generated keys
     * @param awaited the nodes that still have a last copy of some of them
     */
    public record Unavailable(double share, List<String> awaited) {
        /** Describes the keys. */
        public String problem() {
            return "about " + Wording.percent(share) + " of the keys have no in-sync copy";
        }

        /** Returns the remedy. {@code options} are appended to the {@code recover} command in it. */
        public String remedy(String options) {
            String recover = "run clockwise recover" + options + " (routers with lostKeys: miss do not need that)";
            return awaited.isEmpty()
                    ? recover
                    : "the last copies are on " + (awaited.size() == 1 ? "node " : "nodes ") + Wording.list(awaited, 5)
                            + ", so wait for their return; if they are lost, " + recover;
        }
    }

    /** Returns the keys that have no in-sync copy by a document; empty if every key has one. */
    public static Optional<Unavailable> unavailable(Revision revision) {
        return revision.replication()
                .filter(section -> revision.replicationFits() && section.mayLackCopies(revision.topology()))
                .map(section -> {
                    Set<String> absent =
                            section.notInSync().stream().map(Member::id).collect(Collectors.toSet());
                    return new Unavailable(
                            KeyShares.count(
                                    Placement.of(revision.topology()),
                                    section.replicas(),
                                    ids -> absent.containsAll(ids)
                                            || section.outageOf(ids).isPresent()),
                            section.members().stream()
                                    .filter(member -> section.outages().stream()
                                            .anyMatch(outage -> outage.hasCompleteCopy(member)))
                                    .map(member -> Wording.quoted(member.id()))
                                    .toList());
                });
    }

    /** Such as {@code out-of-sync since version 7, needs hinted handoff}. */
    public static String of(Member member) {
        String state = member.state().word() + (member.isJoining() ? ", not in sync" : "") + " since version "
                + member.since();
        if (member.state() == Member.State.PROMOTING) {
            return state + ", is refilled";
        }
        return state
                + switch (member.missing()) {
                    case NOTHING -> "";
                    case HINTED -> ", needs hinted handoff";
                    case UNKNOWN -> ", needs a full refill";
                    case ALL -> ", came back empty and needs a full refill";
                };
    }

    /** A line for each node whose state or incarnation differs between two versions. */
    public static List<String> changes(Revision before, Revision after) {
        List<String> lines = new ArrayList<>();
        for (Member now : after.replication().map(Replication::members).orElse(List.of())) {
            before.replication()
                    .flatMap(section -> section.member(now.id()))
                    .filter(was -> !was.equals(now))
                    .ifPresent(was -> lines.add((was.isInSync() && now.state() == Member.State.OUT_OF_SYNC
                                    ? "failover: "
                                    : "")
                            + Wording.cut(now.id(), 60)
                            + (was.incarnation().equals(now.incarnation()) ? " is " : " has a new incarnation, and is ")
                            + of(now)));
        }
        return lines;
    }

    /** Writes the field {@code replication}. It is null without a section. */
    public static void write(Revision revision, Json json) {
        json.objectOrNull("replication", revision.replication().orElse(null), section -> {
            double unavailableShare =
                    unavailable(revision).map(Unavailable::share).orElse(0.0);
            json.number("replicas", section.replicas())
                    .flag("fits", revision.replicationFits())
                    .number("unavailableShare", unavailableShare)
                    .array("members", section.members(), member -> write(member, json));
        });
    }

    /** Writes a member as an element of an array. */
    public static void write(Member member, Json json) {
        json.object(() -> json.text("id", member.id())
                .text("state", member.state().word())
                .number("since", member.since())
                .text("missing", member.missing().word()));
    }
}
