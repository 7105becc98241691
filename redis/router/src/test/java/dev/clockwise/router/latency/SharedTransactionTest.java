package dev.clockwise.router.latency;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Whatever happens to a transaction on a shared connection, another client's commands stay outside it. */
@Tag("every-redis")
class SharedTransactionTest extends GatedRouterTestBase {
    private static final String TRANSACTION = "MULTI;SET a 1;APPEND b x;EXEC;";

    private int increments;

    /** Runs a transaction between two writes of other clients, which must succeed. Returns the reply to EXEC. */
    private String runBetweenOtherClients(String transaction) throws IOException {
        int connections = network.openedConnections();
        GatedClient precedingClient = newClient();
        GatedClient client = newClient();
        GatedClient followingClient = newClient();
        precedingClient.send("INCR n;");
        client.send(transaction);
        followingClient.send("INCR n;EVAL return(7) 1 n;");
        assertThat(precedingClient.replies()).containsExactly(":" + ++increments);
        assertThat(followingClient.replies()).containsExactly(":" + ++increments, ":7");
        List<String> replies = client.replies();
        assertThat(network.openedConnections()).isEqualTo(connections);
        return replies.get(replies.size() - 1);
    }

    @ParameterizedTest
    @ValueSource(strings = {"multi", "append", "exec"})
    void deniedCommandAbortsOnlyItsTransaction(String command) throws Exception {
        startRouter(startServers(1));
        direct.call("ACL SETUSER default -" + command);
        for (int i = 0; i < 2; i++) {
            assertThat(runBetweenOtherClients(TRANSACTION))
                    .startsWith("-EXECABORT")
                    .contains("NOPERM", command);
        }
        assertThat(direct.call("EXISTS a b")).isEqualTo(":0\r\n");
        direct.call("ACL SETUSER default +" + command);
        assertThat(runBetweenOtherClients(TRANSACTION)).isEqualTo("*2 +OK :1");
    }

    @ParameterizedTest
    @ValueSource(strings = {"MULTI", "APPEND", "EXEC"})
    void renamedCommandAbortsOnlyItsTransaction(String command) throws Exception {
        startRouter(startServers(1, "--rename-command", command, "renamed"));
        for (int i = 0; i < 2; i++) {
            assertThat(runBetweenOtherClients(TRANSACTION))
                    .startsWith("-EXECABORT")
                    .contains("unknown command", command);
        }
        assertThat(direct.call("EXISTS a b")).isEqualTo(":0\r\n");
    }

    @Test
    void connectionThatCannotLeaveTheProbeIsReplaced() throws Exception {
        startRouter(startServers(1, "--rename-command", "EXEC", "renamed"));
        direct.call("ACL SETUSER default -discard");
        GatedClient client = newClient();
        client.send(TRANSACTION + "INCR n;");
        assertThat(client.replies()).endsWith(":1").anyMatch(reply -> reply.startsWith("-EXECABORT"));
    }

    @Test
    void multiThatIsDeniedAfterTheProbeCannotBlockTheConnection() throws Exception {
        startRouter(startServers(1));
        String blockingTransaction = "MULTI;BLPOP empty 0;EXEC;";
        assertThat(runBetweenOtherClients(blockingTransaction)).isEqualTo("*1 *-1");
        direct.call("ACL SETUSER default -multi");
        GatedClient client = newClient();
        GatedClient otherClient = newClient();
        client.send(blockingTransaction);
        otherClient.send("GET n;");
        assertThat(client.replies().get(2)).startsWith("-OUTCOMEUNKNOWN").contains("rejected MULTI");
        assertThat(otherClient.replies()).containsExactly("$1 2");
        assertThat(runBetweenOtherClients(blockingTransaction))
                .startsWith("-EXECABORT")
                .contains("nothing was sent");
    }

    @Test
    void replyAboveTheMemoryLimitFailsAlone() throws Exception {
        spoolOptions = null;
        startRouter(startServers(1));
        direct.call("SETRANGE large 20000000 x");
        assertThat(runBetweenOtherClients("MULTI;GET large;SET a 1;GET large;EXEC;"))
                .startsWith("-TOOLARGE");
        assertThat(runBetweenOtherClients("MULTI;GET a;EXEC;")).isEqualTo("*1 $1 1");
    }

    @Test
    void fullOrBusyServerAbortsTransactionsAndKeepsTheConnection() throws Exception {
        startRouter(startServers(1, "--lua-time-limit", "10"));
        int connections = network.openedConnections();
        TestClient scriptClient = fleet.add(new TestClient((int) OnTwoServers.count(direct, "tcp_port")));
        scriptClient.send("EVAL", "while true do end", "0");
        eventually(() -> assertThat(direct.call("PING")).startsWith("-BUSY"));
        GatedClient client = newClient();
        client.send(TRANSACTION);
        assertThat(client.replies().get(3)).startsWith("-EXECABORT").contains("BUSY");
        direct.call("SCRIPT KILL");
        scriptClient.read();

        direct.call("CONFIG SET maxmemory 1");
        client.send(TRANSACTION + "GET a;");
        assertThat(client.replies().get(3)).startsWith("-EXECABORT").contains("OOM");
        assertThat(client.replies()).endsWith("$-1");
        assertThat(network.openedConnections()).isEqualTo(connections);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenConnectionRepeatsOnlyReadOnlyTransactions(boolean requestsDelivered) throws Exception {
        startRouter(startServers(1));
        GatedClient client = newClient();
        client.roundTrips(TRANSACTION);
        String readOnlyTransaction = "MULTI;STRLEN b;EXEC;";
        client.send(readOnlyTransaction + TRANSACTION + readOnlyTransaction);
        network.breakConnections(requestsDelivered);
        List<String> replies = client.replies();
        // Replies 2, 6 and 9 answer the three EXEC commands.
        assertThat(replies.get(2))
                .as("a repeated read could see the later write")
                .startsWith("-OUTCOMEUNKNOWN");
        assertThat(replies.get(6)).startsWith("-OUTCOMEUNKNOWN");
        assertThat(replies.get(9)).isEqualTo(requestsDelivered ? "*1 :2" : "*1 :1");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void brokenConnectionsDoNotRepeatSplitTransactions(boolean requestsDelivered) throws Exception {
        startRouter(startServers(2));
        GatedClient client = newClient();
        String splitTransaction = "MULTI;" + repeat(20, "INCR k#;") + "EXEC;";
        client.roundTrips(splitTransaction);
        client.send(splitTransaction + splitTransaction);
        // Each of the two transactions is split across two nodes.
        assertThat(network.waiting("exec")).isEqualTo(4);
        network.breakConnections(requestsDelivered);
        assertThat(client.replies())
                .filteredOn(reply -> reply.startsWith("*20 -OUTCOMEUNKNOWN"))
                .hasSize(2);
        client.send(splitTransaction);
        assertThat(client.replies()).endsWith("*20" + (requestsDelivered ? " :4" : " :2").repeat(20));
    }

    @Test
    void transactionsBehindAnInterruptedProbeAreSentOnTheNextConnection() throws Exception {
        startRouter(startServers(1));
        GatedClient client = newClient();
        client.send(TRANSACTION + "APPEND b x;" + TRANSACTION);
        network.breakConnections(true);
        assertThat(client.replies()).containsSubsequence("*2 +OK :1", ":2", "*2 +OK :3");
    }

    @Test
    void transactionsOnDedicatedConnectionsKeepTheirPlaceInThePipeline() throws Exception {
        startRouter(startServers(1));
        GatedClient client = newClient();
        for (String command : List.of("EVAL return(1) 1 b;", "SET a " + "v".repeat(5 << 20) + ";")) {
            client.roundTrips("WATCH b;UNWATCH;"); // leaves a ready connection in the pool
            client.send("DEL b;APPEND b 1;MULTI;APPEND b 2;" + command + "EXEC;APPEND b 3;");
            for (int i = 0; i < 3; i++) {
                assertThat(network.waiting("append"))
                        .as("writes in flight on both connections")
                        .isOne();
                network.roundTrip();
            }
            assertThat(client.replies()).noneMatch(reply -> reply.startsWith("-"));
            assertThat(direct.call("GET b")).isEqualTo("$3\r\n123\r\n");
        }
    }
}
