package dev.clockwise.server.admin.status;

import dev.clockwise.router.internal.rehearsal.CheckedPeriod;
import dev.clockwise.router.internal.rehearsal.RedactedKeys;
import dev.clockwise.router.internal.rehearsal.RehearsalForecast;
import dev.clockwise.router.internal.rehearsal.RehearsalSettings;
import dev.clockwise.router.internal.rehearsal.RehearsalState;
import dev.clockwise.router.internal.rehearsal.RehearsalWriter;
import dev.clockwise.server.json.ShardingJson;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The rehearsal of a fleet with one node: since when its traffic has been checked, and what would fail on several nodes.
 *
 * @param unshardCommand the command that keeps the keys of the failures together, or an empty string
 */
public record RehearsalReport(
        @Nullable Instant since,
        @Nullable String cause,
        @Nullable String warning,
        List<Failure> failures,
        List<String> unshard,
        List<String> unshardHex,
        String unshardCommand) {

    /** A command that would fail. It is {@code resolvable} if unsharding its prefixes helps. */
    public record Failure(
            String command,
            String outcome,
            List<String> prefixes,
            List<String> prefixesHex,
            long count,
            Instant lastAt,
            String example,
            boolean resolvable) {}

    static RehearsalReport of(FleetSnapshot fleet, SuggestedCommands commands) {
        RehearsalWriter writer = fleet.cluster().router().rehearsal();
        RehearsalState state = writer.state();
        Optional<String> error = writer.error().map(cause -> "the records could not be stored (" + cause + ")");
        Optional<CheckedPeriod> period = Optional.ofNullable(state.period())
                .filter(known -> error.isEmpty()
                        && known.settings()
                                .covers(RehearsalSettings.of(fleet.table().placement())));
        RehearsalForecast forecast = RehearsalForecast.of(state, fleet.table().placement());
        List<Failure> failures = forecast.failures().stream()
                .map(record -> new Failure(
                        record.subject().command(),
                        record.subject().outcome().label(),
                        ShardingJson.textPrefixes(record.subject().prefixes()),
                        ShardingJson.binaryPrefixes(record.subject().prefixes()),
                        record.count(),
                        record.last().truncatedTo(ChronoUnit.SECONDS),
                        fleet.cluster().showsKeyNames()
                                ? record.example()
                                : RedactedKeys.ofPrefixes(record.subject().prefixes()),
                        !forecast.unresolved().contains(record)))
                .toList();
        return new RehearsalReport(
                period.map(known -> known.since().truncatedTo(ChronoUnit.SECONDS))
                        .orElse(null),
                period.map(known -> known.cause().label()).orElse(null),
                error.or(() -> period.flatMap(CheckedPeriod::warning)).orElse(null),
                failures,
                ShardingJson.textPrefixes(forecast.prefixesToUnshard()),
                ShardingJson.binaryPrefixes(forecast.prefixesToUnshard()),
                commands.unshard(forecast.prefixesToUnshard().stream()));
    }
}
