package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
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
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Tests {@code POST /page/run}, which runs the lesson's commands on a real Redis server. */
@Tag("long")
class LessonRunTest {

    private static final String TOKEN = "0123456789abcdef";
    private static final String MISS_SCENE = "/page/run?scene=miss";
    private static final String FULL_CACHE_SCENE = "/page/run?scene=full";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private List<ProcessHandle> preexistingProcesses;
    private ServedRouter router;
    private AdminServer admin;

    @BeforeEach
    void start() throws Exception {
        var unused = RedisBinary.selected(); // the bundled one has a process that lasts as long as this JVM
        preexistingProcesses = ProcessHandle.current().descendants().toList();
        router = ServedRouter.start(fleet.newRouter(List.of(Node.of("a").withAddress("127.0.0.1:1"))));
        admin = AdminServer.start(
                new AdminOptions(AdminOptions.loopback(0).address(), TOKEN, null),
                AdminContext.of(List.of(router.listener()), "1"),
                true);
    }

    @AfterEach
    void noProcessIsLeft() {
        List<ProcessHandle> processes = startedProcesses();
        admin.close();
        router.close();
        await().until(() -> processes.stream().noneMatch(ProcessHandle::isAlive));
    }

    private List<ProcessHandle> startedProcesses() {
        return ProcessHandle.current()
                .descendants()
                .filter(each -> !preexistingProcesses.contains(each))
                .toList();
    }

    private ProcessHandle redisProcess() {
        return startedProcesses().stream()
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

    private static JsonNode json(CompletableFuture<HttpResponse<String>> response) {
        assertThat(response.join().statusCode()).as(response.join().body()).isEqualTo(200);
        return JsonMapper.shared().readTree(response.join().body());
    }

    @Test
    void concurrentVisitorsEachSeeMissHitAndEviction() {
        for (int round = 0; round < 10; round++) {
            var missResponses = List.of(send("POST", MISS_SCENE), send("POST", MISS_SCENE));
            var fullCacheResponses = IntStream.rangeClosed(1, 5)
                    .mapToObj(read -> send("POST", FULL_CACHE_SCENE + "&read=" + read))
                    .toList();
            for (var missRun : missResponses) {
                assertThat(json(missRun).findValues("reply")).hasToString("[null, \"OK\", \"Ada\"]");
            }
            for (int read = 0; read < fullCacheResponses.size(); read++) {
                JsonNode run = json(fullCacheResponses.get(read));
                assertThat(run.get("read").asString()).isEqualTo(LessonRedis.KEYS.get(read));
                assertThat(run.get("before").propertyNames()).containsExactlyElementsOf(LessonRedis.KEYS);
                assertThat(run.get("after").propertyNames())
                        .containsExactly(read == 0 ? "ant" : "bat", "cow", "emu", "fox", "owl");
            }
        }
    }

    @Test
    void everyKeyBelongsToNodeDAndEveryFieldIsDocumented() throws IOException {
        JsonNode missRun = json(send("POST", MISS_SCENE));
        JsonNode fullCacheRun = json(send("POST", FULL_CACHE_SCENE));
        assertThat(Stream.concat(
                        LessonRedis.KEYS.stream(),
                        Stream.of(
                                missRun.get("key").asString(),
                                fullCacheRun.get("added").asString())))
                .map(key ->
                        json(send("GET", "/page/walk?key=" + key)).get("owner").asString())
                .containsOnly("D");
        String document = Files.readString(Path.of("README.md"));
        assertThat(Stream.of(missRun, fullCacheRun).flatMap(run -> run.propertyNames().stream()))
                .allMatch(name -> document.contains("`" + name + "`"));
    }

    @Test
    void onlyAValidPostStartsTheServer() {
        assertThat(status("GET", "/")).isEqualTo(200);
        assertThat(status("GET", MISS_SCENE)).isEqualTo(405);
        assertThat(status("POST", "/page/load")).isEqualTo(405);
        assertThat(status("POST", MISS_SCENE, "Authorization", "Bearer wrong")).isEqualTo(401);
        for (String origin :
                List.of("null", "http://example.org", "http://127.0.0.1:1", admin.url() + ".example.org")) {
            assertThat(status("POST", MISS_SCENE, "Origin", origin)).as(origin).isEqualTo(403);
        }
        assertThat(status("POST", MISS_SCENE, "Sec-Fetch-Site", "same-site")).isEqualTo(403);
        assertThat(List.of(
                        "/page/run", "/page/run?scene=FLUSHALL", FULL_CACHE_SCENE + "&read=6", MISS_SCENE + "&key=k"))
                .allMatch(target -> status("POST", target) == 400);
        assertThat(startedProcesses()).isEmpty();
        assertThat(status("POST", MISS_SCENE, "Origin", admin.url())).isEqualTo(200);
        assertThat(status("POST", MISS_SCENE, "Origin", "https://proxy.example.org", "Sec-Fetch-Site", "same-origin"))
                .isEqualTo(200);
        assertThat(startedProcesses()).isNotEmpty();
    }

    @Test
    @Tag("every-redis")
    void othersOnThisMachineCannotRunCodeThroughItsServer() throws IOException {
        try (TestClient directClient =
                new TestClient(json(send("POST", FULL_CACHE_SCENE)).get("port").asInt())) {
            assertThat(directClient.call("CONFIG SET dir /")).startsWith("-");
            assertThat(directClient.call("DEBUG SLEEP 0")).startsWith("-");
            var unused = directClient.call("ACL SETUSER default +@all");
            assertThat(directClient.call("CONFIG SET dir /")).startsWith("-");
            assertThat(directClient.call("DBSIZE")).startsWith(":");
        }
    }

    @Test
    void runEndpointIsAbsentWithoutEmbeddedNodes() throws Exception {
        assertThat(router.send("POST", MISS_SCENE).statusCode()).isEqualTo(405);
        assertThat(router.get(MISS_SCENE).statusCode()).isEqualTo(404);
    }

    @Test
    void aStuckServerDelaysNoOtherPathAndALostOneIsReplaced() throws Exception {
        assertThat(status("POST", MISS_SCENE)).isEqualTo(200);
        ProcessHandle redis = redisProcess();
        assertThat(new ProcessBuilder("sh", "-c", "kill -STOP " + redis.pid())
                        .start()
                        .waitFor())
                .isZero();
        // Eight runs may be pending, so the ninth gets a 429. The run that loses its server gets a 503.
        var runs = Stream.generate(() -> send("POST", MISS_SCENE)).limit(9).toList();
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
