package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Checks that a timed-out write that the network delivers late never overwrites a newer write. */
@Tag("every-redis")
@Tag("long")
class DelayedWritesTest {
    private static final String OK = "+OK\r\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final RedisServer node = fleet.startServer();
    private final TestClient direct = node.connect();
    private final FaultProxy network = FaultProxy.start(node.port());
    private final List<TestClient> clients = new ArrayList<>();

    DelayedWritesTest() throws IOException, InterruptedException {}

    private TestRouter startRouter() throws IOException {
        // A null period disables health checks.
        return fleet.newRouter(network.port())
                .timeout(Duration.ofSeconds(1))
                .options(options -> options.withChecks(new Checks(null, 2, 2)))
                .start();
    }

    private TestClient client(TestRouter router) throws IOException {
        TestClient client = router.openClient();
        clients.add(client);
        return client;
    }

    private static String read(TestClient client) throws IOException {
        return new String(client.read(), StandardCharsets.UTF_8);
    }

    private TestClient openTransaction(TestRouter router, String value) throws IOException {
        TestClient client = client(router);
        assertThat(client.call("WATCH other")).as("it gets its connection").isEqualTo(OK);
        assertThat(client.call("MULTI")).isEqualTo(OK);
        assertThat(client.call("SET k " + value)).isEqualTo("+QUEUED\r\n");
        return client;
    }

    private List<TestClient> openStalledTransactions(TestRouter router, int count) throws IOException {
        List<TestClient> stalledClients = new ArrayList<>();
        while (stalledClients.size() < count) {
            stalledClients.add(openTransaction(router, "old"));
        }
        network.setFaultOnExisting(NetworkFault.STALLED);
        return stalledClients;
    }

    private static void execAndAssertOutcomeUnknown(List<TestClient> stalledClients) throws IOException {
        for (TestClient client : stalledClients) {
            client.send("EXEC");
        }
        for (TestClient client : stalledClients) {
            assertThat(read(client)).startsWith("-OUTCOMEUNKNOWN");
        }
    }

    private void assertDelayedWritesHaveNoEffect() throws IOException {
        assertThat(direct.call("CLIENT LIST"))
                .as("old transactions at the node")
                .doesNotContain(" cmd=watch ");
        network.setFault(NetworkFault.NONE);
        assertThat(direct.call("GET k")).contains("new");
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void delayedTransactionsDoNotOverwriteANewerWrite(int protocolVersion) throws Exception {
        TestRouter router = startRouter();
        execAndAssertOutcomeUnknown(openStalledTransactions(router, 40));
        TestClient client = client(router);
        client.call("HELLO " + protocolVersion);
        await().until(() -> client.call("SET k new").equals(OK));
        assertDelayedWritesHaveNoEffect();
    }

    @Test
    void delayedWriteIsFencedAfterAnAddressChange() throws Exception {
        TestRouter router = startRouter();
        List<TestClient> stalledClients = openStalledTransactions(router, 1);
        network.setFault(NetworkFault.STALLED);
        execAndAssertOutcomeUnknown(stalledClients);
        router.serve(router.topology().with(TestFleet.node("a", node.port())));
        TestClient client = client(router);
        await().until(() -> client.call("SET k new").equals(OK));
        assertDelayedWritesHaveNoEffect();
    }

    @Test
    void transactionOnAnotherEventLoopWaitsUntilTheStalledConnectionIsKilled() throws Exception {
        TestRouter router = startRouter();
        List<TestClient> stalledClients = openStalledTransactions(router, 1);
        TestClient client = openTransaction(router, "new");
        execAndAssertOutcomeUnknown(stalledClients);
        assertThat(client.call("EXEC")).isEqualTo("*1\r\n" + OK);
        assertDelayedWritesHaveNoEffect();
    }

    @Test
    void aWriteTimesOutOnAConnectionThatStillBringsReplies() throws Exception {
        TestRouter router = startRouter();
        TestClient slowClient = client(router);
        assertThat(slowClient.call("SETRANGE big 3000000 x")).startsWith(":");
        String connectionId = direct.call("CLIENT LIST").replaceAll("(?s).*\n(id=\\d+ )[^\n]*cmd=setrange.*", "\n$1");
        assertThat(connectionId).startsWith("\nid=");
        // Delay each chunk by 100 ms, with practically no bandwidth limit.
        network.setFaultOnExisting(NetworkFault.slow(Duration.ofMillis(100), 1 << 30));
        slowClient.send("GETSET", "big", "old");
        assertThat(read(slowClient)).startsWith("-OUTCOMEUNKNOWN");
        assertThat(openTransaction(router, "new").call("EXEC")).isEqualTo("*1\r\n" + OK);
        assertThat(direct.call("CLIENT LIST")).doesNotContain(connectionId);
    }

    private void forbidKill() throws IOException {
        assertThat(direct.call(
                        "ACL SETUSER default -client +client|info +client|setname +client|list +client|tracking"))
                .isEqualTo(OK);
    }

    @Test
    void aNodeThatRefusesTheKillServesOnlyWhenTheConnectionIsGone() throws Exception {
        forbidKill();
        TestRouter router = startRouter();
        execAndAssertOutcomeUnknown(openStalledTransactions(router, 1));
        TestClient client = client(router);
        client.call("HELLO 3");
        assertThat(client.call("SET k new")).startsWith("-NODEDOWN").contains("+client|kill");
        network.setFault(NetworkFault.NONE);
        await().until(() -> client.call("SET k new").equals(OK));
        assertDelayedWritesHaveNoEffect();
    }

    @Test
    void aClientThatLeavesWhileBlockedStallsNobody() throws Exception {
        forbidKill();
        TestRouter router = startRouter();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port());
        // With a linger time of 0, closing the socket sends a TCP reset.
        socket.setSoLinger(true, 0);
        try (TestClient blockedClient = new TestClient(socket)) {
            blockedClient.send("BLPOP", "q", "0");
            await().until(() -> direct.call("CLIENT LIST").contains("cmd=blpop"));
            network.setFaultOnExisting(NetworkFault.STALLED);
        }
        await().until(() -> router.redisRouter().clients().all().isEmpty());
        assertThat(openTransaction(router, "new").call("EXEC")).isEqualTo("*1\r\n" + OK);
    }

    @Test
    void aNodeThatTakesNoMoreConnectionsStillServes() throws Exception {
        TestRouter router = startRouter();
        List<TestClient> stalledClients = List.of(openTransaction(router, "old"));
        // Stall only this connection. A shared one could not reconnect, which would make the node unreachable.
        Matcher watching = Pattern.compile(" addr=\\S+:(\\d+) .* cmd=watch ").matcher(direct.call("CLIENT LIST"));
        assertThat(watching.find()).isTrue();
        network.setFaultOnConnection(Integer.parseInt(watching.group(1)), NetworkFault.STALLED);
        TestClient client = client(router);
        client.call("HELLO 3");
        assertThat(client.call("SET k first")).isEqualTo(OK);
        assertThat(direct.call("CONFIG SET maxclients 1")).isEqualTo(OK);
        execAndAssertOutcomeUnknown(stalledClients);
        assertThat(client.call("SET k new")).isEqualTo(OK);
        assertDelayedWritesHaveNoEffect();
    }

    @Test
    void theCommandOfAClientThatLeftDuringAnOutageTakesNoLaterJob() throws Exception {
        TestRouter router = startRouter();
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port());
        socket.setSoLinger(true, 0);
        try (TestClient blockedClient = new TestClient(socket)) {
            blockedClient.send("BLPOP", "q", "0");
            await().until(() -> direct.call("CLIENT LIST").contains("cmd=blpop"));
            network.setFaultOnExisting(NetworkFault.STALLED);
        }
        await().until(() -> !direct.call("CLIENT LIST").contains("cmd=blpop"));
        assertThat(direct.call("RPUSH q job")).isEqualTo(":1\r\n");
        assertThat(direct.call("LLEN q")).isEqualTo(":1\r\n");
    }
}
