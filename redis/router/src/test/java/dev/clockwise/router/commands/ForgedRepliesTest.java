package dev.clockwise.router.commands;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Redis 7.0 copies CRLF from a script into its error reply, so the rest of the error looks like another reply. These
 * tests check that the router never delivers it as the reply to another command.
 */
@Tag("long")
class ForgedRepliesTest extends OnTwoServers {

    private static final String VALUE = "$1\r\nv\r\n";

    private TestClient start() throws Exception {
        router = fleet.startRouter(firstPort);
        TestClient client = client();
        assertThat(client.call("SET k v")).isEqualTo(OK);
        return client;
    }

    private static String scriptInjecting(String injectedText) {
        return "#!lua\t\"a\\r\\n" + injectedText + "\"\nx";
    }

    /** Sends the commands in one write, so that all are in flight before the first reply. */
    private static void pipeline(TestClient client, String... lines) throws IOException {
        ByteArrayOutputStream requests = new ByteArrayOutputStream();
        for (String line : lines) {
            requests.writeBytes(TestClient.request(TestClient.splitArguments(line)));
        }
        client.send(requests.toByteArray());
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void theNextCommandGetsItsOwnReply(int protocolVersion) throws Exception {
        TestClient client = start();
        assertThat(client.call("HELLO " + protocolVersion)).contains("proto");
        int count = 0;
        for (String injectedText :
                List.of("+forged", "garbage", "$99", "*9", ">1", "-BUSY\\r\\n:0", "x".repeat(200_000))) {
            String script = scriptInjecting(injectedText);
            for (String command : List.of(
                    "EVAL " + script + " 1 k",
                    "EVAL_RO " + script + " 0",
                    "EVAL error({err='a\\r\\n" + injectedText + "'}) 1 k",
                    "SCRIPT LOAD " + script,
                    "FUNCTION LOAD " + script)) {
                pipeline(client, command, "INCR n", "EVAL return(7) 1 k", "GET k");
                assertThat(reply(client)).startsWith("-").doesNotContain("OUTCOMEUNKNOWN");
                count++;
                assertThat(reply(client)).isEqualTo(":" + count + "\r\n");
                assertThat(reply(client)).isEqualTo(":7\r\n");
                assertThat(reply(client)).isEqualTo(VALUE);
            }
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"+forged", "garbage", "*2"})
    void theNextTransactionGetsItsOwnReplies(String injectedText) throws Exception {
        TestClient client = start();
        pipeline(client, "MULTI", "EVAL " + scriptInjecting(injectedText) + " 1 k", "EXEC", "MULTI", "GET k", "EXEC");
        assertThat(reply(client) + reply(client) + reply(client)).startsWith(OK + QUEUED + "*1\r\n-ERR");
        assertThat(reply(client) + reply(client) + reply(client)).isEqualTo(OK + QUEUED + "*1\r\n" + VALUE);
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "error({err='a\\r\\n+forged'})",
                "error('a\\r\\n+forged')",
                "return {err='a\\r\\n+forged'}",
                "error(setmetatable({}, {__index=function() error({err='a\\r\\n+forged'}) end}))",
                "end error({err='a\\r\\n+forged'}) do"
            })
    void theCopyOfAFrequentScriptForgesNothing(String script) throws Exception {
        TestClient client = start();
        for (int round = 0; round < 10; round++) {
            for (int i = 0; i < 5; i++) {
                client.send("EVAL", script, "1", "k");
                client.send("GET", "k");
            }
            for (int i = 0; i < 5; i++) {
                assertThat(reply(client)).startsWith("-");
                assertThat(reply(client)).isEqualTo(VALUE);
            }
        }
    }

    @Test
    void aNodeThatRefusesPingRunsScriptsAndForgesNothing() throws Exception {
        TestClient client = start();
        assertThat(first.call("ACL SETUSER default -ping")).isEqualTo(OK);
        pipeline(
                client,
                "EVAL return(7) 1 k",
                "INCR n",
                "EVAL " + scriptInjecting("-NOPERM\\r\\n+forged") + " 1 k",
                "GET k");
        assertThat(reply(client) + reply(client) + reply(client)).startsWith(":7\r\n:1\r\n-ERR");
        assertThat(reply(client)).isEqualTo(VALUE);
    }

    @Test
    void aBusyNodeRefusesScriptsAndServesLater() throws Exception {
        TestClient client = start();
        assertThat(first.call("CONFIG SET lua-time-limit 10")).isEqualTo(OK);
        fleet.add(new TestClient(firstPort)).send("EVAL", "while true do end", "0");
        eventually(() -> assertThat(first.call("PING")).startsWith("-BUSY"));
        pipeline(client, "EVAL return(7) 1 k", "GET k", "INCR n");
        assertThat(List.of(reply(client), reply(client), reply(client)))
                .allSatisfy(reply -> assertThat(reply).startsWith("-BUSY"));
        assertThat(client.call("SCRIPT KILL")).isEqualTo(OK);
        eventually(() -> assertThat(client.call("GET k")).isEqualTo(VALUE));
    }

    @ParameterizedTest
    @ValueSource(strings = {"+ping", "-ping"})
    void aLongForgedErrorKeepsTheSharedConnection(String aclRule) throws Exception {
        TestClient client = start();
        assertThat(first.call("ACL SETUSER default " + aclRule)).isEqualTo(OK);
        pipeline(client, "EVAL " + scriptInjecting("-".repeat(300_000)) + " 1 k", "INCR n");
        assertThat(reply(client)).startsWith("-");
        assertThat(reply(client)).isEqualTo(":1\r\n");
    }
}
