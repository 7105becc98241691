package dev.clockwise.server;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.hash.PositionHash;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Pattern subscribers during an outage. Node a has the unsharded channels, and node b only some of {@code c:}. */
@Tag("long")
class SubscriberOutageTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private ServedRouter start(String fields) throws Exception {
        return start(fields, false);
    }

    private ServedRouter start(String fields, boolean followTags) throws Exception {
        Topology topology = Topology.of(
                        SlotsRule.of(PositionHash.NATIVE.withTag(HashTag.BRACES), 16), fleet.startNodes(2))
                .withSharding(Sharding.of(List.of("c:"), "a").withFollowTags(followTags));
        fleet.writeTopology(Revision.of(topology));
        return ServedRouter.start(fleet, fleet.topologyFile(), fields);
    }

    private static TestClient subscribe(ServedRouter router, String pattern) throws IOException {
        TestClient subscriber = router.openClient();
        assertThat(subscriber.call("PSUBSCRIBE " + pattern)).endsWith(":1\r\n");
        return subscriber;
    }

    private static void assertDelivered(ServedRouter router, TestClient... subscribers) throws IOException {
        assertThat(router.openClient().call("PUBLISH news hello")).matches(":[1-9]\r\n");
        for (TestClient subscriber : subscribers) {
            assertThat(subscriber.read()).asString(UTF_8).endsWith("hello\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"", ", subscribers: shared"})
    void onlyAPatternThatCanMatchTheNodesChannelsIsDisconnectedWhenItReturns(String fields) throws Exception {
        ServedRouter router = start(fields);
        TestClient everything = subscribe(router, "*");
        TestClient unsharded = subscribe(router, "new*");

        fleet.kill("b");
        router.await("b", NodeState.DOWN);
        TestClient late = subscribe(router, "*s");
        assertDelivered(router, everything, unsharded, late);
        fleet.restart("b");

        assertThat(everything.isClosed()).isTrue();
        assertThat(late.isClosed()).isTrue();
        Waits.until(() -> fleet.callNode("b", "PUBSUB NUMPAT").equals(":1\r\n"));
        assertDelivered(router, subscribe(router, "*"), unsharded);
        assertThat(router.get("/metrics").body())
                .containsPattern("commands_rejected_total\\{.*command=\"psubscribe\",reason=\"disconnected\"} 2");
    }

    @Test
    void patternThatCanFollowATagIsDisconnectedOnlyIfTheNodeMayHaveHadMessages() throws Exception {
        ServedRouter router = start("", true);
        TestClient subscriber = subscribe(router, "new*");

        fleet.restart("b");
        Waits.until(() -> fleet.callNode("b", "CLIENT LIST TYPE pubsub").matches("(?s).*psub=1 .*cmd=(info|ping).*"));
        assertDelivered(router, subscriber);

        assertThat(fleet.callNode("b", "EVAL redis.call('PUBLISH','other','missed') 0"))
                .isEqualTo("$-1\r\n");
        fleet.callNode("b", "CLIENT KILL TYPE pubsub");
        assertThat(subscriber.isClosed()).isTrue();
    }

    @Test
    void patternOfTheFailedNodeAloneIsDisconnectedWithoutAnError() throws Exception {
        ServedRouter router = start("");
        TestClient established = subscribe(router, "new*");

        fleet.kill("a");

        assertThat(established.isClosed()).isTrue();
        TestClient reconnected = router.openClient();
        reconnected.send("PSUBSCRIBE", "new*");
        assertThat(reconnected.isClosed()).isTrue();
    }

    @Test
    void unshardedPatternIsDisconnectedIfScriptsPublishOnTheFailedNode() throws Exception {
        ServedRouter router = start("");
        TestClient subscriber = subscribe(router, "new*");
        fleet.callNode("b", "EVAL redis.call('PUBLISH','news','hello') 0");
        assertThat(subscriber.read()).asString(UTF_8).endsWith("hello\r\n");

        fleet.restart("b");

        assertThat(subscriber.isClosed()).isTrue();
    }

    @Test
    void nodeThatRefusesTheSubscriberCausesAnError() throws Exception {
        ServedRouter router = start("");
        fleet.callNode("b", "CONFIG SET maxclients 1");

        assertThat(router.openClient().call("PSUBSCRIBE c:*"))
                .startsWith("-NODEDOWN")
                .contains("max number of clients");
    }

    @Test
    void lostConnectionToARunningNodeDisconnectsThePattern() throws Exception {
        ServedRouter router = start("");
        TestClient subscriber = subscribe(router, "c:*");

        assertThat(fleet.callNode("b", "CLIENT KILL TYPE pubsub")).isEqualTo(":1\r\n");

        assertThat(subscriber.isClosed()).isTrue();
    }
}
