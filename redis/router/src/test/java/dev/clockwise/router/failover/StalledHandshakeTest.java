package dev.clockwise.router.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.testing.ScriptedNode;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the wait for a connection whose handshake is stalled has one deadline, which nothing extends. */
@Tag("long")
class StalledHandshakeTest {
    private static final Duration NEVER = Duration.ofMinutes(5);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private TestRouter startRouter(List<Integer> ports, Duration replyTimeout) throws IOException {
        return fleet.newRouter(TestFleet.nodes(ports))
                .withoutWaiting()
                .timeout(replyTimeout)
                .options(options -> new FleetOptions(
                        options.nodes().withConnectTimeout(NEVER),
                        options.policy(),
                        new Checks(Checks.SHORTEST, 3, 3),
                        options.events()))
                .start();
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeHealthChangeDoesNotRestartTheConnectionAttemptOfATransaction(boolean watch) throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        FaultProxy proxyToA = fleet.add(FaultProxy.start(serverA.port()));
        FaultProxy proxyToB = fleet.add(FaultProxy.start(serverB.port()));
        TestRouter router = startRouter(List.of(proxyToA.port(), proxyToB.port()), NEVER);
        TestClient client = router.openClient();
        String key = IntStream.range(0, 100)
                .mapToObj(i -> "k" + i)
                .filter(candidate -> router.owner(candidate).equals("a"))
                .findFirst()
                .orElseThrow();
        router.awaitRepliesFrom("a");
        int sharedConnections = proxyToA.acceptedCount();
        proxyToA.setFault(NetworkFault.STALLED);
        if (watch) {
            client.send("WATCH", key);
        } else {
            client.call("MULTI");
            client.call("EVAL return(1) 1 " + key); // a script needs a dedicated connection
            client.send("EXEC");
        }
        await().until(() -> proxyToA.acceptedCount() == sharedConnections + 1);

        proxyToB.setFault(NetworkFault.REFUSING);
        router.await("b", NodeState.DOWN);
        router.fleet()
                .inEachLoop(
                        loop -> CompletableFuture.completedFuture(loop.table()).thenAccept(adopted -> {}))
                .join();
        proxyToA.setFault(NetworkFault.NONE);

        assertThat(new String(client.read(), UTF_8)).isEqualTo(watch ? "+OK\r\n" : "*1\r\n:1\r\n");
        assertThat(proxyToA.acceptedCount()).as("connections to node a").isEqualTo(sharedConnections + 1);
    }

    @Test
    void commandQueuedDuringAHandshakeFailsAtTheReplyTimeout() throws Exception {
        ScriptedNode node = fleet.add(new ScriptedNode((connection, command) -> null));
        TestRouter router = startRouter(List.of(node.port()), Duration.ofMillis(100));
        TestClient client = router.openClient();
        await("the handshake of each event loop")
                .until(() -> node.asked().stream()
                                .filter(command -> command.endsWith("CLIENT INFO"))
                                .count()
                        >= router.fleet().loops().size());

        // The second command cannot rely on a timer that was set before the handshake began.
        assertThat(client.call("GET k")).startsWith("-NODEDOWN");
        assertThat(client.call("GET k")).startsWith("-NODEDOWN");
    }
}
