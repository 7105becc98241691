package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fleet.FleetEvents;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.ScriptedNode;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Servers that close idle connections because of their {@code timeout} setting. */
@Tag("long")
class IdleTimeoutTest implements FleetEvents {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<NodeState> stateChanges = new CopyOnWriteArrayList<>();

    @Override
    public void onNode(Node node, NodeState before, NodeState now, String reason) {
        stateChanges.add(now);
    }

    @Test
    void idleWatchOutlastsTheTimeout() throws Exception {
        TestClient client = watchUntilTimeout(5);
        assertThat(transact(client)).isEqualTo("*1\r\n+OK\r\n");
        assertThat(stateChanges).isEmpty();
    }

    @Test
    void timeoutBelowTheKeepaliveIntervalEndsAWatchButIsNoNodeFailure() throws Exception {
        TestClient client = watchUntilTimeout(1);
        assertThat(client.call("WATCH other")).isEqualTo("+OK\r\n");
        assertThat(transact(client)).isEqualTo("*-1\r\n");
        assertThat(transact(client)).isEqualTo("*1\r\n+OK\r\n");
        assertThat(stateChanges).isEmpty();
    }

    @Test
    void closeThatCrossesAKeepaliveIsNoNodeFailure() throws Exception {
        ScriptedNode server = fleet.add(new ScriptedNode((connection, command) -> switch (command.get(0)) {
            case "PING" -> null;
            case "GET", "GETRANGE" -> "$0\r\n\r\n";
            default -> "-ERR unknown command\r\n";
        }));
        FaultProxy proxy = fleet.add(FaultProxy.start(server.port()));
        // A null period disables health checks, so the PING below is a keepalive.
        TestRouter router = fleet.newRouter(proxy.port())
                .options(options -> options.withChecks(new Checks(null, 3, 3)).plus(this))
                .start();
        // The first PING belongs to the connection that reads the records of owners when the router starts.
        await().until(() -> server.asked().stream()
                        .filter(command -> command.endsWith(" PING"))
                        .count()
                > 1);
        int connectionsAfterReconnect =
                proxy.acceptedCount() + router.fleet().loops().size();

        proxy.resetAll();

        await().until(() -> proxy.acceptedCount() >= connectionsAfterReconnect);
        assertThat(stateChanges).isEmpty();
    }

    /** Sends WATCH, and waits until the server has closed a connection that became idle afterward. */
    private TestClient watchUntilTimeout(int seconds) throws Exception {
        RedisServer server = fleet.startServer("--timeout", "" + seconds);
        TestRouter router = fleet.newRouter(server.port())
                .options(options ->
                        options.withChecks(new Checks(Checks.SHORTEST, 3, 3)).plus(this))
                .start();
        TestClient client = router.openClient();
        assertThat(client.call("WATCH k")).isEqualTo("+OK\r\n");
        await().until(() -> server.call("CLIENT LIST").matches("(?s).*idle=[1-9][^\n]*cmd=watch.*"));
        fleet.add(server.connect()).call("CLIENT SETNAME idler");
        await().until(() -> !server.call("CLIENT LIST").contains("name=idler"));
        return client;
    }

    private static String transact(TestClient client) throws IOException {
        client.call("MULTI");
        client.call("SET k 1");
        return client.call("EXEC");
    }
}
