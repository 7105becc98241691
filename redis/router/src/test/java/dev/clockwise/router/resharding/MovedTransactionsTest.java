package dev.clockwise.router.resharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** A transaction follows its keys. It is not executed if they are parted, or if they move under a WATCH. */
class MovedTransactionsTest extends OnTwoServers {

    private static final String NO_ARRAY = "*-1\r\n";

    private TestClient client;
    private String moves;
    private String stays;

    @BeforeEach
    void start() throws Exception {
        route(firstPort);
        client = client();
        moves = keyOf("b");
        stays = keyOf("a");
    }

    private void begin(String... keys) throws IOException {
        assertThat(client.call("MULTI")).isEqualTo(OK);
        queue(keys);
    }

    private void queue(String... keys) throws IOException {
        for (String key : keys) {
            assertThat(client.call("INCR " + key)).isEqualTo(QUEUED);
        }
    }

    /** EXEC answers so and writes nothing. A second try succeeds. */
    private void assertRefused(String reply) throws IOException {
        assertThat(client.call("EXEC")).startsWith(reply);
        assertThat(first.userKeys()).isEmpty();
        assertThat(second.userKeys()).isEmpty();
        for (String key : List.of(moves, stays)) {
            begin(key);
            assertExecuted(key);
        }
    }

    private void assertExecuted(String key) throws IOException {
        assertThat(client.call("EXEC")).isEqualTo("*1\r\n:1\r\n");
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n1\r\n");
    }

    @Test
    void execIsAbortedIfTheKeysAreParted() throws Exception {
        begin(stays, moves, stays);
        apply(Change.NODE_JOINS);
        queue(moves);
        assertRefused("-EXECABORT");
    }

    @ParameterizedTest
    @EnumSource
    void transactionIsExecutedOnTheNewOwner(Change change) throws Exception {
        begin(moves);
        apply(change);
        queue(moves);
        assertThat(client.call("PING")).isEqualTo(QUEUED);
        assertThat(client.call("EXEC")).isEqualTo("*3\r\n:1\r\n:2\r\n+PONG\r\n");
        assertThat(first.call("GET " + moves)).isEqualTo(NULL);
    }

    @ParameterizedTest
    @EnumSource
    void execReturnsNilIfAWatchedKeyMoved(Change change) throws Exception {
        assertThat(client.call("WATCH " + moves)).isEqualTo(OK);
        apply(change);
        assertThat(client.call("WATCH " + moves + "more")).isEqualTo(OK);
        begin(moves);
        assertRefused(NO_ARRAY);
    }

    @Test
    void movingAKeyThatIsOnlyWatchedAbortsExec() throws Exception {
        assertThat(client.call("HELLO 3")).startsWith("%");
        assertThat(client.call("WATCH " + stays + " " + moves)).isEqualTo(OK);
        begin(stays);
        apply(Change.NODE_JOINS);
        assertRefused("_\r\n");
    }

    @Test
    void skippedVersionsMayHideAMoveThereAndBack() throws Exception {
        assertThat(client.call("WATCH " + moves)).isEqualTo(OK);
        begin(moves);
        fleet.serve(fleet.revision().withVersion(fleet.revision().version() + 6));
        assertRefused(NO_ARRAY);
    }

    @Test
    void movingAWatchedKeyAwayAndBackAbortsExec() throws Exception {
        assertThat(client.call("WATCH " + moves)).isEqualTo(OK);
        begin(moves);
        Topology before = fleet.topology();
        apply(Change.NODE_JOINS);
        returnTo(before);
        assertRefused(NO_ARRAY);
    }

    @Test
    void execReportsTheNodesQueueingError() throws Exception {
        first.call("ACL SETUSER default -incr");
        begin(stays);
        assertThat(client.call("EXEC")).startsWith("-EXECABORT").contains("NOPERM");
        first.call("ACL SETUSER default +incr -multi");
        begin(stays);
        assertThat(client.call("EXEC")).startsWith("-OUTCOMEUNKNOWN").contains("rejected MULTI");
    }

    @Test
    void aTransactionWhoseKeysStayIsExecuted() throws Exception {
        assertThat(client.call("WATCH " + stays)).isEqualTo(OK);
        begin(stays);
        apply(Change.NODE_JOINS);
        assertExecuted(stays);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNWATCH", "MULTI,DISCARD", "RESET"})
    void endingTheWatchClearsTheMovedState(String commands) throws Exception {
        assertThat(client.call("WATCH " + moves)).isEqualTo(OK);
        apply(Change.NODE_JOINS);
        for (String command : commands.split(",", -1)) {
            assertThat(client.call(command)).startsWith("+");
        }
        begin(moves);
        assertExecuted(moves);
    }
}
