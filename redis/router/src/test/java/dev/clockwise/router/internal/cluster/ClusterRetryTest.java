package dev.clockwise.router.internal.cluster;

import static dev.clockwise.router.internal.cluster.FailoverTraffic.pipeline;
import static dev.clockwise.router.internal.cluster.Slots.ask;
import static dev.clockwise.router.internal.cluster.Slots.number;
import static dev.clockwise.testkit.Waits.until;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * A primary stays in a state that a failover only passes through: it loads its data, or has no replica for its writes.
 * The key {@code b} and the tag <code>{b}</code> are in a slot of that primary.
 */
@Tag("long")
class ClusterRetryTest {
    private static final String OPTIONS =
            "--enable-debug-command yes --rdbcompression no --loading-process-events-interval-bytes 1024";

    /** The router takes this for a write, but a server that rejects writes runs it. */
    private static final String EMPTY_SCRIPT = "EVAL \"return 0\" 1 b\r\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private LocalCluster cluster;
    private LocalRedis primary;
    private TestClient admin;

    @BeforeEach
    void start() throws Exception {
        cluster = fleet.startCluster(3, 0, OPTIONS.split(" ", -1));
        primary = cluster.primaries().get(0);
        admin = fleet.add(new TestClient(primary.port()));
    }

    /** The messages of the pattern {@code [ab]} come from another node. */
    @ParameterizedTest
    @ValueSource(strings = {"SUBSCRIBE b", "SSUBSCRIBE b", "PSUBSCRIBE b", "PSUBSCRIBE [ab]"})
    void aSubscriptionWaitsForALoadingNode(String command) throws Exception {
        TestClient subscriber = startRouter("?wait=60s").openClient();
        startLoading();
        subscriber.send(command.split(" ", -1));
        until(() -> rejectedCalls(primary, "cluster|myid") > 0);

        finishLoading();

        assertThat(read(subscriber)).endsWith(":1\r\n");
        pipeline(admin, "PUBLISH b first;SPUBLISH b first;PUBLISH b second;SPUBLISH b second");
        assertThat(read(subscriber)).endsWith("first\r\n");
        assertThat(read(subscriber)).endsWith("second\r\n");
    }

    @Test
    void aPatternDoesNotWaitForADeadNodeThatItCanDoWithout() throws Exception {
        TestRouter router = startRouter("?wait=600s");
        assertThat(router.owner("[ab]")).doesNotEndWith(":" + primary.port());
        primary.close();
        router.awaitOutage(primary.port());
        TestClient subscriber = router.openClient();

        assertThat(subscriber.call("PSUBSCRIBE [ab]")).endsWith(":1\r\n");

        ask(cluster.primaries().get(2), "PUBLISH a news");
        assertThat(read(subscriber)).endsWith("news\r\n");
    }

    @Test
    void subscriberAndWorkerAreClosedIfLoadingOutlastsTheWait() throws Exception {
        TestRouter router = startRouter("?wait=1s");
        TestClient subscriber = router.openClient();
        TestClient worker = router.openClient();
        startLoading();

        subscriber.send("SUBSCRIBE", "b");
        worker.send("BLPOP", "{b}jobs", "0");

        assertThat(worker.isClosed()).isTrue();
        assertThat(subscriber.isClosed()).isTrue();
    }

    @Test
    void aRetryDoesNotOvertakeARejectedWrite() throws Exception {
        TestClient client = startRouter("?wait=60s").openClient();
        pipeline(admin, "CONFIG SET min-replicas-to-write 1");
        // Until the flag is set, the script writes, and is rejected.
        String script = "if redis.call('exists',KEYS[2])==0 then redis.call('del',KEYS[2]) end return 0";
        client.send(("INCR b\r\nEVAL \"" + script + "\" 2 b {b}flag\r\nINCR b\r\nGET b\r\n").getBytes(UTF_8));
        until(() -> rejectedCalls(primary, "incr") >= 4);

        pipeline(admin, "CONFIG SET min-replicas-to-write 0;SET {b}flag 1;CONFIG SET min-replicas-to-write 1");
        long rejected = rejectedCalls(primary, "incr");
        until(() -> rejectedCalls(primary, "incr") >= rejected + 2);
        pipeline(admin, "CONFIG SET min-replicas-to-write 0");

        assertThat(read(client) + read(client) + read(client) + read(client))
                .isEqualTo(":1\r\n:0\r\n:2\r\n$1\r\n2\r\n");
    }

    @Test
    void aRedirectedPipelineDoesNotOvertakeARejectedWrite() throws Exception {
        TestClient client = startRouter("?wait=60s").openClient();
        LocalRedis newOwner = cluster.primaries().get(1);
        assertThat(ask(newOwner, "CONFIG SET min-replicas-to-write 1")).isEqualTo("+OK\r\n");
        sendDuringPause(client, "INCR b\r\n" + EMPTY_SCRIPT);
        new Slots("b", primary, newOwner).move();

        pipeline(admin, "CLIENT UNPAUSE");
        until(() -> rejectedCalls(newOwner, "incr") > 0);
        assertThat(ask(newOwner, "CONFIG SET min-replicas-to-write 0")).isEqualTo("+OK\r\n");

        assertThat(read(client) + read(client)).isEqualTo(":1\r\n:0\r\n");
    }

    @Test
    void aRedirectedPipelineKeepsItsOrderWithinASlot() throws Exception {
        TestClient client = startRouter("").openClient();
        sendDuringPause(client, "INCR b\r\nINCR b\r\nEVAL \"return redis.call('get','b')\" 1 {b}other\r\n");
        new Slots("b", primary, cluster.primaries().get(1)).move();

        pipeline(admin, "CLIENT UNPAUSE");

        assertThat(read(client) + read(client) + read(client)).isEqualTo(":1\r\n:2\r\n$1\r\n2\r\n");
    }

    @Test
    void aRedirectedPipelineFollowsAMigratingSlotTogether() throws Exception {
        int writes = 100;
        TestClient client = startRouter("").openClient();
        LocalRedis newOwner = cluster.primaries().get(1);
        sendDuringPause(client, "INCR b\r\n".repeat(writes));
        new Slots("b", primary, newOwner).move();
        LocalRedis importer = cluster.primaries().get(2);
        until(() -> ask(importer, "GET b").endsWith(":" + newOwner.port() + "\r\n"));
        new Slots("b", newOwner, importer).open();

        pipeline(admin, "CLIENT UNPAUSE");

        for (int i = 1; i <= writes; i++) {
            assertThat(read(client)).isEqualTo(":" + i + "\r\n");
        }
        assertThat(rejectedCalls(newOwner, "incr")).isLessThan(3L * writes);
    }

    @Test
    void aReadDoesNotWaitForAWriteThatWasOvertaken() throws Exception {
        TestClient client = startRouter("?wait=60s").openClient();
        pipeline(admin, "CONFIG SET min-replicas-to-write 1");

        client.send(("INCR b\r\n" + EMPTY_SCRIPT + "GET b\r\n" + EMPTY_SCRIPT).getBytes(UTF_8));

        assertThat(read(client)).startsWith("-NOREPLICAS");
        assertThat(read(client) + read(client) + read(client)).isEqualTo(":0\r\n$-1\r\n:0\r\n");
    }

    @Test
    void everyWriteOfAPipelineFailsIfTheRejectionOutlastsTheWait() throws Exception {
        TestClient client = startRouter("?wait=1s").openClient();
        pipeline(admin, "CONFIG SET min-replicas-to-write 1");

        client.send("INCR b\r\nGET b\r\n".repeat(10).getBytes(UTF_8));

        for (int i = 0; i < 10; i++) {
            assertThat(read(client)).startsWith("-NOREPLICAS");
            assertThat(read(client)).isEqualTo("$-1\r\n");
        }
    }

    private TestRouter startRouter(String options) throws Exception {
        return fleet.newClusterRouter(cluster.name() + options).start();
    }

    /** Pauses writes on the primary, as a planned failover does, and waits until the commands have reached it. */
    private void sendDuringPause(TestClient client, String commands) throws IOException {
        pipeline(admin, "CLIENT PAUSE 60000 WRITE");
        client.send(commands.getBytes(UTF_8));
        until(() -> number(primary, "INFO clients", "blocked_clients:") == 1);
    }

    /** Makes the primary load its data, so slowly that only {@link #finishLoading} ends it. */
    private void startLoading() throws IOException {
        pipeline(admin, "DEBUG POPULATE 10000 {b} 1024;CONFIG SET key-load-delay 10000");
        admin.send("DEBUG", "RELOAD");
        until(() -> ask(primary, "PING").startsWith("-LOADING"));
    }

    private void finishLoading() throws IOException {
        assertThat(ask(primary, "CONFIG SET key-load-delay 0")).isEqualTo("+OK\r\n");
        assertThat(read(admin)).isEqualTo("+OK\r\n");
    }

    private static long rejectedCalls(LocalRedis server, String command) throws IOException {
        return ask(server, "INFO commandstats")
                .lines()
                .filter(line -> line.startsWith("cmdstat_" + command + ":"))
                .mapToLong(line -> Long.parseLong(line.replaceAll(".*rejected_calls=(\\d+).*", "$1")))
                .sum();
    }

    private static String read(TestClient client) throws IOException {
        return new String(client.read(), UTF_8);
    }
}
