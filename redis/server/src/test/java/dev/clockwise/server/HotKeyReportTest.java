package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.hash.HashFunction;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.HexFormat;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests the admin API's hot key report under each setting of the server document. */
class HotKeyReportTest {

    private static final String KEY = "mailbox:ada@example.org";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private static void readKeyRepeatedly(TestClient client) throws IOException {
        for (int i = 0; i < 300; i++) {
            assertThat(client.call("GET " + KEY)).isEqualTo("$-1\r\n");
        }
    }

    /** Reads the key until the given field of its report entry has the value, and returns that entry. */
    private static JsonNode readUntil(ServedRouter router, String field, String value) throws IOException {
        try (TestClient client = router.openClient()) {
            return await().pollInterval(Duration.ofMillis(1))
                    .until(
                            () -> {
                                readKeyRepeatedly(client);
                                return router.json("/hot").at("/keys/0");
                            },
                            key -> key.path(field).toString().equals(value));
        }
    }

    @Test
    void keyNamesAreHiddenAndCacheIsOffByDefault() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        JsonNode key = readUntil(router, "remedy", "\"near-cache\"");
        byte[] bytes = KEY.getBytes(StandardCharsets.UTF_8);
        assertThat(key.get("digest").asString())
                .isEqualTo(HexFormat.of()
                        .toHexDigits(HashFunction.XXH3_64.number(bytes, 0, bytes.length))
                        .substring(0, 8));
        assertThat(key.propertyNames()).noneMatch(name -> name.startsWith("key"));
        assertThat(key.get("cached").asBoolean()).isFalse();
        // The error for an unknown path lists every route.
        List<String> routes = List.of(router.json("/none")
                .get("error")
                .asString()
                .replaceFirst(".* one of ", "")
                .split(", ", -1));
        assertThat(routes).contains("/hot", "/metrics");
        for (String route : routes) {
            assertThat(router.get(route).body()).as(route).doesNotContain("mailbox", "ada@");
        }
    }

    @Test
    void hotKeyIsReportedWithNameAndNodeAndIsCached() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", hotKeys: { names: shown }, nearCache: {}");
        JsonNode key = readUntil(router, "cached", "true");
        String owner = router.listener().fleet().table().placement().owner(KEY).id();
        assertThat(key.get("key").asString()).isEqualTo(KEY);
        assertThat(key.get("node").asString()).isEqualTo(owner);
        assertThat(key.get("partOfNode").asDouble()).isEqualTo(1);
        assertThat(key.get("writesPerSecond").asDouble()).isZero();
        assertThat(key.get("hotSince").isString()).isTrue();
        assertThat(router.get("/metrics").body())
                .contains("clockwise_key_info{cluster=\"site\",node=\"" + owner
                        + "\",rank=\"1\",remedy=\"near-cache\"} 1")
                .doesNotContain("mailbox");
        assertThat(router.get("/hot?limit=101").statusCode()).isEqualTo(400);
    }

    @Test
    void multiKeyCommandIsNotAttributedToOneKey() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, "");
        TestClient client = router.openClient();
        for (int i = 0; i < 30_000; i += 100) {
            client.call(IntStream.range(i, i + 100)
                    .mapToObj(key -> " k" + key)
                    .collect(Collectors.joining("", "EXISTS", "")));
        }
        JsonNode report = router.json("/hot");
        assertThat(report.get("nodes"))
                .anyMatch(node -> node.get("commandsPerSecond").asDouble() > 0);
        assertThat(report.get("keys")).isEmpty();
    }

    @Test
    void withoutDetectionNoKeyIsSampled() throws Exception {
        ServedRouter router = ServedRouter.startOnNewNodes(fleet, ", hotKeys: { detect: false }");
        TestClient client = router.openClient();
        readKeyRepeatedly(client);
        JsonNode report = router.json("/hot");
        assertThat(report.get("detect").asBoolean()).isFalse();
        assertThat(report.get("keys")).isEmpty();
        assertThat(report.get("nodes"))
                .hasSize(2)
                .allMatch(node -> node.get("commandsPerSecond").asDouble() == 0);
    }
}
