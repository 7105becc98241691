package dev.clockwise.server.memory;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Topology;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.reply.RespConversions;
import java.io.IOException;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Tests that pipelines which work on one Redis server also work through a router with {@code -Xmx256m}. */
@Tag("long")
@Timeout(value = 10, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class LongPipelineTest {

    /** The documented bound: twice the heap, plus 100 MB. */
    private static final int MAX_RESIDENT_MEBIBYTES = 2 * 256 + 95;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private SmallRouter router;
    private TestClient client;
    private TestClient other;
    private TestClient direct;

    /** Starts a router with one thread, so that all clients share one node connection. */
    @BeforeEach
    void start() throws Exception {
        Topology topology = TestFleet.ring(fleet.startNodes(1));
        router = fleet.add(new SmallRouter(
                fleet.folder(),
                topology,
                1,
                FailurePolicy.FAIL_FAST,
                NodeOptions.of("small").replyTimeout()));
        client = fleet.add(router.openClient());
        other = fleet.add(router.openClient());
        direct = fleet.add(fleet.server("a").connect());
        for (int i = 0; i < 100; i++) {
            assertThat(client.call("LPOP jobs")).isEqualTo("$-1\r\n");
        }
    }

    @AfterEach
    void checkMemory() throws IOException {
        assertThat(router.peakResidentMebibytes()).isLessThan(MAX_RESIDENT_MEBIBYTES);
    }

    private static byte[] pipeline(int count, String command) {
        return new String(TestClient.request(TestClient.splitArguments(command)), ISO_8859_1)
                .repeat(count)
                .getBytes(ISO_8859_1);
    }

    private void pushJobs(int count, int bytes) throws IOException {
        for (int i = 0; i < count; i++) {
            direct.ask("RPUSH", "jobs", i + ":" + "v".repeat(bytes));
        }
    }

    @Test
    void slowScriptsDoNotTakeTheNodeDown() throws IOException {
        byte[] script = TestClient.request(RespConversions.command("EVAL", """
                local function micros() local time = redis.call('TIME') return time[1] * 1e6 + time[2] end
                local start = micros()
                while micros() - start < 10000 do end
                return redis.call('INCR', KEYS[1])
                """, 1, "n"));
        for (int i = 0; i < 1000; i++) {
            client.send(script);
        }
        assertThat(client.readNumber()).isOne();
        assertThat(other.call("INCR other")).isEqualTo(":1\r\n");
        for (int i = 2; i <= 1000; i++) {
            assertThat(client.readNumber()).isEqualTo(i);
        }
    }

    @ParameterizedTest
    @CsvSource({"300, 1000000", "1000, 200000"})
    void slowReaderReceivesEveryPoppedJob(int count, int bytes) throws Exception {
        pushJobs(count, bytes);
        client.send(pipeline(count, "LPOP jobs"));
        other.send("INCR", "other");
        for (int i = 0; i < count; i++) {
            assertThat(new String(client.read(), 0, 40, ISO_8859_1)).contains("\n" + i + ":v");
            Thread.sleep(bytes / 50_000); // 50 MB/s
        }
        assertThat(other.readNumber()).isOne();
    }

    @Test
    void clientThatNeverReadsCausesNoErrorForOthers() throws IOException {
        pushJobs(300, 1_000_000);
        client.send(pipeline(300, "LPOP jobs"));
        await().until(() -> direct.call("LLEN jobs").equals(":0\r\n"));
        byte[] write = pipeline(1, "SET k " + "v".repeat(1_000_000));
        for (int i = 0; i < 150; i++) {
            other.send(write);
        }
        for (int i = 0; i < 150; i++) {
            assertThat(other.read()).asString(ISO_8859_1).isEqualTo("+OK\r\n");
        }
        assertThat(other.call("CLIENT LIST")).containsOnlyOnce(" addr=");
    }

    @Test
    void bulkLoadIsExecutedBeforeItsClientReads() throws IOException {
        byte[] thousandPushes = pipeline(1000, "RPUSH list " + "v".repeat(500));
        for (int i = 0; i < 1000; i++) {
            client.send(thousandPushes);
            client.send("LTRIM", "list", "0", "99999"); // limits the server's memory
        }
        int pushes = 0;
        for (int i = 0; i < 1_001_000; i++) {
            pushes += client.read()[0] == ':' ? 1 : 0;
        }
        assertThat(pushes).isEqualTo(1_000_000);
    }
}
