package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.lang.reflect.Proxy;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the pauses of big keys and the pause limit. */
class MovePauseTest extends MoveFixture {

    MovePauseTest() throws Exception {}

    @Test
    void aBigKeyThatChangesAtTheLastMomentIsPausedAndTheCopyIsKept() {
        // Without MONITOR, the mover must copy a changed big key in full.
        call(a, "ACL SETUSER default -monitor");
        call(c, "ACL SETUSER default -monitor");
        String bigKey = unusedMovingKey(a, c);
        fleet.server(a.id()).eval("for i = 1, 50000 do redis.call('HSET', KEYS[1], i, i) end", bigKey);
        Consumer<Mover> change = mover -> call(a, "HINCRBY " + bigKey + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        faults.put(Step.PAUSE, mover -> assertThat(bigKeys).containsExactly(bigKey));
        MoveOutcome outcome = assertOutcome(Status.MOVED, move(threeNodes));
        assertThat(outcome.notes()).anyMatch(note -> note.contains("a hold was released"));
        assertThat(outcome.notes()).anyMatch(note -> note.contains(bigKey) && note.contains("will wait"));
        assertThat(outcome.notes()).anyMatch(note -> note.contains(bigKey + " must be copied in full: MONITOR failed"));
        assertThat(outcome.attempts()).isOne();
        assertThat(call(c, "HLEN " + bigKey)).isEqualTo(":50001\r\n");

        underWrites(List.of("HINCRBY " + bigKey + " count 1"), () -> assertOutcome(Status.MOVED, move(twoNodes)));
    }

    /** The key exists during each hold, but never when the mover catches up. */
    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aBigKeyThatIsRecreatedBeforeEachHoldIsPausedOnce(boolean slowCatchUp) {
        String bigKey = unusedMovingKey(a, c);
        String smallKey = unusedMovingKey(b, c);
        recreateAtEachHold(bigKey);
        faults.put(Step.PAUSE, mover -> {
            faults.remove(Step.SEAL);
            faults.put(Step.PAUSE, again -> {});
            if (slowCatchUp) { // makes the mover release the pause
                call(b, "RPUSH " + smallKey + " changed");
                call(b, "CLIENT PAUSE 2000 WRITE");
            }
        });
        TopologySource deletingSource = (TopologySource) Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {TopologySource.class}, (proxy, method, arguments) -> {
                    if (method.getName().equals("propose")
                            && ((Revision) arguments[1]).deadline().isEmpty()) {
                        call(a, "DEL " + bigKey);
                    }
                    return method.invoke(source, arguments);
                });

        MoveOutcome outcome = run(deletingSource, mover -> mover.move(twoNodes, threeNodes));

        assertThat(assertOutcome(Status.MOVED, outcome).notes())
                .anyMatch(note -> note.contains(bigKey) && note.contains("will wait"));
        assertThat(faults.remove(Step.PAUSE)).as("the fault for a second pause").isNotNull();
        assertThat(call(c, "DEL " + smallKey)).isEqualTo(slowCatchUp ? ":1\r\n" : ":0\r\n");
        assertServes(threeNodes);
    }

    private void recreateAtEachHold(String bigKey) {
        faults.put(Step.SEAL, mover -> {
            call(a, "SETRANGE " + bigKey + " 6000000 x");
            recreateAtEachHold(bigKey);
        });
    }

    /** The target stalls until the mover releases the pause. A null limit selects the default. */
    @ParameterizedTest
    @CsvSource({"PAUSE,1000", "LAST_COPY,1000", "PAUSE,"})
    void stalledPauseIsReleasedAtTheLimit(Step stalledStep, @Nullable Long limitMillis) {
        maxPause = Optional.ofNullable(limitMillis).map(Duration::ofMillis);
        routerTimeout = limitMillis == null ? Duration.ofSeconds(1) : Waits.TIMEOUT;
        String bigKey = unusedMovingKey(a, c);
        fleet.server(a.id()).eval("for i = 1, 10000 do redis.call('RPUSH', KEYS[1], i) end", bigKey);
        Consumer<Mover> stall = mover -> {
            call(
                    a,
                    "SET "
                            + keysOf(threeNodes, c).stream()
                                    .filter(keysOf(twoNodes, a)::contains)
                                    .findFirst()
                                    .orElseThrow()
                            + " new");
            call(c, "CLIENT PAUSE 30000 WRITE");
        };
        Consumer<Mover> change = mover -> call(a, "RPUSH " + bigKey + " late");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        faults.put(Step.PAUSE, stalledStep == Step.PAUSE ? stall : mover -> faults.put(stalledStep, stall));
        faults.put(Step.CANCEL, mover -> {
            call(c, "CLIENT UNPAUSE");
            assertThat(source.current().deadline()).isEmpty();
        });

        MoveOutcome outcome = move(threeNodes);

        assertThat(outcome.problem()).contains("the big key " + bigKey, "released at the limit", "raise --max-pause");
        assertThat(outcome.attempts()).isOne();
        assertThat(call(a, "DEL " + bigKey)).isEqualTo(":1\r\n");
        assertServes(twoNodes);
    }

    /** With a long limit, the mover gives up after its last pause instead. */
    @ParameterizedTest
    @ValueSource(longs = {3, 600})
    void scriptThatWritesAnUndeclaredBigKeyIsNamedAndDeclaringTheKeyHelps(long limitSeconds) {
        maxPause = Optional.of(Duration.ofSeconds(limitSeconds));
        publish(twoNodes.withSharding(Sharding.of(List.of("k"), a.id())), "shard");
        Topology next = twoNodes.withSharding(Sharding.of(List.of("k"), b.id()));
        fleet.server(a.id()).eval("for i = 1, 10000 do redis.call('RPUSH', KEYS[1], i) end", "jobs");
        String script = "EVAL redis.call('RPOPLPUSH','jobs','jobs')return(redis.call('INCR',KEYS[1]))";

        underWrites(
                List.of(script + " 1 count"),
                () -> assertThat(move(next).problem())
                        .contains("jobs changed while its writes were paused", "declare it in KEYS")
                        .doesNotContain("--max-pause"));

        maxPause = Optional.empty();
        underWrites(List.of(script + " 2 recount jobs"), () -> assertOutcome(Status.MOVED, move(next)));
        assertThat(call(b, "LLEN jobs")).isEqualTo(":10000\r\n");
    }

    /** The copy takes 6 s, whereas the estimate would allow less than 4 s. */
    @Test
    void defaultPauseLimitGrowsWhileASlowCopyProgresses() throws IOException {
        routerTimeout = Duration.ofSeconds(1);
        String bigKey = unusedMovingKey(a, c);
        call(a, "SETRANGE " + bigKey + " 6000000 x");
        try (FaultProxy link = FaultProxy.start(fleet.server("c").port())) {
            Consumer<Mover> change = mover -> call(a, "APPEND " + bigKey + " x");
            faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
            faults.put(
                    Step.PAUSE,
                    mover -> assertThatCode(() -> link.setFault(NetworkFault.slow(Duration.ZERO, 1_000_000)))
                            .doesNotThrowAnyException());
            MoveOutcome outcome =
                    assertOutcome(Status.MOVED, move(twoNodes.plus(c.withAddress("127.0.0.1:" + link.port()))));
            assertThat(outcome.notes()).anyMatch(note -> note.contains("slower than estimated"));
        }
    }

    @Test
    void maxPauseCapsTheDeadlineThatADeadMoverLeaves() {
        maxPause = Optional.of(Duration.ofSeconds(5));
        crashMoveAt(Step.SEAL, threeNodes);
        assertThat(source.current().deadline().orElseThrow())
                .isBeforeOrEqualTo(Instant.now().plusSeconds(6));
    }

    @Test
    void maxPauseLimitsTheHoldOfAReplicatedMove() {
        maxPause = Optional.of(Duration.ofMillis(1));
        assertThat(new MovePlan(source, source.current(), twoNodes.withReplicas(2), true)
                        .preflight(MoveOptions.of("move").withMaxPause(maxPause), false)
                        .findings())
                .anyMatch(finding ->
                        finding.name().equals("max-pause") && finding.level() == PreflightFinding.Level.REFUSED);
        assertThat(run(source, mover -> mover.replicate(twoNodes, twoNodes.withReplicas(2)))
                        .problem())
                .contains("the moving keys were released at the limit of 1 ms");
        assertServes(twoNodes);
    }

    /** MONITOR starts only after the first hold has raised the fence. */
    @Test
    void aBigHashThatKeepsChangingIsNotPaused() {
        String bigKey = unusedMovingKey(a, c);
        fleet.server(a.id()).eval("for i = 1, 50000 do redis.call('HSET', KEYS[1], i, i) end", bigKey);
        Consumer<Mover> change = mover -> call(a, "HINCRBY " + bigKey + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        assertThat(assertOutcome(Status.MOVED, move(threeNodes)).notes()).noneMatch(note -> note.contains("will wait"));
        assertThat(call(c, "HGET " + bigKey + " late")).isEqualTo("$1\r\n2\r\n");

        underWrites(
                List.of("HINCRBY " + bigKey + " count 1"),
                () -> assertThat(assertOutcome(Status.MOVED, move(twoNodes)).notes())
                        .noneMatch(note -> note.contains("will wait")));
    }

    /** Source b blocks the mover's reads of a small key until the pause of the big key on source a has ended. */
    @Test
    void aBigKeyIsNotPausedForTheCatchUpOfOtherKeys() {
        call(a, "ACL SETUSER default -monitor");
        String bigKey = unusedMovingKey(a, c);
        String smallKey = unusedMovingKey(b, c);
        fleet.server(a.id()).eval("for i = 1, 50000 do redis.call('HSET', KEYS[1], i, i) end", bigKey);
        Consumer<Mover> change = mover -> call(a, "HINCRBY " + bigKey + " late 1");
        faults.put(Step.SEAL, change.andThen(mover -> faults.put(Step.SEAL, change)));
        AtomicReference<Revision> afterPause = new AtomicReference<>();
        faults.put(Step.PAUSE, mover -> {
            call(b, "RPUSH " + smallKey + " changed"); // a list is read by the script, which the pause stalls
            call(b, "CLIENT PAUSE 20000 WRITE");
            long pauseVersion = source.current().version() + 1;
            TopologySource watchedSource = source;
            new Thread(() -> {
                        try {
                            await().until(() -> watchedSource.current().version() > pauseVersion
                                    && watchedSource.current().held().isEmpty());
                            afterPause.set(watchedSource.current());
                        } finally {
                            call(b, "CLIENT UNPAUSE");
                        }
                    })
                    .start();
        });
        assertOutcome(Status.MOVED, move(threeNodes));
        assertThat(afterPause.get()).extracting(Revision::state).isEqualTo(Revision.State.COPYING);
        assertThat(call(c, "LINDEX " + smallKey + " 0")).contains("changed");
    }
}
