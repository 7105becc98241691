package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.preflight.Preflight;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests which originals and copies a move deletes, and which it must keep. */
class MoveCleanupTest extends MoveFixture {

    MoveCleanupTest() throws Exception {}

    @Test
    void cancelIgnoresTheClaimOfACompletedMove() {
        assertOutcome(Status.MOVED, move(threeNodes));
        assertOutcome(Status.MOVED, move(twoNodes));
        crashMoveAt(Step.CLEAN, threeNodes);
        evictAllKeysOfTheTarget();
        call(c, "SET " + unusedMovingKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    private void evictAllKeysOfTheTarget() {
        call(c, "CONFIG SET maxmemory-policy allkeys-lru");
        call(c, "CONFIG SET maxmemory 1");
        await().until(() -> call(c, "DBSIZE").equals(":0\r\n"));
        call(c, "CONFIG SET maxmemory 1gb");
    }

    /** A move records its claim to a target in the script cache, which is not subject to eviction. */
    private void deleteClaimOfTheTarget() {
        call(c, "SCRIPT FLUSH");
    }

    @Test
    void claimReplacesAnEvictedFenceUntilTheCleanup() {
        crashMoveAt(Step.COMPARE, threeNodes);
        evictAllKeysOfTheTarget();
        call(c, "SET " + unusedMovingKey(a, c) + " copy");
        assertThat(new MovePlan(source, source.current(), threeNodes, false)
                        .preflight(MoveOptions.of("move"), false)
                        .findings())
                .filteredOn(finding -> finding.name().equals("not-empty"))
                .extracting(PreflightFinding::level)
                .containsExactly(PreflightFinding.Level.WARNING);
        assertThat(run(source, Mover::cancel).removed()).isOne();

        evictAllKeysOfTheTarget();
        call(c, "SET " + unusedMovingKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancelByForce).removed()).isZero();
    }

    @Test
    void cancelKeepsAndReportsCopiesWithoutAFenceOrAClaim() {
        crashMoveAt(Step.COMPARE, threeNodes);
        evictAllKeysOfTheTarget();
        deleteClaimOfTheTarget();
        call(c, "SET " + unusedMovingKey(a, c) + " unproven");
        MoveOutcome outcome = run(source, Mover::cancel);
        assertThat(outcome.notes()).anyMatch(note -> note.contains("evicted its fence") && note.contains("FLUSHALL"));
        assertThat(call(c, "GET " + unusedMovingKey(a, c))).contains("unproven");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 2, 3})
    void aServerThatHasJoinedAnotherFleetIsLeftAlone(int versionsBehind) throws IOException {
        assertOutcome(Status.MOVED, move(twoNodes.minus("b")));
        String runId = call(b, "INFO server").replaceAll("(?s).*run_id:(\\w+).*", "$1");
        String fence = Fence.encode(source.current().version() - versionsBehind, runId);
        String key = keysOf(twoNodes, b).get(0);
        try (TestClient other = fleet.server("b").connect()) {
            other.send("MSET", Fence.KEY, fence, key, "other");
            other.read();
        }
        assertThat(run(source, Mover::cancel).removed()).isZero();
        assertOutcome(Status.MOVED, move(threeNodes.minus("b")));
        assertThat(call(b, "GET " + key)).contains("other");
    }

    @Test
    void aServerOutsideTheFleetIsCleanedOnlyByForce() {
        crashMoveAt(Step.REMOVE, twoNodes.minus("b"));
        assertThat(run(source, Mover::cancel).problem()).contains(NodeClientFactory.hostAndPort(b), "--force");
        assertOutcome(Status.CANCELLED, run(source, Mover::cancelByForce));
        assertServes(twoNodes.minus("b"));
    }

    @Test
    void dataLossOnTheNewOwnerIsReportedBeforeForceIsSuggested() {
        crashMoveAt(Step.REMOVE, twoNodes.minus("b"));
        call(a, "FLUSHALL");
        assertThat(run(source, Mover::cancel).problem()).contains("only copies");
    }

    @Test
    void canceledMoveDoesNotHideDataLossFromAReverseMove() {
        crashMoveAt(Step.REMOVE, threeNodes);
        call(c, "FLUSHALL");
        crashMoveAt(Step.CLEAN, threeNodes.minus("b"));
        publish(threeNodes, "cancel");
        assertThat(findingsOfMoveTo(twoNodes)).contains("only copies");
    }

    /** An interrupted deletion leaves only the keys at the end of the SCAN order, which a sample does not reach. */
    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void preflightFindsAnOnlyCopyOutsideItsSample(boolean afterMove) {
        if (afterMove) {
            crashMoveAt(Step.REMOVE, threeNodes);
            call(c, "FLUSHALL");
        } else {
            publish(threeNodes, "apply");
        }
        twoNodes.nodes().forEach(node -> call(node, "DEL " + String.join(" ", KEYS)));
        MovingKeys moving = MovingKeys.of(twoNodes, threeNodes);
        IntStream.range(0, 20_000)
                .mapToObj(i -> "extra" + i)
                .filter(key -> moving.before().owner(key).equals(a))
                .forEach(key -> call(a, "SET " + key + " value"));
        List<String> originalsInScanOrder = call(a, "SCAN 0 COUNT 100000")
                .lines()
                .filter(key ->
                        key.startsWith("extra") && moving.after().owner(key).equals(c))
                .toList();
        originalsInScanOrder.subList(0, originalsInScanOrder.size() - 1).forEach(key -> call(a, "DEL " + key));

        assertThat(findingsOfMoveTo(twoNodes)).contains("the move deletes 1 key", "only copies");
    }

    @Test
    void preflightOnlySamplesIfNoKeysWereLeftBehind() {
        fleet.server(a.id()).eval("for i = 1, 10000 do redis.call('SET', i, i) end");
        Topology modulo = twoNodes.withRule(ModuloRule.NATIVE);
        assertOutcome(Status.MOVED, move(modulo));
        assertThat(preflightOfMoveTo(twoNodes).exact())
                .as("after a finished cleanup")
                .isFalse();

        publish(modulo.withEpoch(99), "apply");
        assertThat(preflightOfMoveTo(twoNodes).exact())
                .as("after a change that keeps all owners")
                .isFalse();
    }

    @Test
    void unrelatedCanceledMoveDoesNotHideAChangeWithoutAMove() {
        assertOutcome(Status.MOVED, move(threeNodes));
        publish(twoNodes, "apply");
        crashMoveAt(Step.CLEAN, twoNodes.minus("b"));
        publish(twoNodes, "cancel");
        assertThat(findingsOfMoveTo(threeNodes)).contains("only copies");
    }

    @Test
    void copiesOfAKilledMoveAreNotARiskAfterAChangeWithoutAMove() {
        publish(twoNodes.minus("b"), "apply");
        crashMoveAt(Step.HOLD, threeNodes.minus("b"));
        assertThat(findingsOfMoveTo(threeNodes.minus("b")))
                .contains("not-empty")
                .doesNotContain("only copies");
    }

    @Test
    void copiesOfAKilledReverseMoveAreNotReportedAsARisk() {
        assertOutcome(Status.MOVED, move(threeNodes));
        crashMoveAt(Step.HOLD, twoNodes);
        assertThat(findingsOfMoveTo(twoNodes)).contains("not-empty").doesNotContain("only copies");
    }

    @Test
    void copiesOfAMoveAbortedByARouterAreNotReportedAsARisk() {
        assertOutcome(Status.MOVED, move(threeNodes));
        crashMoveAt(Step.SWITCH, twoNodes);
        publish(source.current().topology(), "router: the hold is past its deadline");
        assertThat(findingsOfMoveTo(twoNodes)).contains("not-empty").doesNotContain("only copies");
    }

    private String findingsOfMoveTo(Topology after) {
        return preflightOfMoveTo(after).findings().toString();
    }

    private Preflight preflightOfMoveTo(Topology after) {
        return Preflight.of(source, source.current(), after, false, TestFleet::withLongTimeouts);
    }

    @Test
    void aCancelDeletesTheCopiesWhileASourceIsDead() throws IOException {
        try (FaultProxy proxyToB = FaultProxy.start(fleet.server("b").port())) {
            Topology before = twoNodes.with(b.withAddress("127.0.0.1:" + proxyToB.port()));
            publish(before, "apply");
            crashMoveAt(Step.HOLD, before.plus(c));
        }
        assertOutcome(Status.CANCELLED, run(source, Mover::cancel));
        assertThat(call(c, "KEYS k*")).startsWith("*0");
    }

    @Test
    void cleanupKeepsKeysIfTheTargetMayBeAnAliasOfAnUnreachableSource() {
        publish(twoNodes.with(b.withAddress("127.0.0.1:1")), "apply");
        Revision now = source.current();
        source.propose(now.version(), now.thenCopying(twoNodes), "a mover that died at once")
                .toCompletableFuture()
                .join();
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    @ParameterizedTest
    @EnumSource(names = {"SWITCH", "REMOVE"})
    @SuppressWarnings("try") // the test closes the server early
    void theOriginalsStayAfterATargetHasRestarted(Step step) throws Exception {
        RedisServer first = fleet.startServer();
        FaultProxy address = fleet.add(FaultProxy.start(first.port()));
        faults.put(step, mover -> {
            address.setTarget(fleet.server("c").port());
            first.close();
        });
        MoveOutcome outcome = move(twoNodes.plus(c.withAddress("127.0.0.1:" + address.port())));
        assertThat(outcome.status()).isEqualTo(Status.MOVED);
        assertThat(outcome.removed()).isZero();
        assertThat(outcome.problem()).contains("node \"c\"", "any remaining originals are kept");
        assertThat(run(source, Mover::cancel).problem())
                .contains("was restarted")
                .doesNotContain("--force");
        assertThat(run(source, Mover::cancelByForce).removed()).isEqualTo(outcome.keys());
    }

    @Test
    void targetCrashStopsTheDeletionOfOriginals() throws Exception {
        RedisServer target = fleet.startServer();
        crashMoveAt(Step.REMOVE, twoNodes.plus(c.withAddress("127.0.0.1:" + target.port())));
        MoveOutcome outcome = cleanUpSlowly(target::close);
        assertThat(outcome.problem()).contains("node \"c\"");
        assertThat(outcome.removed()).isLessThan(keysOf(threeNodes, c).size());
    }

    @Test
    void targetFlushStopsTheDeletionOfOriginals() {
        crashMoveAt(Step.REMOVE, threeNodes);
        MoveOutcome outcome = cleanUpSlowly(() -> call(c, "FLUSHALL"));
        assertThat(outcome.problem()).contains("node \"c\"", "flushed");
        assertThat(outcome.originalsKept()).isTrue();
        assertThat(outcome.removed()).isLessThan(keysOf(threeNodes, c).size());
    }

    /** Finishes the last move's cleanup at two keys per second, and injects the fault at each progress report. */
    private MoveOutcome cleanUpSlowly(Runnable fault) {
        MoveListener faultInjector = new MoveListener() {
            @Override
            public void onRemoved(long keys) {
                fault.run();
            }
        };
        MoveOptions slow = MoveOptions.of("move")
                .withThrottle(new Throttle(Throttle.DEFAULT.delay(), 2, 0))
                .withListener(faultInjector)
                .withNodeOptions(TestFleet::withLongTimeouts);
        try (Mover mover = Mover.open(source, slow)) {
            return mover.cancel();
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "FLUSHDB", "SWAPDB 0 1"})
    void targetFlushJustBeforeTheDeletionKeepsAllOriginals(String flush) {
        faults.put(Step.REMOVE, mover -> call(c, flush));
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.removed()).isZero();
        assertThat(outcome.originalsKept()).isTrue();
    }

    @Test
    void flushOfAnotherDatabaseDoesNotStopTheDeletion() {
        faults.put(
                Step.REMOVE,
                mover -> assertThat(call(c, "EVAL redis.call('SELECT',1)return(redis.call('FLUSHDB')) 0"))
                        .isEqualTo("+OK\r\n"));
        assertOutcome(Status.MOVED, move(threeNodes));
        assertServes(threeNodes);
    }

    @Test
    void evictedFenceDoesNotStopTheDeletion() {
        faults.put(Step.REMOVE, mover -> evictAllKeysOfTheTarget());
        assertThat(assertOutcome(Status.MOVED, move(threeNodes)).removed())
                .isEqualTo(keysOf(threeNodes, c).size());
    }

    @Test
    void copiesForAnotherTargetAreRemoved() {
        crashMoveAt(Step.SWITCH, threeNodes);
        assertOutcome(Status.MOVED, move(twoNodes.minus("b")));
        assertServes(twoNodes.minus("b"));
    }

    @Test
    void theOriginalsStayIfTheTargetIsAppliedWithoutAMove() {
        faults.put(Step.COPY, mover -> publish(threeNodes, "apply"));
        assertThat(move(threeNodes).status()).isEqualTo(Status.OVERTAKEN);
        assertThat(move(threeNodes).removed()).isZero();
    }

    @Test
    void aRollbackEndsTheRemoval() {
        faults.put(Step.REMOVE, mover -> publish(twoNodes, "rollback"));
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.problem()).contains("rollback");
        assertThat(outcome.removed()).isZero();
    }

    /** BEFORE and AFTER are swapped, and the mover is killed while it waits for the routers. */
    @Test
    void aMoveThatTouchedNoServerHasLeftNoCopies() {
        publish(threeNodes, "a draft");
        crashMoveAt(Step.CLEAN, twoNodes);
        assertThat(run(source, Mover::cancel).removed()).isZero();
        publish(twoNodes, "what the routers serve");
        assertServes(twoNodes);
    }

    /**
     * The draft lists a third node that never received its keys, so the targets hold the originals. The canceled move
     * is in the history, but it copied nothing, so those keys cannot be its leftovers.
     */
    @Test
    void preflightStillReportsOnlyCopiesAfterAMoveIsCanceledBeforeCopying() throws IOException {
        source.close();
        source = TopologySource.open(Files.writeString(
                fleet.folder().resolve("draft.yaml"), TopologyDocument.write(threeNodes, DocumentFormat.YAML)));
        faults.put(Step.CLEAN, Mover::stop);
        assertOutcome(Status.CANCELLED, move(twoNodes));
        assertThat(findingsOfMoveTo(twoNodes)).contains("only copies");
    }

    @Test
    void sourceDisconnectAtCutoverDoesNotMarkOriginalsAsKept() {
        String big = unusedMovingKey(a, c);
        fleet.server(a.id()).eval("for i = 1, 2100 do redis.call('HSET', KEYS[1], i, i) end", big);
        faults.put(Step.SWITCH, mover -> call(a, "CLIENT KILL TYPE normal"));
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.status()).isEqualTo(Status.MOVED);
        assertThat(outcome.problem()).contains("node \"a\"");
        assertThat(outcome.originalsKept()).isFalse();
    }
}
