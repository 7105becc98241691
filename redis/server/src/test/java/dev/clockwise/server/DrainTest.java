package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the workers of a queue see when their router stops. */
class DrainTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private ServedRouter start() throws Exception {
        return ServedRouter.start(fleet.newRouter(fleet.startNodes(1)));
    }

    private void awaitBlocked(int clients) {
        Waits.until(() -> fleet.callNode("a", "INFO clients").contains("blocked_clients:" + clients + "\r\n"));
    }

    /** Returns once the drain has reached all clients. Its timeout is longer than that of the test. */
    private static CompletableFuture<Void> startDrain(ServedRouter router) throws Exception {
        router.listener().startDraining(Duration.ofHours(1));
        router.fleet().loops().forEach(loop -> loop.eventLoop().submit(() -> {}).syncUninterruptibly());
        return CompletableFuture.runAsync(() -> router.listener().drain(Duration.ofHours(1)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"BLPOP queue 0", "BRPOPLPUSH queue active 0", "XREAD BLOCK 0 STREAMS events $"})
    void blockedClientIsClosedWithoutAReplyAndPopsNothing(String command) throws Exception {
        ServedRouter router = start();
        TestClient worker = router.openClient();
        worker.send(TestClient.request(TestClient.splitArguments(command)));
        awaitBlocked(1);

        CompletableFuture<Void> drain = startDrain(router);

        assertThat(worker.isClosed()).isTrue();
        assertThat(fleet.callNode("a", "RPUSH queue job")).isEqualTo(":1\r\n");
        assertThat(fleet.callNode("a", "LLEN queue")).isEqualTo(":1\r\n");
        worker.close();
        drain.get();
    }

    @ParameterizedTest
    @ValueSource(strings = {"BLPOP queue 0", "LPOP queue"})
    void clientThatHasJustPoppedIsServedUntilItPopsAgain(String pop) throws Exception {
        ServedRouter router = start();
        TestClient worker = router.openClient();
        TestClient producer = router.openClient();
        assertThat(producer.call("RPUSH queue first second")).isEqualTo(":2\r\n");
        assertThat(worker.call(pop)).contains("first");

        CompletableFuture<Void> drain = startDrain(router);

        assertThat(producer.isClosed()).isTrue();
        assertThat(worker.call("HSET job:first status started")).isEqualTo(":1\r\n");
        worker.send(TestClient.request(TestClient.splitArguments(pop)));
        assertThat(worker.isClosed()).isTrue();
        assertThat(fleet.callNode("a", "LRANGE queue 0 -1")).contains("second");
        worker.close();
        producer.close();
        drain.get();
    }

    @Test
    void subscriberIsClosedOnlyAfterTheBlockedClients() throws Exception {
        ServedRouter router = start();
        TestClient subscriber = router.openClient();
        subscriber.call("SUBSCRIBE control");
        TestClient worker = router.openClient();
        worker.send("BRPOP", "queue", "0");
        awaitBlocked(1);

        CompletableFuture<Void> drain = startDrain(router);

        assertThat(subscriber.isClosed()).isTrue();
        assertThat(fleet.callNode("a", "INFO clients")).contains("blocked_clients:0");
        subscriber.close();
        worker.close();
        drain.get();
    }

    @Test
    void commandsInFlightAtTheDeadlineGetNoErrorReply() throws Exception {
        ServedRouter router = ServedRouter.start(fleet.newRouter(fleet.startNodes(2)));
        TestClient client = router.openClient();
        fleet.callAllNodes("CLIENT PAUSE 60000 WRITE");
        client.send("SET", "k", "v");
        Waits.until(() -> fleet.callNode(router.owner("k"), "INFO clients").matches("(?s).*blocked_clients:[1-9].*")
                && router.listener().clients().all().stream()
                        .anyMatch(each -> each.session().inFlight() == 1));

        router.listener().drain(Duration.ofMillis(10));

        assertThat(client.isClosed()).isTrue();
    }
}
