package dev.clockwise.router.pubsub;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Subscriptions that depend on individual nodes: keyspace notifications, and a node that hangs. */
@Tag("long")
@Tag("every-redis")
class NodeSubscriptionsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Each node publishes notifications for its own keys, regardless of which node the channel name hashes to. */
    @Test
    void keyspaceNotificationsArriveFromEveryNode() throws Exception {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 4; i++) {
            RedisServer node = fleet.startServer();
            ports.add(node.port());
            try (TestClient direct = new TestClient(node.port())) {
                assertThat(direct.call("CONFIG SET notify-keyspace-events KEA")).isEqualTo("+OK\r\n");
            }
        }
        TestRouter router = fleet.startRouter(TestFleet.nodes(ports));
        TestClient subscriber = router.openClient();
        TestClient writer = router.openClient();
        subscriber.call("SUBSCRIBE __keyevent@0__:set");
        for (int i = 0; i < 20; i++) {
            writer.call("SET key" + i + " v");
            assertThat(text(subscriber.read())).contains("__keyevent@0__:set").endsWith("\r\nkey" + i + "\r\n");
        }
        subscriber.call("RESET");
        subscriber.call("SUBSCRIBE __keyspace@0__:key7");
        writer.call("DEL key7 key8");
        assertThat(text(subscriber.read())).contains("__keyspace@0__:key7").endsWith("\r\ndel\r\n");
    }

    /** A stopped node looks like an idle one, so the router detects it with a periodic PING. */
    @Test
    void subscribersOfANodeThatStopsAreClosed() throws Exception {
        try (RedisServer node = fleet.startServer();
                TestRouter singleNode = fleet.newFleet()
                        .newRouter(node.port())
                        .timeout(Duration.ofSeconds(2))
                        .start();
                TestClient subscriber = singleNode.openClient()) {
            subscriber.call("SUBSCRIBE a");
            node.signal("STOP");
            try {
                assertThat(subscriber.isClosed()).isTrue();
            } finally {
                node.signal("CONT");
            }
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }
}
