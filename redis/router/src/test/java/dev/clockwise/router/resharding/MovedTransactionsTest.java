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
        assertThat(client.ask("MULTI")).isEqualTo(OK);
        queue(keys);
    }

    private void queue(String... keys) throws IOException {
        for (String key : keys) {
            assertThat(client.ask("INCR " + key)).isEqualTo(QUEUED);
        }
    }

    /** EXEC answers so and writes nothing. A second try succeeds. */
    private void assertRefused(String reply) throws IOException {
        assertThat(client.ask("EXEC")).startsWith(reply);
        assertThat(first.ask("DBSIZE")).isEqualTo(":0\r\n");
        assertThat(second.ask("DBSIZE")).isEqualTo(":0\r\n");
        for (String key : List.of(moves, stays)) {
            begin(key);
            assertExecuted(key);
        }
    }

    private void assertExecuted(String key) throws IOException {
        assertThat(client.ask("EXEC")).isEqualTo("*1\r\n:1\r\n");
        assertThat(client.ask("GET " + key)).isEqualTo("$1\r\n1\r\n");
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
    void itIsExecutedAtTheNewOwner(Change change) throws Exception {
        begin(moves);
        apply(change);
        queue(moves);
        assertThat(client.ask("PING")).isEqualTo(QUEUED);
        assertThat(client.ask("EXEC")).isEqualTo("*3\r\n:1\r\n:2\r\n+PONG\r\n");
        assertThat(first.ask("GET " + moves)).isEqualTo(NULL);
    }

    @ParameterizedTest
    @EnumSource
    void execIsNilAfterAWatch(Change change) throws Exception {
        assertThat(client.ask("WATCH " + moves)).isEqualTo(OK);
        apply(change);
        assertThat(client.ask("WATCH " + moves + "more")).isEqualTo(OK);
        begin(moves);
        assertRefused(NO_ARRAY);
    }

    @Test
    void aKeyThatIsOnlyWatchedCountsToo() throws Exception {
        assertThat(client.ask("HELLO 3")).startsWith("%");
        assertThat(client.ask("WATCH " + stays + " " + moves)).isEqualTo(OK);
        begin(stays);
        apply(Change.NODE_JOINS);
        assertRefused("_\r\n");
    }

    @Test
    void skippedVersionsMayHideAMoveThereAndBack() throws Exception {
        assertThat(client.ask("WATCH " + moves)).isEqualTo(OK);
        begin(moves);
        fleet.serve(fleet.revision().withVersion(fleet.revision().version() + 6));
        assertRefused(NO_ARRAY);
    }

    @Test
    void aMoveThereAndBackCounts() throws Exception {
        assertThat(client.ask("WATCH " + moves)).isEqualTo(OK);
        begin(moves);
        Topology before = fleet.topology();
        apply(Change.NODE_JOINS);
        returnTo(before);
        assertRefused(NO_ARRAY);
    }

    @Test
    void execTellsWhatTheNodeRefused() throws Exception {
        first.ask("ACL SETUSER default -incr");
        begin(stays);
        assertThat(client.ask("EXEC")).startsWith("-EXECABORT").contains("NOPERM");
        first.ask("ACL SETUSER default +incr -multi");
        begin(stays);
        assertThat(client.ask("EXEC")).startsWith("-OUTCOMEUNKNOWN").contains("refused MULTI");
    }

    @Test
    void aTransactionWhoseKeysStayIsExecuted() throws Exception {
        assertThat(client.ask("WATCH " + stays)).isEqualTo(OK);
        begin(stays);
        apply(Change.NODE_JOINS);
        assertExecuted(stays);
    }

    @ParameterizedTest
    @ValueSource(strings = {"UNWATCH", "MULTI,DISCARD", "RESET"})
    void theMoveIsForgottenWithTheWatch(String commands) throws Exception {
        assertThat(client.ask("WATCH " + moves)).isEqualTo(OK);
        apply(Change.NODE_JOINS);
        for (String command : commands.split(",", -1)) {
            assertThat(client.ask(command)).startsWith("+");
        }
        begin(moves);
        assertExecuted(moves);
    }
}
