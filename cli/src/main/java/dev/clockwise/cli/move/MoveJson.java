package dev.clockwise.cli.move;

import dev.clockwise.Node;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.server.json.Inline;
import dev.clockwise.server.json.KeyJson;
import dev.clockwise.server.json.ShardingJson;
import java.time.Duration;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The output of {@code move --json}. The sections of stages that were not reached are null. */
record MoveJson(
        String name,
        String end,
        @Nullable Record plan,
        @Nullable Record preflight,
        @Nullable Record outcome) {

    /** The plan of a move into a Redis Cluster. */
    record ClusterTarget(String cluster, boolean reversible) {}

    record BigKey(@Inline KeyJson key, String type, int database, long elements, long bytes, double heldMillis) {}

    record Gain(Node id, long keys, long bytes) {
        static Gain of(Preflight.Gain gain) {
            return new Gain(gain.node(), gain.keys(), gain.bytes());
        }
    }

    record Finding(String level, String name, String text, List<String> nodes) {
        static List<Finding> of(List<PreflightFinding> findings) {
            return findings.stream()
                    .map(finding ->
                            new Finding(MoveText.levelName(finding), finding.name(), finding.text(), finding.nodes()))
                    .toList();
        }
    }

    record PreflightJson(
            long keys,
            long bytes,
            boolean sawAll,
            List<BigKey> bigKeys,
            List<Gain> gains,
            @Nullable Gain unsharded,
            List<Finding> findings,
            List<String> unshard,
            List<String> unshardHex,
            @Nullable String unshardCommand) {
        static PreflightJson of(Preflight preflight, UnshardAdvice unshard) {
            return new PreflightJson(
                    preflight.keys(),
                    preflight.bytes(),
                    preflight.exact(),
                    preflight.bigKeys().stream()
                            .map(big -> new BigKey(
                                    KeyJson.of(big.key()),
                                    big.type(),
                                    big.database(),
                                    big.elements(),
                                    big.bytes(),
                                    millis(big.copyTime())))
                            .toList(),
                    preflight.gains().stream().map(Gain::of).toList(),
                    preflight.unsharded() == null ? null : Gain.of(preflight.unsharded()),
                    Finding.of(preflight.findings()),
                    ShardingJson.textPrefixes(unshard.prefixes()),
                    ShardingJson.binaryPrefixes(unshard.prefixes()),
                    unshard.command());
        }
    }

    record Outcome(
            long version,
            int storedReplicas,
            @Nullable String problem,
            boolean originalsKept,
            long keys,
            long bytes,
            long compared,
            long removed,
            double holdMillis,
            double pauseMillis,
            double tookMillis,
            int attempts,
            List<String> notes) {
        static Outcome of(MoveOutcome outcome) {
            return new Outcome(
                    outcome.revision().version(),
                    outcome.revision().storedReplicas(),
                    outcome.problem(),
                    outcome.originalsKept(),
                    outcome.keys(),
                    outcome.bytes(),
                    outcome.compared(),
                    outcome.removed(),
                    millis(outcome.hold()),
                    millis(outcome.pause()),
                    millis(outcome.duration()),
                    outcome.attempts(),
                    outcome.notes());
        }
    }

    private static double millis(Duration time) {
        return Math.round(time.toNanos() / 1e3) / 1e3;
    }
}
