package dev.clockwise.router.internal.cluster;

import static dev.clockwise.router.internal.cluster.Slots.ask;
import static dev.clockwise.router.internal.cluster.Slots.number;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.router.testing.TransactionPipeline;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The cluster replaces a primary. The key {@code b} and the tag <code>{b}</code> are in a slot of that primary. */
@Tag("long")
class ClusterFailoverTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private LocalCluster cluster;
    private LocalRedis primary;
    private LocalRedis replica;

    @BeforeEach
    void start() throws Exception {
        cluster = fleet.startCluster(3, 1, "--cluster-node-timeout", "1500");
        primary = cluster.primaries().get(0);
        replica = cluster.replicas().get(0);
    }

    private static String read(TestClient from) throws IOException {
        return new String(from.read(), StandardCharsets.UTF_8);
    }

    private void signal(String name) throws Exception {
        assertThat(new ProcessBuilder(
                                "sh",
                                "-c",
                                "kill -" + name + " " + primary.process().pid())
                        .start()
                        .waitFor())
                .isZero();
    }

    /** Waits for the replica to catch up. Replication is asynchronous, so a failover could otherwise lose writes. */
    private void awaitReplica() throws IOException {
        long primaryOffset = number(primary, "INFO replication", "master_repl_offset:");
        until(() -> number(replica, "INFO replication", "master_repl_offset:") >= primaryOffset);
    }

    /** Increments a counter until {@code done} is set, and asserts that no increment is lost or duplicated. */
    private static void incrementUntilDone(TestRouter router, AtomicLong incrementCount, AtomicBoolean done) {
        try (TestClient writer = router.openClient()) {
            TransactionPipeline transactions = new TransactionPipeline("{b}");
            while (!done.get()) {
                transactions.run(writer);
                writer.send("INCR b\r\n".repeat(10).getBytes(StandardCharsets.UTF_8));
                for (int i = 0; i < 10; i++) {
                    assertThat(read(writer)).isEqualTo(":" + incrementCount.incrementAndGet() + "\r\n");
                }
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    @Test
    void aPlannedFailoverFailsNoCommand() throws Exception {
        TestRouter router = fleet.newClusterRouter(cluster.name()).start();
        TestClient blockedClient = router.openClient();
        TestClient subscriber = router.openClient();
        TestClient client = router.openClient();
        AtomicLong incrementCount = new AtomicLong();
        AtomicBoolean done = new AtomicBoolean();
        CompletableFuture<Void> incrementTask = CompletableFuture.runAsync(
                () -> incrementUntilDone(router, incrementCount, done), task -> new Thread(task).start());
        subscriber.call("SUBSCRIBE b");
        blockedClient.send("BLPOP", "{b}jobs", "0");
        until(() -> number(primary, "INFO clients", "blocked_clients:") == 1 && incrementCount.get() > 0);

        assertThat(ask(replica, "CLUSTER FAILOVER")).isEqualTo("+OK\r\n");
        until(() -> router.owner("b").endsWith(":" + replica.port()));
        long countAtFailover = incrementCount.get();
        until(() -> incrementCount.get() > countAtFailover + 100 || incrementTask.isDone());
        done.set(true);
        incrementTask.join();

        assertThat(ask(replica, "GET b")).endsWith("\n" + incrementCount + "\r\n");
        client.call("RPUSH {b}jobs job");
        assertThat(read(blockedClient)).endsWith("job\r\n");
        client.call("PUBLISH b news");
        assertThat(read(subscriber)).endsWith("news\r\n");
    }

    @Test
    void commandsWaitOrFailWithTheNodeNameAfterACrash() throws Exception {
        TestRouter failFastRouter = fleet.newClusterRouter(cluster.name()).start();
        TestRouter waitingRouter =
                fleet.newClusterRouter(cluster.name() + "?wait=60s").start();
        TestClient failFastClient = failFastRouter.openClient();
        TestClient waitingClient = waitingRouter.openClient();
        TestClient transaction = waitingRouter.openClient();
        TestClient blockedClient = waitingRouter.openClient();
        assertThat(waitingClient.call("INCR b")).isEqualTo(":1\r\n");
        awaitReplica();
        primary.close();
        until(() -> failFastClient.call("GET b").startsWith("-NODEDOWN"));
        // A write has an unknown outcome if its event loop has not yet seen the primary's connection close.
        waitingRouter.awaitDisconnected(primary.port());

        waitingClient.send("GET b\r\n".getBytes(StandardCharsets.UTF_8));
        until(() -> waitingRouter.fleet().statuses().stream()
                .anyMatch(
                        status -> status.node().id().endsWith(":" + primary.port()) && status.state() != NodeState.UP));
        waitingClient.send("INCR b\r\nMGET b a\r\nINCR b\r\n".getBytes(StandardCharsets.UTF_8));
        TransactionPipeline pipeline = new TransactionPipeline("{b}");
        pipeline.send(transaction);
        transaction.send("MULTI\r\nRPUSH {b}jobs job\r\nEXEC\r\n".getBytes(StandardCharsets.UTF_8));
        blockedClient.send("BLPOP", "{b}jobs", "0");

        assertThat(read(waitingClient) + read(waitingClient) + read(waitingClient) + read(waitingClient))
                .isEqualTo("$1\r\n1\r\n:2\r\n*2\r\n$1\r\n2\r\n$-1\r\n:3\r\n");
        assertThat(pipeline.readErrors(transaction)).isEmpty();
        assertThat(read(transaction) + read(transaction) + read(transaction)).endsWith("*1\r\n:1\r\n");
        assertThat(read(blockedClient)).endsWith("job\r\n");
        until(() -> failFastClient.call("GET b").equals("$1\r\n3\r\n"));
    }

    @Test
    void aSubscriptionWaitsForAFailoverAsLongAsOtherCommands() throws Exception {
        TestRouter router = fleet.newClusterRouter(cluster.name() + "?wait=60s").start();
        TestClient subscriber = router.openClient();
        TestClient worker = fleet.newClusterRouter(cluster.name()).start().openClient();
        assertThat(ask(replica, "CONFIG SET cluster-replica-no-failover yes")).isEqualTo("+OK\r\n");
        primary.close();
        router.awaitOutage(primary.port());

        subscriber.send("SUBSCRIBE", "b");
        worker.send("BLPOP", "{b}jobs", "0");
        assertThat(worker.isClosed()).as("the default wait has ended").isTrue();
        assertThat(ask(replica, "CLUSTER FAILOVER TAKEOVER")).isEqualTo("+OK\r\n");

        assertThat(read(subscriber)).endsWith(":1\r\n");
        ask(replica, "PUBLISH b news");
        assertThat(read(subscriber)).endsWith("news\r\n");
    }

    @Test
    void writesWaitWhileTheClusterOnlyAcceptsReads() throws Exception {
        LocalRedis survivingPrimary = cluster.primaries().get(2);
        assertThat(ask(survivingPrimary, "CONFIG SET cluster-allow-reads-when-down yes"))
                .isEqualTo("+OK\r\n");
        try (TestRouter router =
                        fleet.newClusterRouter(cluster.name() + "?wait=25s").start();
                FailoverTraffic traffic = new FailoverTraffic(router)) {
            // The key a is on the surviving primary. In an expected reply, % stands for the round number.
            traffic.repeat("APPEND a x;STRLEN a", ":% :%");
            traffic.repeat("EVAL \"return redis.call('incr',KEYS[1])\" 1 {a}script", ":%");
            traffic.repeat("KEYS b", "*0");
            traffic.awaitProgress();
            primary.close();
            until(() -> router.owner("b").endsWith(":" + replica.port()));
            traffic.awaitProgress();
        }
        assertThat(ask(survivingPrimary, "INFO errorstats")).contains("CLUSTERDOWN");
    }

    @Test
    void persistentRejectionReachesTheClientWithoutDuplicateMessages() throws Exception {
        // The primary has only one replica, so it now rejects every write.
        assertThat(ask(primary, "CONFIG SET min-replicas-to-write 2")).isEqualTo("+OK\r\n");
        TestRouter router = fleet.newClusterRouter(cluster.name() + "?wait=1s").start();
        TestClient client = router.openClient();
        client.send("INCR b\r\nGET b\r\n".getBytes(StandardCharsets.UTF_8));
        assertThat(read(client)).startsWith("-NOREPLICAS");
        assertThat(read(client)).isEqualTo("$-1\r\n");
        until(() -> {
            client.send("WATCH b\r\nMULTI\r\nINCR b\r\nEXEC\r\n".getBytes(StandardCharsets.UTF_8));
            return (read(client) + read(client) + read(client) + read(client)).contains("NOREPLICAS");
        });

        for (String call : new String[] {"call", "pcall"}) {
            client.send("EVAL", "redis.call('PUBLISH','b',1) return redis." + call + "('incr','b')", "1", "b");
            assertThat(read(client)).startsWith("-NOREPLICAS");
        }
        // Each of the two scripts published once, so neither was retried.
        assertThat(number(primary, "INFO commandstats", "cmdstat_publish:calls="))
                .isEqualTo(2);
    }

    @Test
    void aShardSubscriberIsClosedWhenItsSlotMovesDespiteWait() throws Exception {
        TestRouter router = fleet.newClusterRouter(cluster.name() + "?wait=25s").start();
        TestClient subscriber = router.openClient();
        assertThat(subscriber.call("SSUBSCRIBE b")).endsWith(":1\r\n");
        new Slots("b", primary, cluster.primaries().get(1)).move();
        assertThat(subscriber.isClosed()).isTrue();
    }

    @Test
    void aTakeoverIsFollowedWithoutTheOldPrimarysConfirmation() throws Exception {
        // A long node timeout keeps the cluster from marking the stopped primary as failed.
        for (int i = 0; i < 3; i++) {
            ask(cluster.primaries().get(i), "CONFIG SET cluster-node-timeout 600000");
            ask(cluster.replicas().get(i), "CONFIG SET cluster-node-timeout 600000");
        }
        TestRouter router = fleet.newClusterRouter(cluster.name()).start();
        TestClient client = router.openClient();
        signal("STOP");
        assertThat(ask(replica, "CLUSTER FAILOVER TAKEOVER")).isEqualTo("+OK\r\n");
        until(() -> router.owner("b").endsWith(":" + replica.port()));
        assertThat(client.call("INCR b")).isEqualTo(":1\r\n");
    }

    @Test
    void lateRepliesOfAReplacedPrimaryAreDiscarded() throws Exception {
        TestRouter router = fleet.newClusterRouter(cluster.name()).start();
        TestClient client = router.openClient();
        TestClient blockedClient = router.openClient();
        assertThat(client.call("INCR b")).isEqualTo(":1\r\n");
        blockedClient.send("BLPOP", "{b}jobs", "0");
        until(() -> number(primary, "INFO clients", "blocked_clients:") == 1);
        awaitReplica();

        signal("STOP");
        client.send("INCR", "b");
        until(() -> router.owner("b").endsWith(":" + replica.port()));
        signal("CONT");

        assertThat(read(client)).startsWith("-OUTCOMEUNKNOWN").contains("the cluster is failing over");
        assertThat(blockedClient.isClosed()).isTrue();
        until(() ->
                ask(primary, "ROLE").contains("slave") && client.call("GET b").startsWith("$"));
        assertThat(client.call("INCR b")).isEqualTo(":2\r\n");
    }

    @Test
    void blockedClientIsClosedInsteadOfGettingClusterDown() throws Exception {
        TestRouter router = fleet.newClusterRouter(cluster.name()).start();
        TestClient worker = router.openClient();
        worker.send("BLPOP", "{b}jobs", "0");
        until(() -> number(primary, "INFO clients", "blocked_clients:") == 1);

        assertThat(ask(primary, "CLUSTER DELSLOTS 0")).contains("OK"); // all slots must be covered
        until(() -> ask(primary, "CLUSTER INFO").contains("cluster_state:fail"));

        assertThat(worker.isClosed()).isTrue();
        assertThat(router.openClient().call("GET b")).startsWith("-CLUSTERDOWN");
    }
}
