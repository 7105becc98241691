package dev.clockwise.cli.options;

import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.document.Member;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The replication section of a topology document, in the JSON output of all subcommands. */
public record ReplicationJson(int replicas, boolean fits, double unavailableShare, List<MemberJson> members) {

    /** The sync state of one node. */
    public record MemberJson(String id, String state, long since, String missing) {
        public static List<MemberJson> of(List<Member> members) {
            return members.stream()
                    .map(member -> new MemberJson(
                            member.id(),
                            member.state().word(),
                            member.since(),
                            member.missing().word()))
                    .toList();
        }
    }

    /** Returns null if the topology is not replicated. */
    public static @Nullable ReplicationJson of(Revision revision) {
        return revision.replication()
                .map(replication -> new ReplicationJson(
                        replication.replicas(),
                        revision.replicationFits(),
                        ReplicationStatus.unavailable(revision)
                                .map(ReplicationStatus.Unavailable::share)
                                .orElse(0.0),
                        MemberJson.of(replication.members())))
                .orElse(null);
    }
}
