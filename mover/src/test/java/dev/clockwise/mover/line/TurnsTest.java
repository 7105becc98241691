package dev.clockwise.mover.line;

import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import dev.clockwise.Node;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Talk;
import io.netty.channel.embedded.EmbeddedChannel;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TurnsTest {

    private final EmbeddedChannel clock = new EmbeddedChannel();
    private final Nodes nodes = new Nodes(clock.eventLoop(), (node, protocol) -> fail("no server is there"), () -> {});
    private final Turns turns = nodes.turns();

    TurnsTest() {
        clock.freezeTime();
    }

    private void pass(long micros) {
        clock.advanceTimeBy(micros, TimeUnit.MICROSECONDS);
        clock.runPendingTasks();
    }

    @ParameterizedTest
    @CsvSource({
        "127.0.0.1:1 192.0.2.1:1, 2, true",
        "127.0.0.1:1 192.0.2.1:1, 3, false",
        "127.0.0.2:1 localhost:2 [::1]:3, 4, true",
        "127.0.0.2:1 localhost:2 [::1]:3, 5, false",
        "192.0.2.1:1 cache-2:1, 1, false"
    })
    void aMachineIsCrowdedIfTheMoverAndItsServersTakeAllCores(String addresses, int cores, boolean crowded) {
        List<Node> servers = Stream.of(addresses.split(" ", -1)).map(Node::of).toList();
        assertThat(Turns.isCrowded(servers, cores)).isEqualTo(crowded);
    }

    @Test
    @Tag("every-redis")
    void onlyCommandsOfClientsCount() throws Exception {
        try (RedisServer server = RedisServer.start();
                Talk looker = server.connect();
                Talk other = server.connect()) {
            for (String own : List.of(
                    "PING",
                    "GETRANGE clockwise:fence 0 99",
                    "CLIENT SETNAME r,version:3",
                    "INFO",
                    "PUBLISH sentinel x")) {
                other.ask(own);
                assertThat(Turns.showsClients(looker.ask("CLIENT LIST")))
                        .as(own)
                        .isFalse();
            }
            other.ask("GET k");
            String list = looker.ask("CLIENT LIST").replaceAll(" idle=\\d+ ", " idle=0 ");
            assertThat(Turns.showsClients(list)).isTrue();
            assertThat(Turns.showsClients(list.replace(" idle=0 ", " idle=10 ")))
                    .isFalse();
            assertThat(Turns.showsClients(list.replace(" name=r", " name=" + Nodes.MOVER)))
                    .isFalse();
        }
    }

    @Test
    void aBatchWaitsForTheOneBeforeAndForItsRestEvenIfItFails() {
        CompletableFuture<String> first = new CompletableFuture<>();
        CompletableFuture<String> failing = turns.take(() -> first);
        CompletableFuture<String> second = turns.take(() -> completedFuture("ran"));
        pass(1_000_000);
        first.completeExceptionally(new Stop("lost"));
        assertThat(failing).isCompletedExceptionally();
        pass(2_900);
        assertThat(second).isNotDone();
        pass(200);
        assertThat(second).isCompletedWithValue("ran");
    }

    /** Begins a turn that does not end. */
    private void beginTurn() {
        turns.watch(List.of(nodes.line(Node.of("127.0.0.1:1"))));
        pass(0);
        assertThat(turns.givesWay()).as("before the turn").isFalse();
        assertThat(turns.take(CompletableFuture::new)).isNotDone();
        assertThat(turns.givesWay()).as("in the turn").isTrue();
    }

    @Test
    void aTurnGivesWayOnlyInItsFirstMillisecond() {
        beginTurn();
        pass(900);
        assertThat(turns.givesWay()).isTrue();
        pass(200);
        assertThat(turns.givesWay()).isFalse();
    }

    @Test
    void workThatCannotWaitDoesNotGiveWay() {
        beginTurn();
        turns.end();
        assertThat(turns.givesWay()).isFalse();
    }
}
