package dev.clockwise.server.memory;

import static dev.clockwise.server.memory.LargeValues.pipeline;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.LocalRouter;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.SpoolFiles;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.net.SocketTimeoutException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a router with {@code -Xmx256m} whose spool is full, unusable or off, and the spool of a {@link LocalRouter}. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class SpoolLimitsTest {
    private static final LargeValues SMALL = new LargeValues(1_000_000);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private TestClient direct;

    @BeforeEach
    void startServer() throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(1))));
        direct = fleet.add(fleet.server("a").connect());
        SMALL.store(direct, 1, "SET", "small");
    }

    private SmallRouter start(String spool, String limits, List<String> launcher) throws IOException {
        return fleet.add(new SmallRouter(
                fleet.folder(),
                fleet.topologyFile().toString(),
                "threads: 2\nspool: " + spool,
                "timeouts: { connect: 60s, reply: 60s }, limits: " + limits,
                launcher));
    }

    /** The file system exists only in the router's own mount namespace. */
    @ParameterizedTest
    @ValueSource(strings = {"size=20m", "ro"})
    void fullOrReadOnlyDiskHarmsOnlyClientsThatDoNotRead(String mountOptions) throws Exception {
        Path disk = Files.createDirectory(fleet.folder().resolve("disk"));
        String script = "mount -t tmpfs -o " + mountOptions + " none \"$0\" && exec \"$@\"";
        SmallRouter router = start(
                "{ directory: disk, size: 1GB }",
                "{}",
                List.of("unshare", "--map-root-user", "--mount", "sh", "-c", script, disk.toString()));
        assertOnlyStalledClientsAreHarmed(router);
        assertThat(router.spool().failedWrites()).isPositive();
    }

    @ParameterizedTest
    @ValueSource(strings = {"off", "{ size: 64MB }"})
    @Tag("exhaustive")
    void disabledOrFullSpoolHarmsOnlyClientsThatDoNotRead(String spool) throws Exception {
        assertOnlyStalledClientsAreHarmed(start(spool, "{}", List.of()));
    }

    /** The client that keeps up has larger replies than most of the others. */
    private void assertOnlyStalledClientsAreHarmed(SmallRouter router) throws Exception {
        LargeValues large = new LargeValues(20_000_000);
        large.store(direct, 1, "SET", "large");
        new LargeValues(10_000_000).store(direct, 1, "SET", "medium");
        TestClient reader = fleet.add(router.openClient());
        List<TestClient> stalled = new ArrayList<>();
        for (int i = 0; i < 30; i++) {
            stalled.add(fleet.add(router.openClient()));
            stalled.get(i).send(i % 10 == 0 ? pipeline(150, "GETEX small;") : pipeline(1, "GETEX medium;"));
            reader.send("GETEX", "large");
            large.assertNextReply(reader, 0);
        }
        assertThat(router.spool().lostReplies()).isPositive();
        for (TestClient client : stalled) {
            client.close();
        }
        router.assertReleasesSpoolAndStayedWithinMemory();
    }

    @Test
    void outputLimitEndsAStalledClientButNotOneThatKeepsReading() throws Exception {
        SmallRouter router = start("{}", "{ output: 40MB, unread: 5s }", List.of());
        TestClient stalled = fleet.add(router.openClient());
        TestClient steady = fleet.add(router.openClient());
        stalled.send(pipeline(150, "GETEX small;"));
        steady.send(pipeline(150, "GETEX small;"));
        for (int i = 0; i < 150; i++) {
            SMALL.assertNextReply(steady, 0);
            Thread.sleep(60); // its unread replies exceed the limit for over 6 s
        }
        await().until(() -> router.spool().lostReplies() > 100);
        assertDisconnectedBeforeTheLastReply(stalled);
        router.assertReleasesSpoolAndStayedWithinMemory();
    }

    @Test
    void spooledRepliesCountTowardThePubSubLimit() throws Exception {
        SmallRouter router = start("{}", "{}", List.of());
        TestClient subscriber = fleet.add(router.openClient());
        subscriber.call("HELLO 3");
        subscriber.call("SUBSCRIBE news");
        subscriber.send(pipeline(100, "GETEX small;"));
        await().until(() -> router.spool().usedKibibytes() > 50_000);
        for (int i = 0; i < 35; i++) {
            subscriber.read(); // these replies were in memory
        }
        assertThat(direct.call("PUBLISH news hello")).isEqualTo(":1\r\n");
        await().until(() -> direct.call("PUBSUB NUMSUB news").endsWith(":0\r\n"));
        assertThat(router.spool().lostReplies()).isBetween(33, 65);
        router.assertReleasesSpoolAndStayedWithinMemory();
    }

    @Test
    void localRouterSpoolsToTheTemporaryDirectory() throws Exception {
        Process process = startApplication("default");
        TestClient client = sendLargePipeline(process);
        await().until(() ->
                SpoolFiles.openBy(process.toHandle(), fleet.folder()).size() == 1);
        for (int i = 0; i < 150; i++) {
            SMALL.assertNextReply(client, 0);
        }
        await().until(() ->
                SpoolFiles.openBy(process.toHandle(), fleet.folder()).isEmpty());
    }

    @Test
    void localRouterWithoutASpoolDisconnectsAStalledClient() throws Exception {
        TestClient client = sendLargePipeline(startApplication("no-spool"));
        await().until(() -> OnTwoServers.count(direct, "cmdstat_getex") == 150
                && !direct.call("CLIENT LIST").matches("(?s).* omem=[1-9].*"));
        assertDisconnectedBeforeTheLastReply(client);
    }

    private static void assertDisconnectedBeforeTheLastReply(TestClient client) {
        assertThatThrownBy(() -> {
                    for (int i = 0; i < 150; i++) {
                        client.read();
                    }
                })
                .isInstanceOf(IOException.class)
                .isNotInstanceOf(SocketTimeoutException.class);
    }

    private Process startApplication(String mode) throws IOException {
        List<String> command = new ArrayList<>(SmallRouter.javaCommand(
                Application.class, fleet.folder(), fleet.topologyFile().toString()));
        command.add(mode);
        Process process = new ProcessBuilder(command)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        fleet.add((AutoCloseable) () -> process.destroyForcibly().waitFor());
        return process;
    }

    private TestClient sendLargePipeline(Process application) throws IOException {
        URI uri = URI.create(application.inputReader(UTF_8).readLine());
        TestClient client = fleet.add(new TestClient(uri.getPort()));
        client.call("AUTH " + uri.getUserInfo().replace(':', ' '));
        client.send(pipeline(150, "GETEX small;"));
        return client;
    }

    /** Embeds a router and prints its URI. */
    static final class Application {
        private Application() {}

        public static void main(String[] arguments) throws IOException {
            try (LocalRouter router = arguments[1].equals("no-spool")
                    ? LocalRouter.start(arguments[0], LocalRouter.Option.NO_SPOOL)
                    : LocalRouter.start(arguments[0])) {
                System.out.println(router.uri());
                System.in.readAllBytes();
            }
        }
    }
}
