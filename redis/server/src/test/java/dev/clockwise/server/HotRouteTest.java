package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.hash.HashFunction;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** Tests the admin API's hot key report under each setting of the server document. */
class HotRouteTest {

    private static final String KEY = "mailbox:ada@example.org";

    @TempDir
    private Path folder = Path.of("");

    private static void read(TestClient client) throws IOException {
        for (int i = 0; i < 300; i++) {
            assertThat(client.call("GET " + KEY)).isEqualTo("$-1\r\n");
        }
    }

    /** Reads the key until the given field of its report entry has the value, and returns that entry. */
    private static JsonNode readUntil(TestServer site, String field, String value) throws IOException {
        try (TestClient client = site.openClient()) {
            return await().atMost(Duration.ofSeconds(60))
                    .pollInterval(Duration.ofMillis(1))
                    .until(
                            () -> {
                                read(client);
                                return site.json("/hot").at("/keys/0");
                            },
                            key -> key.path(field).toString().equals(value));
        }
    }

    @Test
    void keyNamesAreHiddenAndCacheIsOffByDefault() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, "")) {
            JsonNode key = readUntil(site, "remedy", "\"near-cache\"");
            byte[] bytes = KEY.getBytes(StandardCharsets.UTF_8);
            assertThat(key.get("digest").asString())
                    .isEqualTo(HexFormat.of()
                            .toHexDigits(HashFunction.XXH3_64.number(bytes, 0, bytes.length))
                            .substring(0, 8));
            assertThat(key.propertyNames()).noneMatch(name -> name.startsWith("key"));
            assertThat(key.get("cached").asBoolean()).isFalse();
            List<String> routes = List.of(site.json("/none")
                    .get("error")
                    .asString()
                    .replaceFirst(".* one of ", "")
                    .split(", ", -1));
            assertThat(routes).contains("/hot", "/metrics");
            for (String route : routes) {
                assertThat(site.get(route).body()).as(route).doesNotContain("mailbox", "ada@");
            }
        }
    }

    @Test
    void hotKeyIsReportedWithNameAndNodeAndIsCached() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, ", hotKeys: { names: shown }, nearCache: {}")) {
            JsonNode key = readUntil(site, "cached", "true");
            String owner =
                    site.listener().fleet().table().placement().owner(KEY).id();
            assertThat(key.get("key").asString()).isEqualTo(KEY);
            assertThat(key.get("node").asString()).isEqualTo(owner);
            assertThat(key.get("partOfNode").asDouble()).isEqualTo(1);
            assertThat(key.get("writesPerSecond").asDouble()).isZero();
            assertThat(key.get("hotSince").isString()).isTrue();
            assertThat(site.get("/metrics").body())
                    .contains("clockwise_key_info{cluster=\"site\",node=\"" + owner
                            + "\",rank=\"1\",remedy=\"near-cache\"} 1")
                    .doesNotContain("mailbox");
            assertThat(site.get("/hot?limit=101").statusCode()).isEqualTo(400);
        }
    }

    @Test
    void multiKeyCommandIsNotAttributedToOneKey() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, "");
                TestClient client = site.openClient()) {
            for (int i = 0; i < 30_000; i += 100) {
                client.call(IntStream.range(i, i + 100)
                        .mapToObj(key -> " k" + key)
                        .collect(Collectors.joining("", "EXISTS", "")));
            }
            JsonNode hot = site.json("/hot");
            assertThat(hot.get("nodes"))
                    .anyMatch(node -> node.get("commandsPerSecond").asDouble() > 0);
            assertThat(hot.get("keys")).isEmpty();
        }
    }

    @Test
    void withoutDetectionNoKeyIsSampled() throws Exception {
        try (TestServer site = TestServer.ofFields(folder, ", hotKeys: { detect: false }");
                TestClient client = site.openClient()) {
            read(client);
            JsonNode hot = site.json("/hot");
            assertThat(hot.get("detect").asBoolean()).isFalse();
            assertThat(hot.get("keys")).isEmpty();
            assertThat(hot.get("nodes"))
                    .hasSize(2)
                    .allMatch(node -> node.get("commandsPerSecond").asDouble() == 0);
        }
    }
}
