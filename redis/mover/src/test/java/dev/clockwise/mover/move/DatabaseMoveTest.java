package dev.clockwise.mover.move;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.router.testing.TestFleet;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Databases 0 and 1 start with equal key names, and databases 2 and 3 are empty. */
class DatabaseMoveTest extends MoveFixture {

    private final Topology two = twoNodes.withDatabases(4);
    private final Topology three = threeNodes.withDatabases(4);

    DatabaseMoveTest() throws Exception {}

    @BeforeEach
    void enableDatabases() {
        publish(two, "enable databases");
        two.nodes().forEach(node -> callIn(1, node, "MSET " + String.join(" one ", keysOf(two, node)) + " one"));
    }

    private void assertServesBothDatabases(Topology topology) {
        assertServes(topology);
        for (Node server : three.nodes()) {
            List<String> keys = keysOf(topology, server);
            assertThat(callIn(1, server, "DBSIZE")).isEqualTo(":" + keys.size() + "\r\n");
            assertThat(callIn(1, server, "MGET " + String.join(" ", KEYS))
                            .lines()
                            .filter("one"::equals))
                    .hasSameSizeAs(keys);
        }
    }

    private Preflight preflight(Topology target) {
        return Preflight.ofReplication(source, source.current(), target, false, TestFleet::withLongTimeouts);
    }

    private List<String> findings(Topology target, PreflightFinding.Level level) {
        return preflight(target).findings().stream()
                .filter(finding -> finding.level() == level)
                .map(PreflightFinding::text)
                .toList();
    }

    @Test
    void moveAndReversalCoverAllDatabases() {
        int moving = 2 * keysOf(three, c).size();
        assertThat(preflight(three).keys()).isEqualTo(moving);
        faults.put(Step.CLEAN, mover -> callIn(2, c, "SET " + unusedMovingKey(a, c) + " stale"));
        MoveOutcome outcome = assertOutcome(Status.MOVED, move(three));
        assertThat(List.of(outcome.keys(), outcome.removed())).containsOnly((long) moving);
        assertThat(call(c, "INFO keyspace")).doesNotContain("db2");
        assertServesBothDatabases(three);
        assertOutcome(Status.MOVED, move(MovePlan.planReversal(source, source.current())));
        assertServesBothDatabases(two);
    }

    @Test
    void cancellationDeletesTheCopiesInAllDatabases() {
        crashMoveAt(Step.SWITCH, three);
        assertOutcome(Status.CANCELLED, run(source, Mover::cancel));
        assertServesBothDatabases(two);
    }

    @Test
    void databaseThatIsFirstWrittenJustBeforeTheFenceMoves() {
        String key = unusedMovingKey(a, c);
        faults.put(Step.SEAL, mover -> callIn(3, a, "SET " + key + " late"));
        assertThat(assertOutcome(Status.MOVED, move(three)).attempts()).isOne();
        assertThat(callIn(3, c, "GET " + key)).contains("late");
        assertThat(call(a, "INFO keyspace")).doesNotContain("db3");
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHDB", "SWAPDB 1 2"})
    void emptiedDatabaseStaysEmpty(String command) {
        faults.put(Step.HOLD, mover -> two.nodes().forEach(node -> callIn(1, node, command)));
        assertOutcome(Status.MOVED, move(three));
        assertServes(three);
        assertThat(call(c, "INFO keyspace")).doesNotContain("db1");
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCH", "REMOVE"})
    void flushOfOneDatabaseAtTheNewOwnerKeepsTheOriginals(Step step) {
        faults.put(step, mover -> callIn(1, c, "FLUSHDB"));
        for (MoveOutcome outcome : List.of(move(three), move(three), run(source, Mover::cancel))) {
            assertThat(outcome.originalsKept()).isTrue();
            assertThat(outcome.removed()).isZero();
        }
        assertThat(findings(two, PreflightFinding.Level.RISK)).anyMatch(text -> text.contains("only copies"));
        assertThat(move(three.withDatabases(2)).problem()).contains("kept its originals");
        assertOutcome(Status.CANCELLED, run(source, Mover::cancelByForce));
        assertServes(three);
    }

    @Test
    void flushDuringTheCleanupOfOneDatabaseSparesTheNext() {
        faults.put(Step.REMOVE, mover -> call(a, "CLIENT PAUSE 60000 WRITE"));
        CompletableFuture<MoveOutcome> outcome = CompletableFuture.supplyAsync(() -> move(three));
        until(() -> call(a, "INFO clients").contains("blocked_clients:1"));
        callIn(1, c, "FLUSHDB");
        call(a, "CLIENT UNPAUSE");
        assertThat(outcome.join().originalsKept()).isTrue();
        assertThat(callIn(1, a, "EXISTS " + String.join(" ", KEYS)))
                .isEqualTo(":" + keysOf(two, a).size() + "\r\n");
    }

    @Test
    void rerunFinishesTheCleanupDespiteEarlierFlushes() {
        callIn(2, c, "FLUSHDB");
        crashMoveAt(Step.REMOVE, three);
        assertOutcome(Status.MOVED, move(three));
        assertServesBothDatabases(three);
    }

    @Test
    void rerunFindsOriginalsAtASourceThatHasLostItsFence() {
        crashMoveAt(Step.REMOVE, three);
        two.nodes().forEach(node -> callIn(0, node, "FLUSHDB"));
        MoveOptions options = MoveOptions.of("move").withNodeOptions(TestFleet::withLongTimeouts);
        assertThat(MovePlan.findUnfinished(source, options.nodeOptions(), last -> true))
                .isPresent();
        assertThat(assertOutcome(Status.MOVED, move(three)).removed())
                .isEqualTo(keysOf(three, c).size());
        assertThat(MovePlan.findUnfinished(source, options.nodeOptions(), last -> true))
                .isEmpty();
    }

    @Test
    void countIsNotLoweredOverAKey() {
        assertThat(findings(twoNodes, PreflightFinding.Level.REFUSED))
                .hasSize(2)
                .allMatch(text -> text.contains("db1 ("));
        faults.put(Step.SEAL, mover -> callIn(2, b, "SET late 1"));
        MoveOutcome outcome = move(two.withDatabases(2));
        assertThat(outcome.status()).isEqualTo(Status.FAILED);
        assertThat(outcome.problem()).contains("db2 (1 key)");
        assertServesBothDatabases(two);
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 16})
    void oneMoveChangesTheCountAndTheNodes(int count) {
        underWrites(List.of("INCR counter"), () -> assertOutcome(Status.MOVED, move(three.withDatabases(count))));
        three.nodes().forEach(node -> call(node, "DEL counter"));
        assertServesBothDatabases(three.withDatabases(count));
    }

    @Test
    void unshardedKeysInAnAddedDatabaseAreARisk() {
        assertOutcome(Status.MOVED, move(three));
        callIn(5, a, "MSET " + String.join(" direct ", KEYS) + " direct");
        assertThat(findings(three.withDatabases(6), PreflightFinding.Level.RISK))
                .singleElement()
                .asString()
                .contains("database 5 of node \"a\"", "other nodes own");
        publish(three.withDatabases(6), "forced");
        assertThat(findings(two.withDatabases(6), PreflightFinding.Level.RISK))
                .anyMatch(text -> text.contains("no earlier move has covered database 5"));
    }

    @Test
    void copiesBehindARejectedSelectAreDeleted() {
        faults.put(Step.COPY, mover -> call(c, "ACL SETUSER default -select"));
        assertThat(move(three).problem()).contains("SELECT failed");
        call(c, "ACL SETUSER default +select");
        assertServesBothDatabases(two);
    }

    @Test
    void serverWithTooFewDatabasesIsRefused() {
        assertThat(findings(three.withDatabases(17), PreflightFinding.Level.REFUSED))
                .isNotEmpty()
                .allMatch(text -> text.contains("SELECT 16"));
    }
}
