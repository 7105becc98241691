package dev.clockwise.cli.explain;

import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.cli.options.SyncState;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Replication;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.json.Json;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that store a key of a replicated topology.
 *
 * @param members in the order of the key's preference list
 * @param unavailable whether an outage has left the key without an in-sync copy, whatever the states of its nodes are now
 */
record Holders(List<Member> members, boolean unavailable) {

    /** Null if the topology is not replicated. {@code list} gives so many nodes of the key's preference list. */
    static @Nullable Holders of(Revision revision, IntFunction<PreferenceList> list) {
        if (revision.storedReplicas() == 1 || !revision.replicationFits()) {
            return null;
        }
        Replication section = revision.replication().orElseThrow();
        List<String> ids = list.apply(section.replicas()).stream().map(Node::id).toList();
        return new Holders(
                ids.stream().flatMap(id -> section.member(id).stream()).toList(),
                section.outageOf(ids).isPresent());
    }

    /** The first that is in sync. */
    Optional<Member> primary() {
        return members.stream()
                .filter(member -> member.isInSync() && !unavailable)
                .findFirst();
    }

    void write(Json json) {
        json.text("primary", primary().map(Member::id).orElse(null))
                .array("holders", members, member -> SyncState.write(member, json));
    }
}
