package dev.clockwise.router.failover;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the wait for a connection whose handshake is stalled has one deadline, which nothing extends. */
@Tag("long")
class StalledHandshakeTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void nodeHealthChangeDoesNotRestartTheConnectionAttemptOfATransaction(boolean watch) throws Exception {
        RedisServer serverA = fleet.startServer();
        RedisServer serverB = fleet.startServer();
        FaultProxy proxyToA = fleet.add(FaultProxy.start(serverA.port()));
        FaultProxy proxyToB = fleet.add(FaultProxy.start(serverB.port()));
        TestRouter router = fleet.newRouter(proxyToA.port(), proxyToB.port())
                .options(options -> options.withChecks(new Checks(Checks.SHORTEST, 3, 3)))
                .start();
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

        proxyToA.setFault(NetworkFault.NONE);

        assertThat(new String(client.read(), UTF_8)).isEqualTo(watch ? "+OK\r\n" : "*1\r\n:1\r\n");
        assertThat(proxyToA.acceptedCount()).as("connections to node a").isEqualTo(sharedConnections + 1);
    }
}
