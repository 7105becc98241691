package dev.clockwise.router.internal.standalone;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.internal.placement.InternalPlacement;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.rehearsal.RedactedKeys;
import dev.clockwise.router.internal.rehearsal.RehearsalRecord;
import dev.clockwise.router.internal.rehearsal.RehearsalRecord.Outcome;
import dev.clockwise.router.internal.rehearsal.RehearsalRecorder;
import dev.clockwise.router.internal.rehearsal.RehearsalSettings;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.route.PatternScope;
import dev.clockwise.router.internal.route.RequestKeys;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.route.ScriptViolation;
import dev.clockwise.router.internal.route.TransactionKind;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.wire.internal.command.CommandSpec;
import dev.clockwise.wire.internal.resp.Request;
import java.nio.charset.StandardCharsets;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Routes to the only node of a fleet, and records the commands that the same placement would refuse or split on several
 * nodes. Keys that would share a node only by chance count as separate. Not thread-safe.
 */
public final class RehearsingPlanner extends StandalonePlanner {
    private final Placement placement;
    private final RehearsalSettings settings;
    private final RehearsalRecorder recorder;

    public RehearsingPlanner(
            FleetLoop loop, RoutingTable table, KeyPolicy policy, MultiKeyRule rule, RehearsalRecorder recorder) {
        super(loop, table, policy, rule);
        this.placement = table.placement();
        this.settings = RehearsalSettings.of(placement);
        this.recorder = recorder;
    }

    @Override
    protected void requireTogether(CommandSpec spec, Request request, List<Route.To> routes, MultiKeyRule rule) {
        super.requireTogether(spec, request, routes, rule);
        if (routes.size() > 1) {
            check(spec.name(), keys().copyFound(request), Outcome.REFUSED, false);
        }
    }

    @Override
    public void onTransactionEnded(List<byte[]> keys, TransactionKind kind) {
        if (keys.size() > 1) {
            check(
                    kind == TransactionKind.WATCHED ? "watch" : "multi",
                    keys,
                    kind == TransactionKind.WATCHED || kind == TransactionKind.ATOMIC ? Outcome.REFUSED : Outcome.SPLIT,
                    kind == TransactionKind.BATCH);
        }
    }

    @Override
    public void onSingleNodeCommand(CommandSpec spec) {
        recorder.record(settings, new RehearsalRecord.Subject(Outcome.UNSUPPORTED, spec.name(), List.of()), () -> "");
    }

    @Override
    public void onScriptViolation(ScriptViolation violation) {
        List<byte[]> keys = List.of(violation.declaredKey(), violation.key());
        if (violation.isPattern()) {
            record(Outcome.REFUSED, "eval", keys, violation.prefixesToUnshard(placement).stream(), violation.key());
        } else {
            check("eval", keys, Outcome.REFUSED, false);
        }
    }

    @Override
    public void onKeylessCall(CommandSpec spec) {
        recorder.record(
                settings, new RehearsalRecord.Subject(Outcome.REFUSED, spec.name(), List.of()), () -> "without keys");
    }

    @Override
    protected boolean acceptsPattern(byte[] key, byte[] pattern) {
        if (!super.acceptsPattern(key, pattern)) {
            byte[] start = literalStart(pattern);
            String text = new String(start, StandardCharsets.ISO_8859_1);
            List<byte[]> keys = List.of(key, pattern);
            List<ShardPrefix> ofPattern = PatternScope.mayFollowLaterTag(placement, text)
                    ? placement.topology().sharding().orElseThrow().allPrefixes()
                    : InternalPlacement.of(placement).shardPrefixesUnder(start);
            Stream<ShardPrefix> prefixes =
                    placement.advanced().keyHash().tagPrefixes().stream().anyMatch(prefix -> prefix.startsWith(text))
                            ? Stream.empty()
                            : Stream.concat(ofPattern.stream(), prefixesOf(keys));
            record(Outcome.REFUSED, "sort", keys, prefixes, pattern);
        }
        return true;
    }

    /**
     * Records keys that are used together, unless they stay together whichever prefixes are unsharded.
     *
     * @param ifSeparate the outcome if the keys do not stay together
     * @param batch whether it is harmless to split the keys, provided that they have the same prefixes
     */
    private void check(String command, List<byte[]> keys, Outcome ifSeparate, boolean batch) {
        byte[] separate = RequestKeys.findSeparateKey(placement, keys);
        if (separate != null && !batch) {
            record(ifSeparate, command, keys, prefixesOf(keys), separate);
            return;
        }
        byte[] first = keys.get(0);
        if (separate == null && !InternalPlacement.of(placement).isSharded(first, 0, first.length)) {
            return;
        }
        List<ShardPrefix> firstPrefixes = InternalPlacement.of(placement).shardPrefixesOf(first);
        for (byte[] key : keys) {
            if (!firstPrefixes.equals(InternalPlacement.of(placement).shardPrefixesOf(key))) {
                record(separate == null ? Outcome.LINKED : ifSeparate, command, keys, prefixesOf(keys), key);
                return;
            }
        }
    }

    private Stream<ShardPrefix> prefixesOf(List<byte[]> keys) {
        return keys.stream().flatMap(key -> InternalPlacement.of(placement).shardPrefixesOf(key).stream());
    }

    /** Records a command. Its example has the first key and {@code other}. */
    private void record(
            Outcome outcome, String command, List<byte[]> keys, Stream<ShardPrefix> prefixes, byte[] other) {
        // A key with a tag prefix is sharded whatever the shard prefixes are.
        boolean hasTagPrefix = outcome != Outcome.LINKED
                && keys.stream()
                        .anyMatch(key -> placement.advanced().keyHash().tagPrefixLength(key, 0, key.length) > 0);
        recorder.record(
                settings,
                new RehearsalRecord.Subject(
                        outcome,
                        command,
                        hasTagPrefix ? List.of() : prefixes.distinct().sorted().toList()),
                () -> Stream.of(keys.get(0), other)
                        .map(key -> RedactedKeys.redact(placement, key))
                        .collect(Collectors.joining(" ")));
    }
}
