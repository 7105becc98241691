package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.server.TestServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.page.LessonRedis;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests {@code POST /page/run}, which runs the lesson's commands on a real Redis server. */
class LessonRunTest {

    private static final String TOKEN = "0123456789abcdef";
    private static final String MISS = "/page/run?scene=miss";
    private static final String FULL = "/page/run?scene=full";

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private List<ProcessHandle> preexistingProcesses;
    private TestServer fleet;
    private AdminServer admin;

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        var unused = RedisBinary.selected(); // the bundled one has a process that lasts as long as this JVM
        preexistingProcesses = ProcessHandle.current().descendants().toList();
        fleet = TestServer.ofNodes(folder, List.of(Node.of("a").withAddress("127.0.0.1:1")));
        admin = AdminServer.start(
                new AdminOptions(AdminOptions.loopback(0).address(), TOKEN, null),
                AdminContext.of(List.of(fleet.listener()), "1"),
                true);
    }

    @AfterEach
    void noProcessIsLeft() {
        List<ProcessHandle> started = started();
        admin.close();
        fleet.close();
        await().until(() -> started.stream().noneMatch(ProcessHandle::isAlive));
    }

    private List<ProcessHandle> started() {
        return ProcessHandle.current()
                .descendants()
                .filter(each -> !preexistingProcesses.contains(each))
                .toList();
    }

    private ProcessHandle redis() {
        return started().stream()
                .filter(each -> each.info().command().orElse("").matches(".*/(redis|valkey)[^/]*"))
                .findFirst()
                .orElseThrow();
    }

    private CompletableFuture<HttpResponse<String>> send(String method, String target, String... headers) {
        HttpRequest.Builder request = HttpRequest.newBuilder(URI.create(admin.url() + target))
                .method(method, HttpRequest.BodyPublishers.noBody())
                .header("Authorization", "Bearer " + TOKEN);
        for (int i = 0; i < headers.length; i += 2) {
            request.setHeader(headers[i], headers[i + 1]);
        }
        return client.sendAsync(request.build(), HttpResponse.BodyHandlers.ofString());
    }

    private int status(String method, String target, String... headers) {
        return send(method, target, headers).join().statusCode();
    }

    private static JsonNode json(CompletableFuture<HttpResponse<String>> answer) {
        assertThat(answer.join().statusCode()).as(answer.join().body()).isEqualTo(200);
        return JsonMapper.shared().readTree(answer.join().body());
    }

    @Test
    void concurrentVisitorsEachSeeMissHitAndEviction() {
        for (int round = 0; round < 10; round++) {
            var misses = List.of(send("POST", MISS), send("POST", MISS));
            var fulls = IntStream.rangeClosed(1, 5)
                    .mapToObj(read -> send("POST", FULL + "&read=" + read))
                    .toList();
            for (var miss : misses) {
                assertThat(json(miss).findValues("reply")).hasToString("[null, \"OK\", \"Ada\"]");
            }
            for (int read = 0; read < fulls.size(); read++) {
                JsonNode run = json(fulls.get(read));
                assertThat(run.get("read").asString()).isEqualTo(LessonRedis.KEYS.get(read));
                assertThat(run.get("before").propertyNames()).containsExactlyElementsOf(LessonRedis.KEYS);
                assertThat(run.get("after").propertyNames())
                        .containsExactly(read == 0 ? "ant" : "bat", "cow", "emu", "fox", "owl");
            }
        }
    }

    @Test
    void everyKeyBelongsToDAndEveryFieldIsDescribed() throws IOException {
        JsonNode miss = json(send("POST", MISS));
        JsonNode full = json(send("POST", FULL));
        assertThat(Stream.concat(
                        LessonRedis.KEYS.stream(),
                        Stream.of(miss.get("key").asString(), full.get("added").asString())))
                .map(key ->
                        json(send("GET", "/page/walk?key=" + key)).get("owner").asString())
                .containsOnly("D");
        String document = Files.readString(Path.of("README.md"));
        assertThat(Stream.of(miss, full).flatMap(run -> run.propertyNames().stream()))
                .allMatch(name -> document.contains("`" + name + "`"));
    }

    @Test
    void onlyAValidPostStartsTheServer() {
        assertThat(status("GET", "/")).isEqualTo(200);
        assertThat(status("GET", MISS)).isEqualTo(405);
        assertThat(status("POST", "/page/load")).isEqualTo(405);
        assertThat(status("POST", MISS, "Authorization", "Bearer wrong")).isEqualTo(401);
        for (String origin :
                List.of("null", "http://example.org", "http://127.0.0.1:1", admin.url() + ".example.org")) {
            assertThat(status("POST", MISS, "Origin", origin)).as(origin).isEqualTo(403);
        }
        assertThat(status("POST", MISS, "Sec-Fetch-Site", "same-site")).isEqualTo(403);
        assertThat(List.of("/page/run", "/page/run?scene=FLUSHALL", FULL + "&read=6", MISS + "&key=k"))
                .allMatch(target -> status("POST", target) == 400);
        assertThat(started()).isEmpty();
        assertThat(status("POST", MISS, "Origin", admin.url())).isEqualTo(200);
        assertThat(status("POST", MISS, "Origin", "https://proxy.example.org", "Sec-Fetch-Site", "same-origin"))
                .isEqualTo(200);
        assertThat(started()).isNotEmpty();
    }

    @Test
    @Tag("every-redis")
    void othersOnThisMachineCannotRunCodeThroughItsServer() throws IOException {
        try (TestClient stranger =
                new TestClient(json(send("POST", FULL)).get("port").asInt())) {
            assertThat(stranger.call("CONFIG SET dir /")).startsWith("-");
            assertThat(stranger.call("DEBUG SLEEP 0")).startsWith("-");
            var unused = stranger.call("ACL SETUSER default +@all");
            assertThat(stranger.call("CONFIG SET dir /")).startsWith("-");
            assertThat(stranger.call("DBSIZE")).startsWith(":");
        }
    }

    @Test
    void runEndpointIsAbsentWithoutEmbeddedNodes() throws Exception {
        assertThat(fleet.send("POST", MISS).statusCode()).isEqualTo(405);
        assertThat(fleet.get(MISS).statusCode()).isEqualTo(404);
    }

    @Test
    void aStuckServerDelaysNoOtherPathAndALostOneIsReplaced() throws Exception {
        assertThat(status("POST", MISS)).isEqualTo(200);
        ProcessHandle redis = redis();
        assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + redis.pid())
                        .start()
                        .waitFor())
                .isZero();
        var runs = Stream.generate(() -> send("POST", MISS)).limit(9).toList();
        try {
            await().until(() -> runs.stream().anyMatch(CompletableFuture::isDone));
            assertThat(status("GET", "/health")).isEqualTo(200);
            assertThat(status("GET", "/page/load")).isEqualTo(200);
            assertThat(runs).filteredOn(CompletableFuture::isDone).hasSize(1);
        } finally {
            redis.destroyForcibly();
        }
        assertThat(runs.stream().map(run -> run.join().statusCode()))
                .containsExactlyInAnyOrder(429, 503, 200, 200, 200, 200, 200, 200, 200);
    }
}
