package dev.clockwise.router.failover;

import static dev.clockwise.router.testing.WatchedPrimary.ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FleetEvents;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.testing.ScriptedNode;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** Servers that close idle connections because of their {@code timeout} setting. */
@Tag("long")
class IdleTimeoutTest implements FleetEvents {
    @RegisterExtension
    private final Resources resources = new Resources();

    private final List<NodeState> stateChanges = new CopyOnWriteArrayList<>();

    @TempDir
    private Path folder = Path.of("");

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
        ScriptedNode server = resources.add(new ScriptedNode((connection, command) -> switch (command.get(0)) {
            case "PING" -> null;
            case "GET", "GETRANGE" -> "$0\r\n\r\n";
            default -> "-ERR unknown command\r\n";
        }));
        FaultProxy proxy = resources.add(FaultProxy.start(server.port()));
        // A null period disables health checks, so the PING below is a keepalive.
        TestFleet fleet = resources.add(TestFleet.of(
                folder,
                List.of(proxy.port()),
                Duration.ofSeconds(20),
                options -> options.withChecks(new Checks(null, 3, 3)).plus(this)));
        await().until(() -> server.asked().stream().anyMatch(command -> command.endsWith(" PING")));
        int connectionsAfterReconnect =
                proxy.acceptedCount() + fleet.router().fleet().loops().size();

        proxy.resetAll();

        await().until(() -> proxy.acceptedCount() >= connectionsAfterReconnect);
        assertThat(stateChanges).isEmpty();
    }

    /** Sends WATCH, and waits until the server has closed a connection that became idle afterward. */
    private TestClient watchUntilTimeout(int seconds) throws Exception {
        RedisServer server = resources.add(RedisServer.start("--timeout", "" + seconds));
        TestFleet fleet = resources.add(TestFleet.of(
                folder,
                List.of(server.port()),
                Duration.ofSeconds(20),
                options -> options.withChecks(new Checks(Checks.SHORTEST, 3, 3)).plus(this)));
        TestClient client = resources.add(fleet.openClient());
        assertThat(client.call("WATCH k")).isEqualTo("+OK\r\n");
        await().until(() -> ask(server, "CLIENT LIST").matches("(?s).*idle=[1-9][^\n]*cmd=watch.*"));
        resources.add(server.connect()).call("CLIENT SETNAME idler");
        await().until(() -> !ask(server, "CLIENT LIST").contains("name=idler"));
        return client;
    }

    private static String transact(TestClient client) throws IOException {
        client.call("MULTI");
        client.call("SET k 1");
        return client.call("EXEC");
    }
}
