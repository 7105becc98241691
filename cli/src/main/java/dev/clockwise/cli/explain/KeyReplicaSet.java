package dev.clockwise.cli.explain;

import dev.clockwise.Node;
import dev.clockwise.PreferenceList;
import dev.clockwise.cli.options.ReplicationJson.MemberJson;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.topology.internal.document.Replication;
import java.util.List;
import java.util.Optional;
import java.util.function.IntFunction;
import org.jspecify.annotations.Nullable;

/**
 * The nodes that store one key in a replicated topology.
 *
 * @param members the nodes, in preference list order
 * @param unavailable whether the topology records that all copies of the key were out of sync at the same time, which
 *     makes the key unavailable regardless of the current node states
 */
record KeyReplicaSet(List<Member> members, boolean unavailable) {

    /**
     * Returns the replica set, or null if the topology has no valid replication. {@code preferenceList} returns the
     * first N nodes for the key.
     */
    static @Nullable KeyReplicaSet of(Revision revision, IntFunction<PreferenceList> preferenceList) {
        if (revision.storedReplicas() == 1 || !revision.replicationFits()) {
            return null;
        }
        Replication replication = revision.replication().orElseThrow();
        List<String> ids = preferenceList.apply(replication.replicas()).stream()
                .map(Node::id)
                .toList();
        return new KeyReplicaSet(
                ids.stream().flatMap(id -> replication.member(id).stream()).toList(),
                replication.outageOf(ids).isPresent());
    }

    /** Returns the key's primary, which is its first in-sync node, or empty if the key is unavailable. */
    Optional<Member> primary() {
        return members.stream()
                .filter(member -> member.isInSync() && !unavailable)
                .findFirst();
    }

    private record Document(@Nullable String primary, List<MemberJson> holders) {}

    Record toJson() {
        return new Document(primary().map(Member::id).orElse(null), MemberJson.of(members));
    }
}
