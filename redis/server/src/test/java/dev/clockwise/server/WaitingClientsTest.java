package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.server.front.RejectionReason;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests idle timeouts and draining for blocked and subscribed clients, against a real Redis. */
@Tag("long")
class WaitingClientsTest {

    @TempDir
    private Path folder;

    private TestServer site(RedisServer redis, String fields) throws Exception {
        return TestServer.ofDocument(
                folder,
                "clockwise: 1\nadmin: off\nthreads: 1\nclusters:\n"
                        + "  - { name: site, listen: 127.0.0.1:0, topology: topology.yaml" + fields + " }\n",
                List.of(redis.port()));
    }

    private static String text(TestClient client) throws Exception {
        return new String(client.read(), StandardCharsets.ISO_8859_1);
    }

    private static void awaitBlocked(TestClient direct, int clients) {
        await().ignoreExceptions()
                .until(() -> direct.call("INFO clients").contains("blocked_clients:" + clients + "\r\n"));
    }

    @Test
    void blockedClientIsNotIdle() throws Exception {
        try (RedisServer redis = RedisServer.start();
                TestServer site = site(redis, ", limits: { idle: 200ms }");
                TestClient direct = new TestClient(redis.port());
                TestClient waiting = site.openClient();
                TestClient idle = site.openClient()) {
            waiting.send(TestClient.request(TestClient.splitArguments("BLPOP list 0")));
            awaitBlocked(direct, 1);
            assertThat(idle.call("PING")).isEqualTo("+PONG\r\n");
            assertThat(idle.isClosed()).isTrue();
            assertThat(site.count(RejectionReason.IDLE)).isEqualTo(1);
            assertThat(direct.call("RPUSH list v")).isEqualTo(":1\r\n");
            assertThat(text(waiting)).isEqualTo("*2\r\n$4\r\nlist\r\n$1\r\nv\r\n");
        }
    }

    /** A subscriber to channels, patterns or shard channels may receive a message at any time. */
    @ParameterizedTest
    @CsvSource({
        "SUBSCRIBE, UNSUBSCRIBE, PUBLISH",
        "PSUBSCRIBE, PUNSUBSCRIBE, PUBLISH",
        "SSUBSCRIBE, SUNSUBSCRIBE, SPUBLISH"
    })
    void subscribedClientIsNotIdle(String begin, String end, String publish) throws Exception {
        assumeTrue(!begin.equals("SSUBSCRIBE") || RedisServer.version().isAtLeast(7, 0), "SSUBSCRIBE needs Redis 7.0");
        try (RedisServer redis = RedisServer.start();
                TestServer site = site(redis, ", limits: { idle: 200ms }");
                TestClient direct = new TestClient(redis.port());
                TestClient listening = site.openClient()) {
            assertThat(listening.call(begin + " news")).contains("news");
            try (TestClient idle = site.openClient()) {
                assertThat(idle.call("PING")).isEqualTo("+PONG\r\n");
                assertThat(idle.isClosed()).isTrue();
            }
            try (TestClient later = site.openClient()) {
                assertThat(later.isClosed()).isTrue();
            }
            assertThat(site.count(RejectionReason.IDLE)).isEqualTo(2);
            assertThat(direct.call(publish + " news hello")).isEqualTo(":1\r\n");
            assertThat(text(listening)).contains("hello");
            assertThat(listening.call(end + " news")).contains("news");
            assertThat(listening.isClosed())
                    .as("it listens to nothing any more")
                    .isTrue();
            assertThat(site.count(RejectionReason.IDLE)).isEqualTo(3);
        }
    }

    @Test
    void drainWaitsOnlyForPendingReplies() throws Exception {
        try (RedisServer redis = RedisServer.start();
                TestServer site = site(redis, "");
                TestClient direct = new TestClient(redis.port());
                TestClient served = site.openClient();
                TestClient waiting = site.openClient();
                TestClient idle = site.openClient()) {
            assertThat(idle.call("PING")).isEqualTo("+PONG\r\n");
            served.send(TestClient.request(TestClient.splitArguments("BLPOP list 0")));
            waiting.send(TestClient.request(TestClient.splitArguments("BLPOP none 0")));
            awaitBlocked(direct, 2);
            CompletableFuture<Void> drained =
                    CompletableFuture.runAsync(() -> site.server().drain(Duration.ofSeconds(2)));
            assertThat(idle.isClosed()).isTrue();
            assertThat(direct.call("RPUSH list v")).isEqualTo(":1\r\n");
            assertThat(text(served)).isEqualTo("*2\r\n$4\r\nlist\r\n$1\r\nv\r\n");
            assertThat(served.isClosed()).isTrue();
            drained.get();
            awaitBlocked(direct, 0);
        }
    }
}
