package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import java.io.IOException;
import java.time.Duration;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the default timeouts against a server that stops answering, on a virtual clock. */
class ReplyTimeoutTest extends GatedRouterTestBase {
    private static final NodeOptions DEFAULTS = NodeOptions.of("gated");

    private int port;

    private GatedClient start(NodeOptions options) throws Exception {
        startRouter(startServers(1), FleetOptions.of(options), null);
        port = fleet.server("a").port();
        return newClient();
    }

    private void stallHandshakes() throws IOException {
        network.suspend(port);
        network.breakConnections(false);
    }

    @Test
    void commandsTimeOutOnAnUnresponsiveNode() throws Exception {
        GatedClient client = start(DEFAULTS);
        stallHandshakes();
        String nodeDownPrefix = "-NODEDOWN node \"a\" at 127.0.0.1:" + port;
        assertThat(client.call("GET k")).startsWith(nodeDownPrefix);
        assertThat(client.call("BLPOP k 0")).startsWith(nodeDownPrefix);
        assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
        assertThat(client.call("GET k")).isEqualTo("+QUEUED\r\n");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT ").contains(nodeDownPrefix.substring(1));
        assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
    }

    @Test
    void serviceResumesWithinFiveSecondsAfterALongOutage() throws Exception {
        GatedClient client = start(DEFAULTS);
        network.suspend(port);
        assertThat(client.call("SET k 1")).startsWith("-OUTCOMEUNKNOWN");
        network.idle(Duration.ofMinutes(2));
        network.resume(port);
        network.idle(Duration.ofSeconds(5));
        assertThat(client.roundTrips("SET k 2;")).isOne();
    }

    @Test
    void commandQueuedDuringAHandshakeFailsAtTheReplyTimeout() throws Exception {
        GatedClient client = start(DEFAULTS.withConnectTimeout(Duration.ofHours(1)));
        stallHandshakes();
        // The second command cannot rely on a timer that was set before the handshake began.
        assertThat(client.call("GET k")).startsWith("-NODEDOWN");
        assertThat(client.call("GET k")).startsWith("-NODEDOWN");
    }

    @ParameterizedTest
    @ValueSource(strings = {"INCR n;", "MULTI;INCR n;EXEC;"})
    void timeBehindOtherCommandsDoesNotCount(String commands) throws Exception {
        GatedClient client = start(DEFAULTS);
        network.limitChunksPerRoundTrip(1);
        client.send(repeat(300, commands));
        assertThat(newClient().call("GET n")).isEqualTo("$3\r\n300\r\n");
        assertThat(client.replies()).noneMatch(reply -> reply.startsWith("-"));
    }

    @Test
    void busyEventLoopIsNotMistakenForASilentNode() throws Exception {
        startRouter(startServers(1));
        GatedClient client = newClient();
        client.send("INCR n;");
        network.advance(OPTIONS.nodes().replyTimeout().plusSeconds(1));
        assertThat(client.replies()).containsExactly(":1");
    }

    @Test
    void silenceIsDetectedAtTheReplyTimeout() throws Exception {
        GatedClient client = start(DEFAULTS);
        network.suspend(port);
        client.send("INCR n;");
        network.idle(DEFAULTS.replyTimeout().plusMillis(50));
        assertThat(client.replies().get(0)).startsWith("-OUTCOMEUNKNOWN");
    }

    @Test
    void replyThatKeepsArrivingTimesOutAtTheStuckLimit() throws Exception {
        GatedClient client = start(DEFAULTS);
        direct.call("SETRANGE large 29999999 x");
        network.limitChunksPerRoundTrip(1); // 1.3 MB/s
        assertThat(client.call("GETRANGE large 0 19999999")).startsWith("$20000000");
        assertThat(client.call("GET large")).startsWith("-OUTCOMEUNKNOWN");
    }

    @Test
    void blockingPopDoesNotTimeOutWhileItsReplyArrives() throws Exception {
        GatedClient client = start(DEFAULTS);
        direct.call("EVAL return(redis.call('rpush','q',string.rep('x',1e7))) 0");
        network.limitChunksPerRoundTrip(1); // 1.3 MB/s
        assertThat(client.call("BLPOP q 1")).startsWith("*2\r\n$1\r\nq\r\n$10000000");
    }

    @ParameterizedTest
    @ValueSource(strings = {"BLPOP q 0.2", "XREAD BLOCK 200 STREAMS s 0"})
    void blockingCommandWithATimeoutEndsAtAnUnresponsiveNode(String command) throws Exception {
        GatedClient client = start(DEFAULTS);
        assertThat(client.call(command)).isEqualTo("*-1\r\n");
        network.suspend(port);
        assertThat(client.call(command)).matches("-(OUTCOMEUNKNOWN|NODEDOWN) .*\\s*");
    }
}
