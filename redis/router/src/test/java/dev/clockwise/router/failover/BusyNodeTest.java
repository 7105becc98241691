package dev.clockwise.router.failover;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.router.internal.fleet.FleetEvents;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A node that runs an endless script is busy, not down. Clients can end the script. */
@Tag("long")
class BusyNodeTest extends OnTwoServers {

    private static final String ENDLESS_SCRIPT = "while true do end";

    private final List<NodeState> states = new CopyOnWriteArrayList<>();

    private void start(Duration replyTimeout) throws Exception {
        assertThat(first.call("CONFIG SET lua-time-limit 10")).isEqualTo(OK);
        FleetEvents events = new FleetEvents() {
            @Override
            public void onNode(Node node, NodeState before, NodeState now, String why) {
                states.add(now);
            }
        };
        router = fleet.newRouter(firstPort, secondPort)
                .timeout(replyTimeout)
                .options(options -> options.withPolicy(FailurePolicy.REROUTE)
                        .withChecks(new Checks(Checks.SHORTEST, 3, 3))
                        .plus(events))
                .start();
        assertThat(client().call("SET " + keyOf("a") + " before")).isEqualTo(OK);
    }

    /** Starts a SCRIPT or a FUNCTION at node a, and waits until the node is busy. */
    private void startEndlessScript(String kind, TestClient caller) throws IOException {
        assumeTrue(serversKnow(kind), "Redis 6.2 has no functions");
        if (kind.equals("FUNCTION")) {
            String library = "#!lua name=endless\nredis.register_function('f',function() " + ENDLESS_SCRIPT + " end)";
            assertThat(caller.ask("FUNCTION", "LOAD", library)).contains("endless");
            send(caller, "FCALL f 1 " + keyOf("a"));
        } else {
            caller.send("EVAL", ENDLESS_SCRIPT, "1", keyOf("a"));
        }
        eventually(() -> assertThat(first.call("PING")).startsWith("-BUSY"));
    }

    private void assertBusyAndNotDown() throws IOException {
        // Use the healthy node's PING count to wait for more than the three checks that mark a node down.
        long pingsBefore = count(second, "cmdstat_ping");
        eventually(() -> assertThat(count(second, "cmdstat_ping")).isGreaterThan(pingsBefore + 5));
        // Cover RESP2 and RESP3 on each of the two event loops.
        for (int protocolVersion : new int[] {2, 2, 3, 3}) {
            TestClient client = client();
            assertThat(client.call("HELLO " + protocolVersion)).contains("proto");
            assertThat(client.call("SET " + keyOf("a") + " meanwhile")).startsWith("-BUSY");
            assertThat(client.call("BLPOP " + keyOf("a") + "list 0")).startsWith("-BUSY");
            assertThat(client.call("GET " + keyOf("b"))).doesNotStartWith("-");
        }
        assertThat(states).doesNotContain(NodeState.DOWN);
        assertThat(second.userKeys()).as("keys at the fallback node").isEmpty();
    }

    private void assertKilled(String kind, TestClient client) throws IOException {
        assertThat(client.call(kind + " KILL")).isEqualTo(OK);
        eventually(() -> assertThat(client.call("GET " + keyOf("a"))).contains("before"));
        assertThat(client.call(kind + " KILL")).startsWith("-NOTBUSY");
        assertThat(states).doesNotContain(NodeState.DOWN);
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRIPT", "FUNCTION"})
    void scriptStartedDirectlyOnANodeCanBeKilled(String kind) throws Exception {
        start(Duration.ofSeconds(5));
        startEndlessScript(kind, fleet.add(new TestClient(firstPort)));
        assertBusyAndNotDown();
        assertKilled(kind, client());
    }

    @ParameterizedTest
    @ValueSource(strings = {"SCRIPT", "FUNCTION"})
    void theKillDoesNotWaitBehindTheScript(String kind) throws Exception {
        start(Duration.ofSeconds(5));
        List<TestClient> clients = List.of(client(), client(), client());
        startEndlessScript(kind, clients.get(0));
        assertKilled(kind, clients.get(2)); // on the same event loop as the caller
        assertThat(reply(clients.get(0))).contains("killed by user");
    }

    /** Runs on each event loop, because only one of them also sends the health checks. */
    @ParameterizedTest
    @ValueSource(ints = {0, 1})
    void slowScriptSentThroughTheRouterCanBeKilled(int loop) throws Exception {
        start(Duration.ofSeconds(1));
        TestClient caller = List.of(client(), client()).get(loop);
        startEndlessScript("SCRIPT", caller);
        assertThat(reply(caller)).startsWith("-OUTCOMEUNKNOWN");
        assertBusyAndNotDown();
        assertKilled("SCRIPT", caller);
    }
}
