package dev.clockwise.mover.copy;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** Which work takes turns. A test keeps the turn for itself, so such work cannot go on. */
@Timeout(120)
class CopyInTurnsTest extends TwoServers {
    private final CompletableFuture<Void> ownTurn = new CompletableFuture<>();

    CopyInTurnsTest() throws IOException, InterruptedException {}

    private boolean turnsAreDue() {
        return nodes.inLoop(() -> completedFuture(nodes.turns().areDue())).join();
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
        copier.copyBig().join();
        run(atSource, "INCR k1");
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
    void turnsEndWhenTheClientsHaveGone() throws IOException {
        keepTheTurn();
        atSource.ask("PING");
        await().forever().until(() -> !turnsAreDue());
    }
}
