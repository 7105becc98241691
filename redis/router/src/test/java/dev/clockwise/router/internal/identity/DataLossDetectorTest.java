package dev.clockwise.router.internal.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.node.NodeClient;
import dev.clockwise.wire.resp.Value;
import java.time.Duration;
import java.time.Instant;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the detectors of two routers on a virtual clock, against a stub of one server. */
class DataLossDetectorTest {

    private static final Node NODE = Node.of("a").withAddress("redis://127.0.0.1:1");
    private static final Instant START = Instant.parse("2027-01-05T10:00:00Z");
    private static final Map<String, String> MARK = Map.of("fleet 1", "scope");

    private final Map<String, String> hash = new HashMap<>(MARK);
    private final NodeClient client = this::execute;
    private final DataLossDetector first = newDetector();
    private final DataLossDetector second = newDetector();
    private Duration elapsed = Duration.ZERO;
    private String runId = "run-1";
    private long keys;
    private String memory = "maxmemory:0\nmaxmemory_policy:noeviction";

    @BeforeEach
    void seeTheMark() {
        check(first);
        check(second);
    }

    @Test
    void directFlushIsCountedOnceByEveryRouterAndShownForAnHour() {
        hash.clear();
        runChecks();
        DataLossDetector startedLater = newDetector();
        runChecks(startedLater);

        for (DataLossDetector detector : List.of(first, second, startedLater)) {
            assertThat(detailOf(detector)).hasValue("the server was flushed directly at 2027-01-05T10:00:01Z");
            assertThat(detector.countOf(NODE)).isOne();
        }
        elapsed = Duration.ofHours(1);
        assertThat(detailOf(first)).isPresent();
        elapsed = elapsed.plusSeconds(1);
        assertThat(detailOf(first)).isEmpty();

        DataLossDetector startedMuchLater = newDetector();
        runChecks(startedMuchLater);
        assertThat(startedMuchLater.countOf(NODE)).isZero();
    }

    @Test
    void lossIsStillShownOnceTheServerIsReplicated() {
        hash.clear();
        runChecks();
        first.watch(List.of(), List.of());
        first.watch(List.of(), List.of());

        assertThat(detailOf(first)).isPresent();
        assertThat(first.problemOf(NODE.withAddress("redis://127.0.0.1:2"))).isEmpty();
        elapsed = Duration.ofHours(2);
        assertThat(detailOf(first)).isEmpty();
    }

    @Test
    void lossThatSeveralConnectionsNoticeCountsOnceAndTheNextLossCountsAgain() {
        hash.clear();
        ServerIdentity unmarked = identity();
        List<Function<ServerIdentity, CompletableFuture<?>>> slowChecks =
                List.of(first.startCheck(NODE, client), second.startCheck(NODE, client));
        for (Function<ServerIdentity, CompletableFuture<?>> slowCheck : slowChecks) {
            runChecks();
            slowCheck.apply(unmarked).join();
        }
        runChecks();
        assertCounts(1);

        hash.clear();
        runChecks();
        assertCounts(2);
    }

    @Test
    void recordOfOwnersThatArrivesRightAfterAFlushDoesNotHideIt() {
        hash.clear();
        hash.put(OwnerRecord.servedField(NODE), "2");
        runChecks();

        assertCounts(1);
    }

    @Test
    void targetOfAMoveIsReportedOnlyAfterTheCutover() {
        List<DataLossDetector> detectors = List.of(first, second);
        for (DataLossDetector detector : detectors) {
            detector.watch(List.of(), List.of());
            detector.watch(List.of(), List.of(NODE));
        }
        runChecks();
        restart("run-2", Map.of());
        hash.putAll(MARK);
        runChecks();
        assertCounts(0);

        detectors.forEach(detector -> detector.watch(List.of(NODE), List.of()));
        restart("run-3", Map.of());

        assertCounts(1);
    }

    @Test
    void emptyRestartIsShownUntilABackupIsLoaded() {
        restart("run-2", Map.of());
        assertThat(detailOf(second)).get().asString().contains("empty after a restart");

        restart("run-3", Map.copyOf(hash));
        assertThat(detailOf(second)).isPresent();

        restart("run-4", MARK);
        assertThat(detailOf(second)).isEmpty();
        assertCounts(1);
    }

    @Test
    void restartWithDataDoesNotCountEvenIfTheSnapshotHasNoMark() {
        keys = 10;
        restart("run-2", MARK);
        restart("run-3", Map.of());

        assertCounts(0);
    }

    @Test
    void routersFlushDoesNotCountEvenIfItIsRecordedLongAfterItBegan() {
        String idle = memory;
        memory += "\nlazyfree_pending_objects:1000000";
        hash.clear();
        runChecks();
        memory = idle;
        check(first);
        check(second);
        hash.put(Mark.FLUSHED, "1");
        runChecks();
        assertCounts(0);

        hash.clear();
        runChecks();
        assertCounts(1);
    }

    @ParameterizedTest
    @CsvSource({
        "maxmemory:100 maxmemory_policy:noeviction, 1",
        "maxmemory:100 maxmemory_policy:volatile-lru, 1",
        "maxmemory:0 maxmemory_policy:allkeys-lru, 1",
        "maxmemory:100 maxmemory_policy:allkeys-lru, 0",
        "used_memory:1, 0"
    })
    void missingMarkCountsOnlyIfItCannotHaveBeenEvicted(String info, int count) {
        String noEviction = memory;
        memory = info.replace(' ', '\n');
        hash.clear();
        runChecks();
        memory = noEviction;
        runChecks();

        assertCounts(count);
    }

    @Test
    void emptyServerAtANewAddressDoesNotCountEvenIfItsFirstReadIsSlow() {
        Node replaced = NODE.withAddress("redis://127.0.0.1:2");
        first.watch(List.of(replaced), List.of());
        runId = "run-2";
        hash.clear();
        ServerIdentity unmarked = identity();
        Function<ServerIdentity, CompletableFuture<?>> slowCheck = first.startCheck(replaced, client);
        hash.putAll(MARK);
        first.startCheck(replaced, client).apply(identity()).join();

        slowCheck.apply(unmarked).join();

        assertThat(hash).isEqualTo(MARK);
    }

    @Test
    void deletionOfTheReplicationStateAndFlushOfAnUnverifiedServerDoNotCount() {
        Map.of("incarnation", IncarnationNames.next(runId, "", new Random(1)), Mark.UNVERIFIED, "1")
                .forEach((field, value) -> {
                    hash.put(field, value);
                    runChecks();
                    hash.clear();
                    runChecks();
                    assertCounts(0);
                });
    }

    private DataLossDetector newDetector() {
        DataLossDetector detector = new DataLossDetector(() -> START.plus(elapsed), () -> elapsed.toNanos());
        detector.watch(List.of(NODE), List.of());
        return detector;
    }

    private void restart(String newRunId, Map<String, String> loaded) {
        runId = newRunId;
        hash.clear();
        hash.putAll(loaded);
        runChecks();
    }

    private void runChecks() {
        runChecks(first, second);
    }

    /** Runs one check a second, for longer than the grace period. */
    private void runChecks(DataLossDetector... detectors) {
        for (int i = 0; i < 3 * DataLossDetector.GRACE_PERIOD.toSeconds(); i++) {
            elapsed = elapsed.plusSeconds(1);
            List.of(detectors).forEach(this::check);
        }
    }

    /** Checks the server and restores its mark, as a router does. */
    private void check(DataLossDetector detector) {
        detector.startCheck(NODE, client).apply(identity()).join();
        hash.putAll(MARK);
    }

    private ServerIdentity identity() {
        return new ServerIdentity(runId, keys, Map.copyOf(hash), true);
    }

    private CompletableFuture<Value> execute(byte[]... command) {
        List<String> words =
                Arrays.stream(command).map(word -> new String(word, UTF_8)).toList();
        switch (words.get(0)) {
            case "HSET" -> hash.put(words.get(2), words.get(3));
            case "HDEL" -> words.forEach(hash::remove);
            default -> {}
        }
        return CompletableFuture.completedFuture(new Value.Text(memory.getBytes(UTF_8)));
    }

    private static Optional<String> detailOf(DataLossDetector detector) {
        return detector.problemOf(NODE).map(HealthProblem::detail);
    }

    private void assertCounts(long count) {
        assertThat(List.of(first.countOf(NODE), second.countOf(NODE))).containsOnly(count);
    }
}
