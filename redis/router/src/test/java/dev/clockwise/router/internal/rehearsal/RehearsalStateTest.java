package dev.clockwise.router.internal.rehearsal;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Placement;
import dev.clockwise.ShardPrefix;
import dev.clockwise.router.internal.rehearsal.CheckedPeriod.Cause;
import dev.clockwise.router.internal.rehearsal.RehearsalRecord.Outcome;
import dev.clockwise.topology.document.TopologyDocument;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Tests how routers merge their records with the stored ones, and what the records predict. */
class RehearsalStateTest {
    private static final Placement ABC = placement("shardPrefixes: ['a:', 'b:', 'c:'], unshardedNode: x");
    private static final RehearsalRecord RENAME = record(Outcome.REFUSED, "rename", "a:");

    private Map<String, String> hash = Map.of();
    private String runId = "first";
    private long seconds;

    private final class Router {
        private RehearsalState known = RehearsalState.EMPTY;

        /** Synchronizes at the next second, and returns the period. */
        CheckedPeriod sync(Placement placement, RehearsalRecord... observed) {
            known = known.reconcile(
                    stored(),
                    new RehearsalRecorder.Batch(List.of(observed), false),
                    RehearsalSettings.of(placement),
                    runId,
                    Instant.ofEpochSecond(++seconds));
            hash = RehearsalFormat.format(known);
            return Objects.requireNonNull(known.period());
        }
    }

    private RehearsalState stored() {
        return RehearsalFormat.parse(hash);
    }

    private static Placement placement(String options) {
        return Placement.of(TopologyDocument.parse(
                "clockwise: 1\nplacement: { type: slots, tag: '{}', " + options + " }\nnodes: [{ id: x }]", "test"));
    }

    private static RehearsalRecord record(Outcome outcome, String command, String... prefixes) {
        return new RehearsalRecord(
                new RehearsalRecord.Subject(
                        outcome,
                        command,
                        Stream.of(prefixes).map(ShardPrefix::of).toList()),
                1,
                Instant.EPOCH,
                "x… y…");
    }

    private void assertRestart(CheckedPeriod period, Cause cause) {
        assertThat(period.cause()).isEqualTo(cause);
        assertThat(period.since()).isEqualTo(Instant.ofEpochSecond(seconds));
        assertThat(period.warning()).isPresent();
    }

    /** The expected fields are those of specs/formats/rehearsal-v1.md. */
    @Test
    void routersShareOnePeriodAndAddTheirCounts() {
        new Router().sync(ABC, RENAME);
        new Router().sync(ABC, RENAME, record(Outcome.UNSUPPORTED, "ft.search"));

        assertThat(hash)
                .isEqualTo(Map.of(
                        "period", "1000 started first dd52e156-b85f-3a0a-bc7d-4f0aabf5f8e1 613a,623a,633a",
                        "refused rename 613a", "2 0 x… y…",
                        "unsupported ft.search -", "1 0 x… y…"));
    }

    @Test
    void lostRecordsAreRestoredButRestartThePeriod() {
        Router router = new Router();
        router.sync(ABC);
        Map<String, String> backup = hash;
        router.sync(ABC, RENAME);

        for (Map<String, String> remainder : List.of(backup, Map.<String, String>of())) {
            hash = remainder;
            assertRestart(router.sync(ABC), Cause.LOST);
            assertThat(stored().records().values()).containsExactly(RENAME);
        }

        hash = new HashMap<>(hash);
        hash.put("refused sinter zz", "1 0 damaged");
        assertRestart(new Router().sync(ABC), Cause.LOST);
        runId = "second";
        assertRestart(new Router().sync(ABC), Cause.RESTART);
        assertThat(stored().records().values()).containsExactly(RENAME);
    }

    @Test
    void overflowRestartsThePeriod() {
        Router router = new Router();
        RehearsalRecord[] all = IntStream.range(0, RehearsalState.MAX_RECORDS)
                .mapToObj(i -> record(Outcome.LINKED, "command" + i, "a:"))
                .toArray(RehearsalRecord[]::new);

        assertThat(router.sync(ABC, all).warning()).isEmpty();
        assertThat(router.sync(ABC, all[0]).warning()).isEmpty();
        assertRestart(router.sync(ABC, RENAME), Cause.OVERFLOW);
        assertThat(stored().records()).hasSize(RehearsalState.MAX_RECORDS).containsValue(RENAME);

        RehearsalSettings settings = RehearsalSettings.of(ABC);
        RehearsalRecorder recorder = new RehearsalRecorder();
        Stream.concat(Stream.of(all), Stream.of(RENAME))
                .forEach(each -> recorder.record(settings, each.subject(), each::example));
        assertThat(recorder.drain(settings).overflow()).isTrue();
        assertThat(recorder.drain(settings).overflow()).isFalse();
    }

    @Test
    void pendingRecordsOfOtherSettingsAreDropped() {
        RehearsalRecorder recorder = new RehearsalRecorder();
        recorder.record(
                RehearsalSettings.of(placement("salt: all")),
                record(Outcome.REFUSED, "eval").subject(),
                () -> "");
        recorder.record(RehearsalSettings.of(ABC), RENAME.subject(), () -> "");

        assertThat(recorder.drain(RehearsalSettings.of(ABC)).records())
                .map(RehearsalRecord::subject)
                .containsExactly(RENAME.subject());
    }

    @Test
    void clearedRecordsAreNotRestored() {
        Router router = new Router();
        router.sync(ABC, RENAME);

        hash = RehearsalFormat.format(RehearsalState.cleared(RehearsalSettings.of(ABC), runId, Instant.EPOCH));

        assertThat(router.sync(ABC).cause()).isEqualTo(Cause.CLEARED);
        assertThat(stored().records()).isEmpty();
    }

    @Test
    void onlyUnshardingKeepsThePeriod() {
        Router router = new Router();
        RehearsalRecord sinter = record(Outcome.REFUSED, "sinter", "b:");
        Instant since = router.sync(ABC, RENAME, sinter).since();

        assertThat(router.sync(placement("shardPrefixes: ['b:'], unshardedNode: x"))
                        .since())
                .isEqualTo(since);
        assertRestart(router.sync(ABC), Cause.SETTINGS);
        assertThat(stored().records().values()).containsExactly(sinter);
        assertRestart(
                router.sync(placement("shardPrefixes: ['b:'], followTags: true, unshardedNode: x")), Cause.SETTINGS);
        assertThat(stored().records()).isEmpty();
    }

    @Test
    void forecastUnshardsLinkedPrefixesTogether() {
        RehearsalRecord link = record(Outcome.LINKED, "eval", "a:", "b:");
        new Router().sync(ABC, RENAME, link);

        assertThat(RehearsalForecast.of(stored(), ABC))
                .isEqualTo(new RehearsalForecast(
                        List.of(RENAME), List.of(ShardPrefix.of("a:"), ShardPrefix.of("b:")), List.of()));
        assertThat(forecast("shardPrefixes: ['b:', 'c:'], unshardedNode: x").failures())
                .containsExactly(link);
        assertThat(forecast("shardPrefixes: ['c:'], unshardedNode: x").failures())
                .isEmpty();
        assertThat(forecast("shardPrefixes: ['a:narrow:', 'c:'], unshardedNode: x")
                        .prefixesToUnshard())
                .containsExactly(ShardPrefix.of("a:narrow:"));
        assertThat(forecast("salt: all").unresolved()).containsExactly(RENAME);
    }

    private RehearsalForecast forecast(String options) {
        return RehearsalForecast.of(stored(), placement(options));
    }
}
