package dev.clockwise.server.admin;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.page.PageFiles;
import dev.clockwise.testkit.Waits;
import io.netty.channel.SingleThreadEventLoop;
import java.io.IOException;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CountDownLatch;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests the endpoints of the web page, and that requests to them cannot disturb the router. */
@Tag("long")
class AdminPageTest {

    private static final List<String> DATA_ENDPOINTS = List.of(
            "/page/keys",
            "/page/frame",
            "/page/count",
            "/page/hotkey",
            "/page/java",
            "/page/modulo",
            "/page/owners",
            "/page/replicas",
            "/page/walk?key=k",
            "/page/load",
            "/page/fleet",
            "/page/explain?key=k",
            "/page/whatif?change=add&node=b");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();
    private ServedRouter router;
    private AdminContext adminContext;

    @BeforeEach
    void start() throws IOException {
        router = ServedRouter.start(fleet.newRouter(List.of(Node.of("a").withAddress("redis://:s3cret@127.0.0.1:1"))));
        adminContext = AdminContext.of(List.of(router.listener()), "1");
    }

    private CompletableFuture<Integer> status(AdminServer admin, String target) {
        HttpRequest request = HttpRequest.newBuilder(URI.create(admin.url() + target))
                .timeout(Waits.TIMEOUT)
                .build();
        return client.sendAsync(request, HttpResponse.BodyHandlers.discarding()).thenApply(HttpResponse::statusCode);
    }

    @Test
    void dataEndpointsNeedTokenButStaticFilesDoNot() throws IOException {
        try (AdminServer admin = AdminServer.start(
                new AdminOptions(AdminOptions.loopback(0).address(), "0123456789abcdef", null), adminContext, false)) {
            assertThat(List.of("/", "/lesson", "/fleet"))
                    .allMatch(path -> status(admin, path).join() == 200);
            assertThat(PageFiles.names())
                    .allMatch(name -> status(admin, "/page/" + name).join() == 200);
            assertThat(DATA_ENDPOINTS).allMatch(path -> status(admin, path).join() == 401);
            assertThat(status(admin, "/page/ring.js/../../topology").join()).isEqualTo(401);
        }
    }

    @Test
    void pageIsReadOnlyWithStrictContentSecurityPolicy() throws Exception {
        for (String path :
                Stream.concat(DATA_ENDPOINTS.stream(), Stream.of("/")).toList()) {
            assertThat(router.send("POST", path).statusCode()).isEqualTo(405);
            assertThat(router.get(path).body()).doesNotContain("s3cret");
        }
        assertThat(router.get("/")
                        .headers()
                        .firstValue("Content-Security-Policy")
                        .orElseThrow())
                .startsWith("default-src 'none'")
                .doesNotContain("unsafe", "*", "http", "data:");
        assertThat(router.get("/page/MovementDiagram.class").statusCode()).isEqualTo(404);
    }

    @Test
    void healthIsAnsweredWhileThePageIsStuckAndFlooded() throws IOException {
        try (AdminServer admin = AdminServer.start(AdminOptions.loopback(0), adminContext, false)) {
            List<CompletableFuture<Integer>> responseStatuses;
            // Holding this lock blocks /page/load. Sixteen page requests may be pending, so 4 of the 20 get a 429.
            synchronized (adminContext.clusters().get(0)) {
                responseStatuses = Stream.generate(() -> status(admin, "/page/load"))
                        .limit(20)
                        .toList();
                await().until(() -> responseStatuses.stream()
                                .filter(CompletableFuture::isDone)
                                .count()
                        == 4);
                assertThat(status(admin, "/health").join()).isEqualTo(200);
            }
            assertThat(responseStatuses.stream().map(CompletableFuture::join))
                    .containsOnly(200, 429)
                    .filteredOn(status -> status == 200)
                    .hasSize(16);
        }
    }

    @Test
    void thePageGivesTheEventLoopsNoWork() throws Exception {
        CompletableFuture<Boolean> releaseLoops = new CompletableFuture<>();
        List<SingleThreadEventLoop> loops = router.listener().fleet().loops().stream()
                .map(each -> (SingleThreadEventLoop) each.eventLoop())
                .toList();
        CountDownLatch loopsBlocked = new CountDownLatch(loops.size());
        loops.forEach(loop -> loop.execute(() -> {
            loopsBlocked.countDown();
            releaseLoops.join();
        }));
        try {
            loopsBlocked.await();
            int tasksBefore = loops.get(0).pendingTasks();
            for (int i = 0; i < 10; i++) {
                assertThat(DATA_ENDPOINTS)
                        .allMatch(path -> status(router.admin(), path).join() == 200);
            }
            assertThat(loops.get(0).pendingTasks() - tasksBefore)
                    .as("fewer than one task a round; the router has a few of its own")
                    .isLessThan(10);
        } finally {
            releaseLoops.complete(true);
        }
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            frame?points=1001     | points must be a whole number from 1 to 1000 (was "1001")
            frame?pointsAfter=0   | pointsAfter must be
            frame?nodesAfter=A,A  | nodesAfter must be a subset of A,B,C,D,E
            owners?placement=x    | placement must be lesson, rendezvous or jump
            count?nodes=          | nodes must be a subset of
            count?nodes=A=9999    | nodes must be a subset of
            hotkey?subKeys=101    | subKeys must be a whole number from 1 to 100
            walk?key=k&copies=6   | copies must be a whole number from 1 to 5
            walk                  | one of key and keyBase64
            load?cluster=none     | one of redis
            fleet?cluster=none    | one of redis
            whatif?change=drop    | change must be add, remove or weight
            """)
    void invalidQueriesReturnAnError(String target, String expectedError) throws Exception {
        assertThat(router.get("/page/" + target).statusCode()).isEqualTo(400);
        assertThat(router.json("/page/" + target).get("error").asString()).contains(expectedError);
    }

    @ParameterizedTest
    @CsvSource(delimiter = '|', quoteCharacter = '"', textBlock = """
            add&node=%20b%20         | command | --add b --address b=redis://HOST:PORT
            add&node=$(b)&weight=2   | command | --add '$(b)=2'
            add&node=cache%205       | problem | without whitespace
            add&node=a%3Bb           | problem | without whitespace
            weight&node=a&weight=2   | command | --weight a=2
            remove&node=a            | problem | no node would own any keys
            """)
    void whatIfSuggestsOnlyEquivalentCommands(String change, String field, String text) throws Exception {
        assertThat(router.json("/page/whatif?change=" + change).get(field).asString())
                .contains(text);
    }

    @Test
    void everyFieldIsDescribed() throws Exception {
        String document = Files.readString(Path.of("README.md"))
                + Files.readString(Path.of("../../docs/reference/admin-api.md"))
                + Files.readString(Path.of("../../specs/formats/reports.md"));
        for (String path : List.of(
                "/page/keys",
                "/page/frame",
                "/page/count",
                "/page/hotkey",
                "/page/java",
                "/page/modulo",
                "/page/owners",
                "/page/replicas",
                "/page/load",
                "/page/fleet")) {
            assertThat(document).contains(path);
            assertThat(router.json(path).propertyNames()).allMatch(name -> document.contains("`" + name + "`"));
        }
    }

    /** Hashing in JavaScript would require bitwise operators or the browser's crypto API. */
    @Test
    void scriptsDoNotComputeHashes() {
        for (String name :
                Stream.concat(PageFiles.names().stream(), Stream.of("plan.js")).toList()) {
            if (!name.equals("lit-html.js")) {
                assertThat(PageFiles.read(name))
                        .as(name)
                        .doesNotContainPattern("(?i)md5|crypto|imul|BigInt| (<<|>>>?|\\^|&)=? ");
            }
        }
    }
}
