package dev.clockwise.router.commands;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** WATCH and blocking commands borrow a connection to a node, and return it without state. */
@Tag("long")
class BorrowedConnectionsTest extends OnTwoServers {

    @BeforeEach
    void start() throws Exception {
        router = fleet.startRouter(firstPort);
    }

    private static String inTransaction(TestClient client, String command) throws IOException {
        assertThat(client.call("MULTI")).isEqualTo(OK);
        assertThat(client.call(command)).isEqualTo(QUEUED);
        return client.call("EXEC");
    }

    @Test
    void moreIdleClientsThanTheNodeAdmitsAreAllServed() throws Exception {
        assertThat(first.call("CONFIG SET maxclients 200")).isEqualTo(OK);
        for (int i = 0; i < 250; i++) {
            TestClient client = client(); // stays open and idle until the test ends
            assertThat(inTransaction(client, "RPUSH list element")).isEqualTo("*1\r\n:1\r\n");
            assertThat(client.call("BLPOP list 0")).contains("element");
        }
        assertThat(count(first, "rejected_connections")).isZero();
        assertThat(count(first, "total_connections_received")).isLessThan(25); // connections are reused
    }

    @Test
    void surplusIdleConnectionsAreClosedAndThoseInUseAreNot() throws Exception {
        TestClient watchingClient = client();
        assertThat(watchingClient.call("WATCH k")).isEqualTo(OK);
        TestClient blockedClient = client();
        send(blockedClient, "BRPOP other 0");
        for (int i = 0; i < 20; i++) {
            send(client(), "BLPOP list 0");
        }
        awaitBlocked(first, 21);
        long connections = count(first, "connected_clients");
        assertThat(first.call("RPUSH list" + " x".repeat(20))).isEqualTo(":20\r\n");
        assertThat(inTransaction(client(), "INCR n")).isEqualTo("*1\r\n:1\r\n");
        // Of the 20 connections that became idle, 2 * 4 stay in the pools and 12 are closed.
        eventually(() -> assertThat(count(first, "connected_clients"))
                .as("each of the two event loops keeps four")
                .isEqualTo(connections - 12));
        assertThat(inTransaction(watchingClient, "RPUSH other element")).isEqualTo("*1\r\n:1\r\n");
        assertThat(reply(blockedClient)).contains("element");
    }

    @Test
    void idleConnectionsToARemovedNodeAreClosed() throws Exception {
        assertThat(client().call("BLPOP list 0.01")).isEqualTo("*-1\r\n");
        apply(Change.NODE_LEAVES);
        eventually(() -> assertThat(count(first, "connected_clients"))
                .as("only this test's own")
                .isOne());
    }

    @Test
    void pooledConnectionCarriesNoStateToTheNextClient() throws Exception {
        List<TestClient> clientPerLoop = List.of(client(), client());
        for (String commands : List.of(
                "WATCH k",
                "WATCH k,QUIT",
                "WATCH k,UNWATCH",
                "WATCH k,RESET",
                "WATCH k,EXEC,QUIT",
                "WATCH k,MULTI,DISCARD",
                "WATCH k,MULTI,UNWATCH,QUIT",
                "WATCH k,MULTI,NONSENSE,EXEC",
                "WATCH k,HELLO 3,UNWATCH",
                "WATCH k,HELLO 3,MULTI,EXEC",
                "WATCH k,HELLO 3,RESET",
                "HELLO 3,BLPOP none 0.01",
                "MULTI,SET none 1,QUIT",
                "MULTI,SET none 1,RESET",
                "MULTI,SET none 1,EXEC now,QUIT")) {
            TestClient previousClient = client();
            for (String command : commands.split(",", -1)) {
                assertThat(previousClient.call(command)).isNotEmpty();
            }
            // Change k, so that a leftover WATCH would abort the next transaction.
            assertThat(first.call("INCR k")).startsWith(":");
            for (TestClient nextClient : clientPerLoop) {
                assertThat(nextClient.call("WATCH other")).isEqualTo(OK); // borrows a pooled connection
                assertThat(inTransaction(nextClient, "GET none")).as(commands).isEqualTo("*1\r\n" + NULL);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void aTransactionCannotSelectAnotherDatabase(boolean afterAKey) throws Exception {
        TestClient client = client();
        assertThat(client.call("MULTI")).isEqualTo(OK);
        if (afterAKey) {
            assertThat(client.call("INCR n")).isEqualTo(QUEUED);
        }
        assertThat(client.call("SELECT 1")).startsWith("-ERR");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
        assertThat(client.call("SELECT 0")).isEqualTo(OK);
        assertThat(inTransaction(client, "SELECT 0")).isEqualTo("*1\r\n" + OK);
        assertThat(inTransaction(client, "INCR n")).isEqualTo("*1\r\n:1\r\n");
        assertThat(client.call("GET n")).isEqualTo("$1\r\n1\r\n");
    }
}
