package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Keyspace notifications come only from a key's current owner. Node b joins node a. */
@Tag("long")
class NotificationsTest extends OnTwoServers {

    private TestClient client;
    private TestClient subscriber;
    private String movingKey;
    private String stayingKey;

    @BeforeEach
    void start() throws Exception {
        first.call("CONFIG SET notify-keyspace-events KEA");
        second.call("CONFIG SET notify-keyspace-events KEA");
        router = fleet.startRouter(firstPort);
        client = client();
        subscriber = client();
        movingKey = keyOf("b");
        stayingKey = keyOf("a");
    }

    @ParameterizedTest
    @ValueSource(
            strings = {"PSUBSCRIBE *", "PSUBSCRIBE __key*@0__:*", "SUBSCRIBE __keyevent@0__:del __keyevent@0__:set"})
    void moveCausesNoKeyspaceNotifications(String subscription) throws Exception {
        for (int i = 0; i < 100; i++) {
            client.call((i % 2 == 0 ? "SET k" : "SADD k") + i + " v");
        }
        subscriber.call(subscription);
        try (TopologySource source = TopologySource.open(fleet.topologyFile());
                Mover mover = Mover.open(source, MoveOptions.of("move").withRouterTimeout(Waits.TIMEOUT))) {
            MoveOutcome outcome =
                    mover.move(router.topology(), router.topology().plus(TestFleet.node("b", secondPort)));
            assertThat(outcome.problem()).isNull();
            assertThat(outcome.removed()).isPositive();
        }
        assertThat(eventsUntilNow()).isEmpty();
    }

    /** Simulates a lagging router: other routers have cut over, and the mover is already deleting the originals. */
    @Test
    void routerThatSeesTheCutoverLateDeliversExactNotifications() throws Exception {
        subscriber.call("PSUBSCRIBE __keyevent@0__:*");
        first.call("SET " + movingKey + " original");
        Revision hold = startHold();
        second.call("APPEND " + movingKey + " copy");
        announceCutover(hold);
        second.call("EXPIRE " + movingKey + " 1000");
        first.call("DEL " + movingKey);
        router.serve(hold.then(hold.next().orElseThrow()));

        assertThat(eventsUntilNow()).containsExactly("set " + movingKey, "expire " + movingKey);
    }

    @Test
    void oldOwnerKeepsNotifyingAfterAReleasedHold() throws Exception {
        subscriber.call("PSUBSCRIBE __keyevent@0__:*");
        Revision hold = startHold();
        second.call("APPEND " + movingKey + " copy");
        announceCutover(hold);
        first.call("INCR " + movingKey);
        second.call("DEL " + movingKey);
        router.serve(hold.then(hold.topology()));

        assertThat(eventsUntilNow()).containsExactly("incrby " + movingKey);
    }

    @Test
    void clientsMayPublishNotificationsAndDoNotSeeTheCutoverChannel() throws Exception {
        apply(Change.NODE_JOINS);
        subscriber.call("PSUBSCRIBE __key*");
        for (int i = 0; i < 10; i++) {
            client.call("PUBLISH __keyspace@0__:k" + i + " mine");
            client.call("PUBLISH __keyevent@0__:mine k" + i);
        }
        assertThat(eventsUntilNow()).hasSize(20);
        assertThat(client.call("PUBSUB CHANNELS")).isEqualTo("*0\r\n");
    }

    /** Redis 8.8 sends subkey notifications for hash fields. The test publishes them itself to run on any version. */
    @Test
    void subkeyNotificationsComeFromTheOwnerToo() throws Exception {
        apply(Change.NODE_JOINS);
        subscriber.call("PSUBSCRIBE __*");
        String key = movingKey + "a|b";
        for (TestClient server : List.of(first, second)) {
            server.call("PUBLISH __subkeyspace@0__:" + key + " hset|1:f");
            server.call("PUBLISH __subkeyevent@0__:hset " + key.length() + ":" + key + "|1:f");
            server.call("PUBLISH __subkeyspaceitem@0__:" + key + "\nf hset");
            server.call("PUBLISH __subkeyspaceevent@0__:hset|" + key + " 1:f");
        }
        assertThat(eventsUntilNow()).hasSize(4);
    }

    private Revision startHold() throws Exception {
        router.serve(router.revision().thenCopying(router.topology().plus(TestFleet.node("b", secondPort))));
        router.serve(router.revision().thenHolding(Instant.MAX));
        return router.revision();
    }

    private void announceCutover(Revision hold) throws IOException {
        first.call("PUBLISH clockwise:switch " + hold.version());
        second.call("PUBLISH clockwise:switch " + hold.version());
    }

    /**
     * Returns the notifications received so far, each as its channel suffix and payload. A final write to each owner
     * marks the end.
     */
    private List<String> eventsUntilNow() throws IOException {
        client.call("SET " + movingKey + "end v");
        client.call("SET " + stayingKey + "end v");
        List<String> events = new ArrayList<>();
        for (int endMarkers = 0; endMarkers < 2; ) {
            List<String> lines = reply(subscriber).lines().toList();
            String event = lines.get(lines.size() - 3).replaceFirst(".*__:", "") + " " + lines.get(lines.size() - 1);
            if (event.matches("set .*end")) {
                endMarkers++;
            } else if (!event.endsWith("end set") && !lines.contains("subscribe")) {
                events.add(event);
            }
        }
        return events;
    }
}
