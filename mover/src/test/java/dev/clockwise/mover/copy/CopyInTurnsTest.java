package dev.clockwise.mover.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.mover.line.Line;
import dev.clockwise.mover.line.Stop;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Which work takes turns. A test keeps the turn for itself, so such work cannot go on. */
@Timeout(120)
class CopyInTurnsTest extends TwoServers {
    private final CompletableFuture<Void> ownTurn = new CompletableFuture<>();

    CopyInTurnsTest() throws IOException, InterruptedException {}

    private boolean turnsAreDue() {
        return nodes.inLoop(() -> completedFuture(nodes.turns().areDueAt(from))).join();
    }

    private void keepTheTurn() {
        nodes.turns().watch(List.of(nodes.line(from), nodes.line(to)));
        await().forever().until(() -> atSource.ask("GET k1") != null && turnsAreDue());
        CompletableFuture<?> unused = nodes.inLoop(() -> nodes.turns().take(() -> ownTurn));
    }

    private void assertWaits(CompletableFuture<?> work) {
        nodes.pause(Duration.ofMillis(200).toNanos()).join();
        assertThat(work).isNotDone();
    }

    @Test
    void theFirstCopyWaitsForItsTurnsAndIsWhole() throws IOException {
        times(2_000, "SET k# #");
        allTypes("big", 2_100);
        keepTheTurn();
        CompletableFuture<Void> copying = copier.copy();
        assertWaits(copying);
        assertThat(number(atTarget, "DBSIZE")).isZero();
        ownTurn.complete(null);
        await().forever().until(() -> atSource.ask("INCR k1") != null && copying.isDone());
        copying.join();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers("bigstream");
    }

    @ParameterizedTest
    @CsvSource({"250, 31", "1, 1"})
    void aBatchInItsTurnIsSmallButNeverEmpty(int delayMicros, int size) {
        Throttle throttle = new Throttle(Duration.ofNanos(delayMicros * 1_000L), 0, 0);
        Budget budget = new Budget(nodes, new Server(nodes.line(from), new Halt()), throttle);
        keepTheTurn();
        CompletableFuture<Integer> given = nodes.inLoop(() -> budget.spend(CompletableFuture::completedFuture));
        ownTurn.complete(null);
        assertThat(given.join()).isEqualTo(size);
    }

    @Test
    void workThatClientsWaitForTakesNoTurns() throws IOException {
        times(500, "SET k# #");
        allTypes("big", 2_100);
        copier.copy().join();
        times(500, "INCR k#");
        run(atSource, "HSET bighash late 1");
        keepTheTurn();
        copier.catchUp().join();
        run(atSource, "SADD bigset late");
        keepTheTurn();
        copier.copyBig().join();
        run(atSource, "INCR k1");
        keepTheTurn();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers("bigstream");
    }

    @Test
    void aDeletionJudgesItsKeysWhenItsTurnHasCome() throws IOException {
        run(atSource, "SET k1 1");
        keepTheTurn();
        AtomicBoolean doomed = new AtomicBoolean(true);
        CompletableFuture<Long> removed = Sweep.remove(
                nodes, nodes.line(from), List.of(Words.word("k1")), key -> doomed.get(), Throttle.DEFAULT, count -> {});
        assertWaits(removed);
        doomed.set(false);
        ownTurn.complete(null);
        assertThat(removed.join()).isZero();
    }

    @Test
    void aDeletionThatHasWaitedCanStillBeStopped() throws IOException {
        run(atSource, "SET k1 1");
        keepTheTurn();
        AtomicBoolean ownerIsLost = new AtomicBoolean();
        CompletableFuture<Long> removed = Sweep.remove(
                nodes, nodes.line(from), List.of(Words.word("k1")), key -> true, Throttle.DEFAULT, count -> {
                    if (ownerIsLost.get()) {
                        throw new Stop("the owner is lost");
                    }
                });
        assertWaits(removed);
        ownerIsLost.set(true);
        ownTurn.complete(null);
        assertThat(failure(removed)).hasMessage("the owner is lost");
        assertThat(number(atSource, "EXISTS k1")).isOne();
    }

    @Test
    void turnsEndLongBeforeTheListOfChangesIsFull() throws IOException {
        Copier small = copier(Throttle.DEFAULT, 2_000_000);
        small.copy().join();
        keepTheTurn();
        times(2_000, "SET k# #");
        await().forever().until(() -> atSource.ask("GET k1") != null && !turnsAreDue());
        small.catchUp().join();
        assertThat(small.compare().join().atTarget()).isEqualTo(2_000);
    }

    @Test
    void readsTakeTurnsAsScansDo() throws IOException {
        times(10, "SET k# #");
        keepTheTurn();
        CompletableFuture<Void> copying = copier.copy();
        assertWaits(copying);
        CompletableFuture<Void> afterScan = new CompletableFuture<>();
        CompletableFuture<?> unused = nodes.inLoop(() -> nodes.turns().take(() -> afterScan));
        ownTurn.complete(null);
        assertWaits(copying);
        afterScan.complete(null);
        copying.join();
        assertEqualServers();
    }

    /** A thread that waits for the network would wake at each write of a client. */
    @Test
    void theMoverSleepsInARest() {
        Thread mover =
                nodes.inLoop(() -> completedFuture(Thread.currentThread())).join();
        await().pollInterval(Duration.ofMillis(10)).until(() -> {
            CompletableFuture<?> unused = nodes.inLoop(() -> nodes.turns().take(() -> nodes.pause(0)));
            return Stream.generate(() -> LockSupport.getBlocker(mover))
                    .limit(10_000_000)
                    .anyMatch(blocker -> blocker == nodes.turns());
        });
    }

    @Test
    void onlyServersOnThisMachineTakeTurns() {
        keepTheTurn();
        List<Node> servers = List.of(from.withWeight(2), from.withAddress("192.0.2.1:6379"));
        assertThat(nodes.inLoop(() -> completedFuture(
                                servers.stream().map(nodes.turns()::areDueAt).toList()))
                        .join())
                .containsExactly(true, false);
    }

    /** A router renames its connections when a move begins. Just then, a look finds no command of a client. */
    @Test
    void theFirstBatchTakesItsTurnToo() throws IOException {
        Line line = nodes.line(from);
        atSource.ask("GET k1");
        nodes.turns().watch(List.of(line));
        line.ask("PING").join();
        atSource.ask("CLIENT SETNAME router");
        assertThat(turnsAreDue()).isTrue();
    }

    @Test
    void turnsEndWhenTheClientsHaveGone() throws IOException {
        keepTheTurn();
        atSource.ask("PING");
        await().forever().until(() -> !turnsAreDue());
    }
}
