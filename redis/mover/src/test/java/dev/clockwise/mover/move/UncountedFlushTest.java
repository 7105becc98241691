package dev.clockwise.mover.move;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.LargeFlush;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that the cleanup notices flushes that a server's command statistics do not show, or not yet. */
class UncountedFlushTest extends MoveFixture {

    UncountedFlushTest() throws Exception {}

    private void useRedis8WithAPastEviction(String policy) throws Exception {
        fleet.restart("c", OtherServers.redis8(), "--maxmemory-policy", "volatile-lru");
        call(c, "SET victim v EX 1000");
        call(c, "CONFIG SET maxmemory 1");
        call(c, "CONFIG SET maxmemory 1gb maxmemory-policy " + policy);
        assertThat(call(c, "INFO stats")).contains("evicted_keys:1\r");
    }

    /** Fills a database with the keys of database 0, and returns the topology to move to. */
    private Topology withKeysIn(int database) {
        Topology two = twoNodes.withDatabases(database + 1);
        publish(two, "enable databases");
        two.nodes()
                .forEach(node ->
                        callIn(database, node, "MSET " + String.join(" value ", keysOf(two, node)) + " value"));
        return threeNodes.withDatabases(database + 1);
    }

    @ParameterizedTest
    @CsvSource({
        "CLIENT_LEAVES, FLUSHALL, 0, noeviction",
        "CLIENT_WAITS,  FLUSHALL, 0, volatile-lru",
        "CLIENT_LEAVES, FLUSHDB,  1, volatile-lru",
        "CLIENT_WAITS,  FLUSHDB,  1, noeviction"
    })
    void flushOfTheNewOwnerKeepsTheOriginals(LargeFlush flush, String command, int database, String policy)
            throws Exception {
        useRedis8WithAPastEviction(policy);
        Topology target = withKeysIn(database);
        faults.put(Step.REMOVE, mover -> fleet.add(flush.start(fleet.server("c"), database, command)));

        MoveOutcome outcome = move(target);

        assertThat(outcome.removed()).isZero();
        assertThat(outcome.problem()).contains("node \"c\"", "was flushed");
        assertThat(outcome.originalsKept()).isTrue();
        assertThat(run(source, Mover::cancel).removed()).as("a later process").isZero();
    }

    @Test
    void forcedCleanupStopsAtAnotherFlush() throws Exception {
        useRedis8WithAPastEviction("noeviction");
        crashMoveAt(Step.REMOVE, threeNodes);
        call(c, "FLUSHALL");
        faults.put(Step.REMOVE, mover -> LargeFlush.CLIENT_LEAVES.start(fleet.server("c"), 0, "FLUSHALL"));
        MoveOutcome outcome = run(source, Mover::cancelByForce);
        assertThat(outcome.removed()).isZero();
        assertThat(outcome.originalsKept()).isTrue();
    }

    @Test
    void interruptedForcedCleanupDoesNotExcuseTheLoss() {
        crashMoveAt(Step.REMOVE, threeNodes);
        call(c, "FLUSHALL");
        faults.put(Step.REMOVE, Mover::stop);
        assertThat(run(source, Mover::cancelByForce).removed()).isZero();
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    /** Otherwise, a restart from a snapshot with some of the copies would look like a total loss. */
    @Test
    void newOwnerIsMarkedBeforeItsFirstCopy() throws IOException {
        TestClient monitor = fleet.add(fleet.server("c").connect());
        monitor.call("MONITOR");
        assertOutcome(Status.MOVED, move(threeNodes));
        String command;
        do {
            command = new String(monitor.read(), UTF_8);
            assertThat(command).doesNotContain("\"MSET\"");
        } while (!command.contains("\"cutover 0\""));
    }

    /** A router that follows ZooKeeper or etcd recreates a missing fence with the version that it knows. */
    @Test
    void recreatedFenceDoesNotHideAFlushJustBeforeTheCutover() {
        faults.put(
                Step.SWITCH,
                mover -> fleet.server("c")
                        .eval(
                                "local fence = redis.call('GET', KEYS[1]) redis.call('FLUSHALL') redis.call('SET', KEYS[1], fence)",
                                "clockwise:fence"));
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.removed()).isZero();
        assertThat(outcome.originalsKept()).isTrue();
    }

    @Test
    void cancelKeepsKeysThatWereWrittenAfterAFlushOfTheTarget() throws Exception {
        useRedis8WithAPastEviction("volatile-lru");
        crashMoveAt(Step.COMPARE, threeNodes);
        LargeFlush.CLIENT_LEAVES.start(fleet.server("c"), 0, "FLUSHALL");
        call(c, "SET " + unusedMovingKey(a, c) + " foreign");
        assertThat(run(source, Mover::cancel).removed()).isZero();
    }

    /** Valkey and older releases of Redis answer nothing until a flush has freed its memory. The loop simulates that. */
    @Test
    void deletionWaitsWhileTheNewOwnerDoesNotAnswer() throws IOException {
        String slowFlush = "redis.call('FLUSHALL') local start = redis.call('TIME')[1]"
                + " while redis.call('TIME')[1] - start < 3 do end";
        crashMoveAt(Step.REMOVE, threeNodes);
        TestClient flusher = fleet.add(fleet.server("c").connect());
        AtomicBoolean flushed = new AtomicBoolean();
        MoveListener flushOnce = new MoveListener() {
            @Override
            public void onRemoved(long keys) {
                try {
                    if (!flushed.getAndSet(true)) {
                        flusher.send("EVAL", slowFlush, "0");
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };
        MoveOptions slow = MoveOptions.of("move")
                .withThrottle(new Throttle(Throttle.DEFAULT.delay(), 30, 0))
                .withListener(flushOnce)
                .withNodeOptions(TestFleet::withLongTimeouts);
        try (Mover mover = Mover.open(source, slow)) {
            MoveOutcome outcome = mover.cancel();
            assertThat(outcome.originalsKept()).isTrue();
            assertThat(outcome.removed()).isLessThan(keysOf(threeNodes, c).size() / 2);
        }
    }

    @Test
    void commandsThatKeepTheMovedKeysAreNotTakenForAFlush() {
        Topology target = withKeysIn(1);
        faults.put(Step.REMOVE, mover -> {
            call(c, "SCRIPT FLUSH");
            call(c, "CONFIG RESETSTAT");
            callIn(2, c, "FLUSHDB");
        });
        assertThat(assertOutcome(Status.MOVED, move(target)).removed())
                .isEqualTo(2L * keysOf(threeNodes, c).size());
    }

    @Test
    void fullSourceCanBeMarked() {
        Topology target = withKeysIn(1);
        call(a, "CONFIG SET maxmemory 1");
        assertOutcome(Status.MOVED, move(target));
    }
}
