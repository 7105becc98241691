package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.charset.StandardCharsets;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests idle timeouts for blocked and subscribed clients, against a real Redis. */
@Tag("long")
class WaitingClientsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private ServedRouter startRouter(RedisServer redis, String fields) throws Exception {
        return ServedRouter.startDocument(
                fleet,
                "clockwise: 1\nadmin: off\nthreads: 1\nclusters:\n"
                        + "  - { name: site, listen: 127.0.0.1:0, topology: topology.yaml" + fields + " }\n",
                TestFleet.nodes(List.of(redis.port())));
    }

    private static String readReply(TestClient client) throws Exception {
        return new String(client.read(), StandardCharsets.ISO_8859_1);
    }

    private static void awaitBlocked(TestClient direct, int clients) {
        await().ignoreExceptions()
                .until(() -> direct.call("INFO clients").contains("blocked_clients:" + clients + "\r\n"));
    }

    @Test
    void blockedClientIsNotIdle() throws Exception {
        RedisServer redis = fleet.startServer();
        ServedRouter router = startRouter(redis, ", limits: { idle: 1s }");
        TestClient direct = fleet.add(new TestClient(redis.port()));
        TestClient blockedClient = router.openClient();
        blockedClient.send(TestClient.request(TestClient.splitArguments("BLPOP list 0")));
        awaitBlocked(direct, 1);
        TestClient idleClient = router.openClient();
        assertThat(idleClient.call("PING")).isEqualTo("+PONG\r\n");
        assertThat(idleClient.isClosed()).isTrue();
        assertThat(router.count(RejectionReason.IDLE)).isEqualTo(1);
        assertThat(direct.call("RPUSH list v")).isEqualTo(":1\r\n");
        assertThat(readReply(blockedClient)).isEqualTo("*2\r\n$4\r\nlist\r\n$1\r\nv\r\n");
    }

    /** A subscriber to channels, patterns or shard channels may receive a message at any time. */
    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE, UNSUBSCRIBE, PUBLISH",
        "PSUBSCRIBE, PUNSUBSCRIBE, PUBLISH",
        "SSUBSCRIBE, SUNSUBSCRIBE, SPUBLISH"
    })
    void subscribedClientIsNotIdle(String subscribe, String unsubscribe, String publish) throws Exception {
        assumeTrue(
                !subscribe.equals("SSUBSCRIBE") || RedisServer.version().isAtLeast(7, 0), "SSUBSCRIBE needs Redis 7.0");
        try (RedisServer redis = fleet.startServer();
                ServedRouter router = startRouter(redis, ", limits: { idle: 1s }");
                TestClient direct = new TestClient(redis.port());
                TestClient subscriber = router.openClient()) {
            assertThat(subscriber.call(subscribe + " news")).contains("news");
            // Two clients time out in turn, which shows that the subscriber has outlasted the idle timeout.
            try (TestClient idleClient = router.openClient()) {
                assertThat(idleClient.call("PING")).isEqualTo("+PONG\r\n");
                assertThat(idleClient.isClosed()).isTrue();
            }
            try (TestClient secondIdleClient = router.openClient()) {
                assertThat(secondIdleClient.isClosed()).isTrue();
            }
            assertThat(router.count(RejectionReason.IDLE)).isEqualTo(2);
            assertThat(direct.call(publish + " news hello")).isEqualTo(":1\r\n");
            assertThat(readReply(subscriber)).contains("hello");
            assertThat(subscriber.call(unsubscribe + " news")).contains("news");
            assertThat(subscriber.isClosed())
                    .as("it listens to nothing any more")
                    .isTrue();
            assertThat(router.count(RejectionReason.IDLE)).isEqualTo(3);
        }
    }
}
