package dev.clockwise.router.internal.resharding;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TransactionPipeline;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests a router during a move that adds node b to node a. The tests publish the mover's revisions themselves. */
@Tag("long")
class HoldTest extends OnTwoServers {
    private static final String ONE = ":1\r\n";

    private TestClient client;
    private String movingKey;
    private String stayingKey;

    @BeforeEach
    void start() throws Exception {
        router = fleet.startRouter(firstPort);
        client = client();
        movingKey = keyOf("b");
        stayingKey = keyOf("a");
    }

    private void startCopy() throws Exception {
        router.serve(router.revision().thenCopying(router.topology().plus(TestFleet.node("b", secondPort))));
    }

    /** The mover's error message refers the operator to this log line. */
    @Test
    void theLogTellsWhyAJoiningNodeCannotBeReached() throws Exception {
        Warnings.take();
        // Nothing listens on port 1.
        router.serve(router.revision().thenCopying(router.topology().plus(TestFleet.node("b", 1))));
        Warnings.await("joining node \"b\"", "refused");
    }

    private void startHold() throws Exception {
        router.serve(router.revision().thenHolding(Instant.MAX));
        awaitVersionInClientNames();
    }

    private void awaitVersionInClientNames() {
        for (TestClient server : List.of(first, second)) {
            eventually(() -> assertThat(server.call("CLIENT LIST").lines())
                    .filteredOn(line -> line.contains(",version:"))
                    .isNotEmpty()
                    .allMatch(line ->
                            line.contains(",version:" + router.revision().version() + " ")));
        }
    }

    private void cutOver() throws Exception {
        router.serve(router.revision().then(router.revision().next().orElseThrow()));
    }

    /** Sends a PING and the commands in one write. The PONG shows that the router has read them. */
    private static void submit(TestClient connection, String... lines) throws IOException {
        connection.send(("PING\r\n" + String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(reply(connection)).isEqualTo("+PONG\r\n");
    }

    @Test
    void commandsWaitInOrderAndOtherClientsGoOn() throws Exception {
        startCopy();
        assertThat(client.call("INCR " + movingKey)).isEqualTo(ONE);
        startHold();
        submit(client, "INCR " + movingKey, "INCR " + stayingKey, "INCR " + movingKey);
        assertThat(client().call("INCR " + stayingKey)).isEqualTo(ONE);
        // Start the new owner's counter at 10, so that the replies show which node ran the commands.
        second.call("SET " + movingKey + " 10");
        cutOver();

        assertThat(reply(client) + reply(client) + reply(client)).isEqualTo(":11\r\n:2\r\n:12\r\n");
        assertThat(value(first, "GET " + movingKey)).hasToString("1");
        assertThat(router.fleet().waits().longest()).isPositive();
    }

    @Test
    void pipelinedTransactionsWaitInOrderAndRunOnTheNewOwner() throws Exception {
        TransactionPipeline movingTransactions = new TransactionPipeline(movingKey);
        TransactionPipeline stayingTransactions = new TransactionPipeline(stayingKey);
        startCopy();
        startHold();

        stayingTransactions.send(client);
        client.send(("MULTI\r\nINCR " + movingKey + "\r\nEXISTS " + movingKey + "a\r\nEXEC\r\n")
                .getBytes(StandardCharsets.UTF_8));
        movingTransactions.send(client);
        stayingTransactions.send(client);
        assertThat(stayingTransactions.readErrors(client)).isEmpty();
        assertThat(reply(client)).isEqualTo(OK);
        new TransactionPipeline(stayingKey + "other").run(client());
        assertThat(second.userKeys()).isEmpty();
        second.call("SET " + movingKey + " 10");
        cutOver();

        assertThat(reply(client) + reply(client) + reply(client)).isEqualTo(QUEUED + QUEUED + "*2\r\n:11\r\n:0\r\n");
        assertThat(movingTransactions.readErrors(client)).isEmpty();
        assertThat(stayingTransactions.readErrors(client)).isEmpty();
        assertThat(first.userKeys()).noneMatch(key -> key.startsWith(movingKey));
    }

    /** After the hold, node a has a new address, while an earlier command is still stalled on the old connection. */
    @Test
    void aHeldCommandStaysBehindThoseBeforeIt() throws Exception {
        try (FaultProxy oldAddress = FaultProxy.start(firstPort)) {
            router.serve(router.topology().with(TestFleet.node("a", oldAddress.port())));
            startCopy();
            startHold();
            oldAddress.setFault(NetworkFault.STALLED);
            submit(client, "SET " + stayingKey + " 1", "MSET " + stayingKey + " 2 " + movingKey + " 2");
            router.serve(router.revision().then(router.topology().with(TestFleet.node("a", firstPort))));
            router.awaitRepliesFrom("a");
            assertThat(first.call("GET " + stayingKey))
                    .as("the held command stays behind")
                    .isEqualTo(NULL);

            oldAddress.setFault(NetworkFault.NONE);
            assertThat(reply(client) + reply(client)).isEqualTo("+OK\r\n+OK\r\n");
            assertThat(value(first, "GET " + stayingKey)).hasToString("2");
        }
    }

    @Test
    void everyCommandThatMayTouchAMovingKeyIsHeld() throws Exception {
        startCopy();
        startHold();
        List<TestClient> heldClients = new ArrayList<>();
        for (String line : List.of(
                "GET " + movingKey,
                "MSET " + stayingKey + " 1 " + movingKey + " 1",
                "EVAL return(1) 1 " + movingKey,
                "EVAL return(1) 0",
                "WATCH " + movingKey,
                "BLPOP " + movingKey + "list 0.01",
                "SCRIPT LOAD return(1)",
                "FLUSHALL",
                "DBSIZE",
                "KEYS *",
                "SCAN 0",
                "RANDOMKEY")) {
            TestClient connection = client();
            submit(connection, line);
            heldClients.add(connection);
        }
        assertThat(client.call("INFO")).contains("clockwise_nodes:1");
        assertThat(client.call("GET " + stayingKey)).isEqualTo(NULL);
        cutOver();

        for (TestClient connection : heldClients) {
            assertThat(reply(connection)).doesNotStartWith("-");
        }
        assertThat(router.fleet().waits().commands()).isEqualTo(heldClients.size());
        assertThat(count(second, "cmdstat_flushall")).isOne();
    }

    @Test
    void onlyWritesToABigKeyArePausedUntilAfterTheCutover() throws Exception {
        startCopy();
        router.serve(router.revision().thenPausing(List.of(movingKey.getBytes(StandardCharsets.UTF_8)), Instant.MAX));
        submit(client, "INCR " + movingKey);
        TestClient otherClient = client();
        assertThat(otherClient.call("GET " + movingKey)).isEqualTo(NULL);
        assertThat(otherClient.call("INCR " + movingKey + "small")).isEqualTo(ONE);
        startHold();
        cutOver();

        assertThat(reply(client)).isEqualTo(ONE);
        assertThat(first.call("GET " + movingKey)).isEqualTo(NULL);
    }

    @Test
    void blockedConnectionsAreRenamedAndTheirCommandsResume() throws Exception {
        TestClient stayingKeyClient = client();
        send(client, "BLPOP " + movingKey + " 0");
        send(stayingKeyClient, "BLPOP " + stayingKey + " 0");
        awaitBlocked(first, 2);
        startCopy();
        startHold();
        first.call("RPUSH " + movingKey + " old");
        first.call("RPUSH " + stayingKey + " here");
        assertThat(reply(stayingKeyClient)).contains("here");
        second.call("RPUSH " + movingKey + " new");
        cutOver();

        assertThat(reply(client)).contains("new");
    }

    @Test
    void xreadMissesNoEntry() throws Exception {
        first.call("XADD " + movingKey + " 1-1 f before");
        send(client, "XREAD BLOCK 0 STREAMS " + movingKey + " " + movingKey + "empty $ $");
        awaitBlocked(first, 1);
        startCopy();
        startHold();
        second.call("XADD " + movingKey + " 1-1 f before");
        second.call("XADD " + movingKey + " 2-1 f after");
        second.call("XADD " + movingKey + "empty 1-1 f first");
        cutOver();

        assertThat(reply(client)).contains("after", "first").doesNotContain("before");
    }

    @Test
    void openTransactionsDoNotDelayTheHoldOrFail() throws Exception {
        TestClient movingKeyWatcher = client();
        TestClient stayingKeyWatcher = client();
        movingKeyWatcher.call("WATCH " + movingKey);
        stayingKeyWatcher.call("WATCH " + stayingKey);
        for (TestClient connection : List.of(client, movingKeyWatcher, stayingKeyWatcher)) {
            connection.call("MULTI");
            connection.call("INCR " + (connection == stayingKeyWatcher ? stayingKey : movingKey));
        }
        startCopy();
        startHold();
        send(client, "EXEC");
        assertThat(movingKeyWatcher.call("EXEC")).isEqualTo("*-1\r\n");
        assertThat(stayingKeyWatcher.call("EXEC")).isEqualTo("*1\r\n:1\r\n");
        cutOver();

        assertThat(reply(client)).isEqualTo("*1\r\n:1\r\n");
        assertThat(value(second, "GET " + movingKey)).hasToString("1");
    }

    @Test
    void aRouterThatSkippedCopyingHoldsAndEndsTheMoveAtItsDeadline() throws Exception {
        Revision holdRevision = expiredHold();
        router.serve(holdRevision);

        assertThat(client.call("INCR " + movingKey)).isEqualTo(ONE);
        assertThat(router.revision()).isEqualTo(holdRevision.then(holdRevision.topology()));
        assertThat(value(first, "GET " + movingKey)).hasToString("1");
    }

    private Revision expiredHold() {
        return router.revision()
                .thenCopying(router.topology().plus(TestFleet.node("b", secondPort)))
                .thenHolding(Instant.EPOCH);
    }

    @Test
    void theJoiningNodeHasScriptsAndListenersBeforeTheSwitch() throws Exception {
        TestClient subscriber = client();
        Value shaBeforeCopy = value(client, "SCRIPT LOAD return(1)");
        subscriber.call("SUBSCRIBE " + movingKey);
        startCopy();
        Value shaDuringCopy = value(client, "SCRIPT LOAD return(2)");
        subscriber.call("SUBSCRIBE " + movingKey + "late");

        eventually(() -> {
            assertThat(value(second, "SCRIPT EXISTS " + shaBeforeCopy + " " + shaDuringCopy))
                    .hasToString("[1, 1]");
            assertThat(second.call("PUBSUB CHANNELS")).startsWith("*2");
        });
        startHold();
        cutOver();
        client.call("PUBLISH " + movingKey + " hello");
        assertThat(reply(subscriber)).contains("hello");
    }

    @Test
    void aScanMissesNoKeyThatMovesToANodeWhichItHasPassed() throws Exception {
        apply(Change.NODE_JOINS);
        client.call("MSET " + stayingKey + " 1 " + movingKey + " 1");
        Value cursor = ((Value.Values) value(client, "SCAN 0")).values().get(0);
        router.serve(router.revision().thenCopying(router.topology().minus("b")));
        first.call("SET " + movingKey + " 1");
        assertThat(value(client, "SCAN " + cursor)).hasToString("[0, [" + movingKey + "]]");
        assertThat(client.call("KEYS *")).startsWith("*2");
        cutOver();

        assertThat(client.call("SCAN " + cursor)).contains(movingKey);
    }

    @Test
    void countsHideTheFence() throws Exception {
        first.call("SET clockwise:fence 1");
        assertThat(client.call("INFO keyspace")).doesNotContain("db0");
        client.call("SET k v");
        assertThat(client.call("DBSIZE")).isEqualTo(ONE);
        assertThat(client.call("INFO keyspace")).contains("db0:keys=1,expires=0");
    }

    @Test
    void movingKeysAreNotReroutedAndNoStaleValueReturns() throws Exception {
        router.close();
        RedisServer failedServer = fleet.startServer();
        router = fleet.newRouter(firstPort, failedServer.port())
                .options(options -> options.withPolicy(FailurePolicy.REROUTE))
                .start();
        failedServer.close();
        router.await("b", NodeState.DOWN);
        TestClient connection = client();
        assertThat(connection.call("SET " + movingKey + " new")).isEqualTo(OK);
        router.serve(router.revision().thenCopying(router.topology().minus("b")));
        first.call("SET " + movingKey + " old");

        assertThat(connection.call("SET " + movingKey + " newer"))
                .contains("a key that is being moved is not rerouted");
        cutOver();
        eventually(() -> assertThat(connection.call("GET " + movingKey)).isEqualTo(NULL));
    }
}
