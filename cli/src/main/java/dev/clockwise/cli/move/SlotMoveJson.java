package dev.clockwise.cli.move;

import dev.clockwise.cli.plan.SlotRanges;
import dev.clockwise.mover.cluster.ClusterMover;
import dev.clockwise.mover.cluster.SlotPreflight;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.KeyJson;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The sections of {@link MoveJson} for a move of Redis Cluster slots. */
final class SlotMoveJson {

    private SlotMoveJson() {}

    record Plan(List<SlotRanges.TransferJson> slots, List<String> joining, List<String> leaving) {}

    record BigKey(@Inline KeyJson key, String type, long bytes) {}

    record PreflightJson(long keys, long bytes, boolean sawAll, List<BigKey> bigKeys, List<MoveJson.Finding> findings) {
        static PreflightJson of(SlotPreflight checks) {
            return new PreflightJson(
                    checks.keys(),
                    checks.bytes(),
                    checks.exact(),
                    checks.bigKeys().stream()
                            .map(big -> new BigKey(KeyJson.of(big.key()), big.type(), big.bytes()))
                            .toList(),
                    MoveJson.Finding.of(checks.findings()));
        }
    }

    record Missed(String server, String id, List<String> commands) {}

    record Outcome(@Nullable String problem, long slots, long keys, long tookMillis, List<Missed> missedMembers) {
        static Outcome of(ClusterMover.Result result) {
            return new Outcome(
                    result.problem(),
                    result.slots(),
                    result.keys(),
                    result.duration().toMillis(),
                    result.missedMembers().stream()
                            .map(member -> new Missed(member.server(), member.id(), member.commands()))
                            .toList());
        }
    }
}
