package dev.clockwise.server.memory;

import static dev.clockwise.server.memory.LargeValues.pipeline;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.TestTls;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.FilterInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.net.InetAddress;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests that slow clients of a router with {@code -Xmx256m} lose no reply and delay no other client. In each test, the
 * slow clients read nothing until a bystander's commands have completed on the same node connection.
 */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
@SuppressWarnings("NullAway.Init") // each test starts a router
class SlowClientTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final ExecutorService readers = Executors.newCachedThreadPool();
    private Topology topology;
    private SmallRouter router;
    private TestClient direct;
    private TestClient bystander;

    private void start(int nodes, int threads) throws Exception {
        topology = TestFleet.ring(fleet.startNodes(nodes));
        router = fleet.add(new SmallRouter(fleet.folder(), topology, threads));
        direct = fleet.add(fleet.server("a").connect());
        bystander = newClient();
    }

    @AfterEach
    void noReplyWasLost() throws IOException {
        readers.shutdownNow();
        assertThat(router.spool().lostReplies()).isZero();
        router.assertReleasesSpoolAndStayedWithinMemory();
    }

    private TestClient newClient() throws IOException {
        return fleet.add(router.openClient());
    }

    private String tagOf(String node) {
        return IntStream.range(0, 100)
                .mapToObj(i -> "{t" + i + "}")
                .filter(tag -> Placement.of(topology).owner(tag).id().equals(node))
                .findFirst()
                .orElseThrow();
    }

    /** Waits until node a has run the slow clients' commands, so that the bystander's replies follow theirs. */
    private void assertBystanderIsServedAfter(String command, int count) throws IOException {
        await().until(() -> OnTwoServers.count(direct, "cmdstat_" + command) >= count);
        LargeValues own = new LargeValues(100_000);
        for (int i = 1; i <= 20; i++) {
            assertThat(bystander.call("INCR n" + tagOf("a"))).isEqualTo(":" + i + "\r\n");
            own.store(bystander, 1, "SET", "own" + tagOf("a"));
            bystander.send("GET", "own" + tagOf("a"));
            own.assertNextReply(bystander, 0);
        }
    }

    /** Reads values, each of which is followed by a number of small replies. A rate of 0 means no limit. */
    private static void read(TestClient client, LargeValues values, int count, int smallReplies, int kilobytesPerSecond)
            throws IOException, InterruptedException {
        for (int i = 0; i < count; i++) {
            values.assertNextReply(client, i);
            for (int j = 0; j < smallReplies; j++) {
                assertThat(client.readNumber()).isOne();
            }
            Thread.sleep(kilobytesPerSecond == 0 ? 0 : values.bytes() / kilobytesPerSecond);
        }
    }

    @Test
    @Tag("exhaustive")
    void exportThatEndsWithAWriteIsReadAt20Megabits() throws Exception {
        start(1, 1);
        LargeValues values = new LargeValues(70_000);
        values.store(direct, 1000, "SET", "k#");
        TestClient slow = newClient();
        slow.send(new String(pipeline(1000, "GET k#;"), ISO_8859_1)
                .concat("SET done 1\r\n")
                .getBytes(ISO_8859_1));
        await().until(() -> direct.call("EXISTS done").equals(":1\r\n"));
        assertBystanderIsServedAfter("get", 1000);
        read(slow, values, 1000, 0, 2500);
        assertThat(slow.read()).asString(ISO_8859_1).isEqualTo("+OK\r\n");
    }

    @ParameterizedTest(name = "{0} x GET and {1} of {2} bytes, a stall of {3} ms, and {4} KB/s")
    @CsvSource({"500, EXPIRE k# 1000, 400000, 0, 4000", "500, DEL k#, 160000, 1500, 0"})
    @Tag("exhaustive")
    void readsBetweenWritesAreDelivered(int count, String write, int bytes, int stallMillis, int kilobytesPerSecond)
            throws Exception {
        start(1, 1);
        LargeValues values = new LargeValues(bytes);
        values.store(direct, count, "SET", "k#");
        TestClient slow = newClient();
        slow.send(pipeline(count, "GET k#;" + write + ";"));
        assertBystanderIsServedAfter("get", count);
        Thread.sleep(stallMillis);
        read(slow, values, count, 1, kilobytesPerSecond);
    }

    @Test
    void repliesBehindAHungNodeDelayNoClientOfAnotherNode() throws Exception {
        start(2, 1);
        LargeValues values = new LargeValues(200_000);
        values.store(direct, 500, "SET", tagOf("a") + "#");
        TestClient slow = newClient();
        assertThat(slow.call("SET " + tagOf("b") + " 0")).isEqualTo("+OK\r\n");
        fleet.server("b").signal("STOP");
        slow.send("INCR", tagOf("b"));
        slow.send(pipeline(500, "GET " + tagOf("a") + "#;EXPIRE " + tagOf("a") + "# 1000;"));
        assertBystanderIsServedAfter("get", 500);
        assertThat(router.spool().usedKibibytes()).isPositive();
        fleet.server("b").signal("CONT");
        assertThat(slow.readNumber()).isOne();
        read(slow, values, 500, 1, 0);
    }

    @Test
    void workerThatStopsBrieflyReceivesEveryJob() throws Exception {
        workerReceivesEveryJob(80_000, 1500, 0);
    }

    @ParameterizedTest(name = "1,000 jobs of {0} bytes, a stall of {1} ms, and {2} KB/s")
    @CsvSource({"80000, 0, 1250", "50000, 12000, 0"})
    @Tag("exhaustive")
    void workerReceivesEveryJob(int bytes, int stallMillis, int kilobytesPerSecond) throws Exception {
        start(1, 1);
        LargeValues jobs = new LargeValues(bytes);
        jobs.store(direct, 1000, "RPUSH", "jobs");
        TestClient worker = newClient();
        worker.send(pipeline(1000, "LPOP jobs;"));
        assertBystanderIsServedAfter("lpop", 1000);
        assertThat(router.spool().usedKibibytes()).isPositive();
        Thread.sleep(stallMillis);
        read(worker, jobs, 1000, 0, kilobytesPerSecond);
    }

    @ParameterizedTest
    @ValueSource(strings = {"LPOP k#", "BRPOP k# 0"})
    void sixteenWorkersReceiveTheirLargeJobs(String command) throws Exception {
        eachClientReceivesItsLargeValue(16, "RPUSH", command, 7000, 1, 2);
    }

    @ParameterizedTest(name = "{0} x {2} at {3} KB/s, with {4} nodes and {5} threads")
    @CsvSource({
        "32, SET, GET k#, 4000, 1, 1",
        "32, SET, GET k#, 4000, 4, 8",
        "32, SET, MGET none# k#, 4000, 4, 8",
        "64, RPUSH, BRPOP k# 0, 7000, 1, 8"
    })
    @Tag("exhaustive")
    void eachClientReceivesItsLargeValue(
            int count, String write, String command, int kilobytesPerSecond, int nodes, int threads) throws Exception {
        start(nodes, threads);
        LargeValues values = new LargeValues(8_000_000);
        values.store(bystander, count, write, "k#");
        assertThat(router.spool().writtenKibibytes()).isZero();
        List<Callable<Void>> reads = new ArrayList<>();
        for (int i = 0; i < count; i++) {
            int number = i;
            SlowSocket socket = new SlowSocket(router.port(), kilobytesPerSecond);
            TestClient client = fleet.add(new TestClient(socket));
            client.send(TestClient.request(TestClient.splitArguments(command.replace("#", "" + i))));
            reads.add(() -> {
                values.assertNextReply(client, number);
                return null;
            });
        }
        await().until(() -> router.spool().usedKibibytes() > 0);
        assertBystanderIsServedAfter(
                command.substring(0, command.indexOf(' ')).toLowerCase(Locale.ROOT), nodes == 1 ? count : 1);
        for (Future<Void> read : readers.invokeAll(reads)) {
            read.get();
        }
    }

    @Test
    void clientThatKeepsUpWithLargeRepliesNeverUsesTheSpool() throws Exception {
        start(1, 1);
        LargeValues large = new LargeValues(30_000_000);
        LargeValues small = new LargeValues(200_000);
        large.store(direct, 1, "SET", "large");
        small.store(direct, 100, "SET", "k#");
        for (int i = 0; i < 5; i++) {
            bystander.send("GETEX", "large");
            large.assertNextReply(bystander, 0);
            bystander.send(pipeline(100, "GETEX k#;"));
            read(bystander, small, 100, 0, 0);
        }
        assertThat(router.spool().writtenKibibytes()).isZero();
    }

    @Test
    void tlsClientReceivesItsSpooledReplies() throws Exception {
        topology = TestFleet.ring(fleet.startNodes(1));
        fleet.writeTopology(Revision.of(topology));
        String fields = "timeouts: { connect: 60s, reply: 60s }" + TestTls.TLS_FIELDS;
        router = fleet.add(
                new SmallRouter(fleet.folder(), fleet.topologyFile().toString(), "threads: 1", fields, List.of()));
        direct = fleet.add(fleet.server("a").connect());
        bystander = fleet.add(new TestClient(TestTls.connect(router.port(), "server.crt")));
        LargeValues jobs = new LargeValues(1_000_000);
        jobs.store(direct, 100, "RPUSH", "jobs");
        TestClient worker = fleet.add(new TestClient(TestTls.connect(router.port(), "server.crt")));
        worker.send(pipeline(100, "LPOP jobs;INCR n#;"));
        assertBystanderIsServedAfter("lpop", 100);
        assertThat(router.spool().usedKibibytes()).isPositive();
        read(worker, jobs, 100, 1, 0);
    }

    @Test
    void halfClosedClientReceivesItsSpooledReplies() throws Exception {
        start(1, 1);
        LargeValues jobs = new LargeValues(1_000_000);
        jobs.store(direct, 100, "RPUSH", "jobs");
        Socket socket = new Socket(InetAddress.getLoopbackAddress(), router.port());
        TestClient worker = fleet.add(new TestClient(socket));
        worker.send(pipeline(100, "LPOP jobs;"));
        socket.shutdownOutput();
        assertBystanderIsServedAfter("lpop", 100);
        read(worker, jobs, 100, 0, 0);
        assertThat(worker.isClosed()).isTrue();
    }

    @Test
    void pushMessagesKeepTheirPlaceAmongSpooledReplies() throws Exception {
        start(1, 1);
        LargeValues values = new LargeValues(1_000_000);
        values.store(direct, 20, "RPUSH", "jobs");
        // These clients use up the spare memory, so that the subscriber's replies are spooled.
        List<TestClient> stalled = List.of(newClient(), newClient(), newClient());
        values.store(direct, 1, "SET", "large");
        for (TestClient client : stalled) {
            client.send(pipeline(40, "GETEX large;"));
        }
        assertBystanderIsServedAfter("getex", 120);
        int usedByOthers = router.spool().usedKibibytes();

        TestClient subscriber = newClient();
        subscriber.call("HELLO 3");
        subscriber.call("SUBSCRIBE news");
        subscriber.send(pipeline(20, "LPOP jobs;"));
        await().until(() -> direct.call("LLEN jobs").equals(":0\r\n"));
        bystander.call("HELLO 3");
        assertThat(bystander.call("LLEN jobs")).isEqualTo(":0\r\n"); // follows the jobs on the RESP3 connection
        assertThat(router.spool().usedKibibytes()).isGreaterThan(usedByOthers);
        values.store(direct, 5, "PUBLISH", "news");
        read(subscriber, values, 20, 0, 0);
        read(subscriber, values, 5, 0, 0);
        for (TestClient client : stalled) {
            client.close();
        }
    }

    @Test
    void clientThatDisconnectsReleasesTheSpool() throws Exception {
        start(1, 1);
        new LargeValues(1_000_000).store(direct, 1, "SET", "large");
        TestClient client = newClient();
        client.send(pipeline(100, "GETEX large;"));
        assertBystanderIsServedAfter("getex", 100);
        assertThat(router.spool().usedKibibytes()).isPositive();
        client.close();
    }

    /** Hundreds of full socket buffers would exhaust the kernel's memory for TCP, which stalls the node connections. */
    @Test
    @EnabledOnOs(OS.LINUX)
    void stalledClientKeepsLittleOutputInTheKernel() throws Exception {
        start(1, 1);
        new LargeValues(1_000_000).store(direct, 1, "SET", "large");
        TestClient client = newClient();
        client.send(pipeline(10, "GETEX large;"));
        assertBystanderIsServedAfter("getex", 10);
        Pattern row = Pattern.compile(":%04X \\w+:%04X 01 (\\w+):".formatted(router.port(), client.localPort()));
        Matcher socket = row.matcher(Files.readString(Path.of("/proc/net/tcp")));
        assertThat(socket.find()).isTrue();
        assertThat(Long.parseLong(socket.group(1), 16)).as("send queue").isBetween(1L, 1L << 20);
    }

    /** A connection to the router whose input arrives at a limited rate. */
    private static final class SlowSocket extends Socket {
        private final int kilobytesPerSecond;

        SlowSocket(int port, int kilobytesPerSecond) throws IOException {
            super(InetAddress.getLoopbackAddress(), port);
            this.kilobytesPerSecond = kilobytesPerSecond;
        }

        @Override
        public InputStream getInputStream() throws IOException {
            return new FilterInputStream(super.getInputStream()) {
                @Override
                public int read(byte[] bytes, int offset, int length) throws IOException {
                    int count = super.read(bytes, offset, length);
                    LockSupport.parkNanos(count * 1_000_000L / kilobytesPerSecond);
                    return count;
                }
            };
        }
    }
}
