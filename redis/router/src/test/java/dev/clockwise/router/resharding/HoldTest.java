package dev.clockwise.router.resharding;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.NodeState;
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
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a router does during a move, in which b joins a. The tests play the mover. */
@Tag("long")
class HoldTest extends OnTwoServers {
    private static final String ONE = ":1\r\n";

    private TestClient client;
    private String moves;
    private String stays;

    @BeforeEach
    void start() throws Exception {
        route(firstPort);
        client = client();
        moves = keyOf("b");
        stays = keyOf("a");
    }

    private void copy() throws Exception {
        fleet.serve(fleet.revision().thenCopying(fleet.topology().plus(TestFleet.node('b', secondPort))));
    }

    /** The mover sends the operator to this line. */
    @Test
    void theLogTellsWhyAJoiningNodeCannotBeReached() throws Exception {
        Warnings.take();
        fleet.serve(fleet.revision().thenCopying(fleet.topology().plus(TestFleet.node('b', 1))));
        Warnings.await("joining node \"b\"", "refused");
    }

    private void hold() throws Exception {
        fleet.serve(fleet.revision().thenHolding(Instant.MAX));
        awaitNames();
    }

    private void awaitNames() {
        for (TestClient server : List.of(first, second)) {
            eventually(() -> assertThat(server.call("CLIENT LIST").lines())
                    .filteredOn(line -> line.contains(",version:"))
                    .isNotEmpty()
                    .allMatch(
                            line -> line.contains(",version:" + fleet.revision().version() + " ")));
        }
    }

    private void switchOver() throws Exception {
        fleet.serve(fleet.revision().then(fleet.revision().next().orElseThrow()));
    }

    /** Sends commands in one piece behind a PING. With the PONG, the router has read them. */
    private static void submit(TestClient talk, String... lines) throws IOException {
        talk.send(("PING\r\n" + String.join("\r\n", lines) + "\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(reply(talk)).isEqualTo("+PONG\r\n");
    }

    @Test
    void commandsWaitInOrderAndOtherClientsGoOn() throws Exception {
        copy();
        assertThat(client.call("INCR " + moves)).isEqualTo(ONE);
        hold();
        submit(client, "INCR " + moves, "INCR " + stays, "INCR " + moves);
        assertThat(client().call("INCR " + stays)).isEqualTo(ONE);
        second.call("SET " + moves + " 10");
        switchOver();

        assertThat(reply(client) + reply(client) + reply(client)).isEqualTo(":11\r\n:2\r\n:12\r\n");
        assertThat(value(first, "GET " + moves)).hasToString("1");
        assertThat(fleet.router().fleet().waits().longest()).isPositive();
    }

    @Test
    void pipelinedTransactionsWaitInOrderAndRunOnTheNewOwner() throws Exception {
        TransactionPipeline moving = new TransactionPipeline(moves);
        TransactionPipeline staying = new TransactionPipeline(stays);
        copy();
        hold();

        staying.send(client);
        client.send(
                ("MULTI\r\nINCR " + moves + "\r\nEXISTS " + moves + "a\r\nEXEC\r\n").getBytes(StandardCharsets.UTF_8));
        moving.send(client);
        staying.send(client);
        assertThat(staying.readErrors(client)).isEmpty();
        assertThat(reply(client)).isEqualTo(OK);
        new TransactionPipeline(stays + "other").run(client());
        assertThat(second.userKeys()).isEmpty();
        second.call("SET " + moves + " 10");
        switchOver();

        assertThat(reply(client) + reply(client) + reply(client)).isEqualTo(QUEUED + QUEUED + "*2\r\n:11\r\n:0\r\n");
        assertThat(moving.readErrors(client)).isEmpty();
        assertThat(staying.readErrors(client)).isEmpty();
        assertThat(first.userKeys()).noneMatch(key -> key.startsWith(moves));
    }

    /** After the hold, a is reached on another connection. The old one is slow. */
    @Test
    void aHeldCommandStaysBehindThoseBeforeIt() throws Exception {
        try (FaultProxy old = FaultProxy.start(firstPort)) {
            fleet.change(fleet.topology().with(TestFleet.node('a', old.port())));
            copy();
            hold();
            old.setFault(NetworkFault.STALLED);
            submit(client, "SET " + stays + " 1", "MSET " + stays + " 2 " + moves + " 2");
            fleet.serve(fleet.revision().then(fleet.topology().with(TestFleet.node('a', firstPort))));
            fleet.awaitDone("a");
            assertThat(first.call("GET " + stays))
                    .as("the held command stays behind")
                    .isEqualTo(NULL);

            old.setFault(NetworkFault.NONE);
            assertThat(reply(client) + reply(client)).isEqualTo("+OK\r\n+OK\r\n");
            assertThat(value(first, "GET " + stays)).hasToString("2");
        }
    }

    @Test
    void everyCommandThatMayTouchAMovingKeyIsHeld() throws Exception {
        copy();
        hold();
        List<TestClient> waiting = new ArrayList<>();
        for (String line : List.of(
                "GET " + moves,
                "MSET " + stays + " 1 " + moves + " 1",
                "EVAL return(1) 1 " + moves,
                "EVAL return(1) 0",
                "WATCH " + moves,
                "BLPOP " + moves + "list 0.01",
                "SCRIPT LOAD return(1)",
                "FLUSHALL",
                "DBSIZE",
                "KEYS *",
                "SCAN 0",
                "RANDOMKEY")) {
            TestClient talk = client();
            submit(talk, line);
            waiting.add(talk);
        }
        assertThat(client.call("INFO")).contains("clockwise_nodes:1");
        assertThat(client.call("GET " + stays)).isEqualTo(NULL);
        switchOver();

        for (TestClient talk : waiting) {
            assertThat(reply(talk)).doesNotStartWith("-");
        }
        assertThat(fleet.router().fleet().waits().commands()).isEqualTo(waiting.size());
        assertThat(count(second, "cmdstat_flushall")).isOne();
    }

    @Test
    void onlyWritesToABigKeyArePausedUntilAfterTheCutover() throws Exception {
        copy();
        fleet.serve(fleet.revision().thenPausing(List.of(moves.getBytes(StandardCharsets.UTF_8)), Instant.MAX));
        submit(client, "INCR " + moves);
        TestClient other = client();
        assertThat(other.call("GET " + moves)).isEqualTo(NULL);
        assertThat(other.call("INCR " + moves + "small")).isEqualTo(ONE);
        hold();
        switchOver();

        assertThat(reply(client)).isEqualTo(ONE);
        assertThat(first.call("GET " + moves)).isEqualTo(NULL);
    }

    @Test
    void blockedConnectionsAreRenamedAndTheirCommandsResume() throws Exception {
        TestClient staying = client();
        send(client, "BLPOP " + moves + " 0");
        send(staying, "BLPOP " + stays + " 0");
        awaitBlocked(first, 2);
        copy();
        hold();
        first.call("RPUSH " + moves + " old");
        first.call("RPUSH " + stays + " here");
        assertThat(reply(staying)).contains("here");
        second.call("RPUSH " + moves + " new");
        switchOver();

        assertThat(reply(client)).contains("new");
    }

    @Test
    void xreadMissesNoEntry() throws Exception {
        first.call("XADD " + moves + " 1-1 f before");
        send(client, "XREAD BLOCK 0 STREAMS " + moves + " " + moves + "empty $ $");
        awaitBlocked(first, 1);
        copy();
        hold();
        second.call("XADD " + moves + " 1-1 f before");
        second.call("XADD " + moves + " 2-1 f after");
        second.call("XADD " + moves + "empty 1-1 f first");
        switchOver();

        assertThat(reply(client)).contains("after", "first").doesNotContain("before");
    }

    @Test
    void openTransactionsDoNotDelayTheHoldOrFail() throws Exception {
        TestClient touched = client();
        TestClient untouched = client();
        touched.call("WATCH " + moves);
        untouched.call("WATCH " + stays);
        for (TestClient talk : List.of(client, touched, untouched)) {
            talk.call("MULTI");
            talk.call("INCR " + (talk == untouched ? stays : moves));
        }
        copy();
        hold();
        send(client, "EXEC");
        assertThat(touched.call("EXEC")).isEqualTo("*-1\r\n");
        assertThat(untouched.call("EXEC")).isEqualTo("*1\r\n:1\r\n");
        switchOver();

        assertThat(reply(client)).isEqualTo("*1\r\n:1\r\n");
        assertThat(value(second, "GET " + moves)).hasToString("1");
    }

    @Test
    void aRouterThatSkippedCopyingHoldsAndEndsTheMoveAtItsDeadline() throws Exception {
        Revision holding = overdue();
        fleet.serve(holding);

        assertThat(client.call("INCR " + moves)).isEqualTo(ONE);
        assertThat(fleet.revision()).isEqualTo(holding.then(holding.topology()));
        assertThat(value(first, "GET " + moves)).hasToString("1");
    }

    private Revision overdue() {
        return fleet.revision()
                .thenCopying(fleet.topology().plus(TestFleet.node('b', secondPort)))
                .thenHolding(Instant.EPOCH);
    }

    @Test
    void theJoiningNodeHasScriptsAndListenersBeforeTheSwitch() throws Exception {
        TestClient listener = client();
        Value early = value(client, "SCRIPT LOAD return(1)");
        listener.call("SUBSCRIBE " + moves);
        copy();
        Value late = value(client, "SCRIPT LOAD return(2)");
        listener.call("SUBSCRIBE " + moves + "late");

        eventually(() -> {
            assertThat(value(second, "SCRIPT EXISTS " + early + " " + late)).hasToString("[1, 1]");
            assertThat(second.call("PUBSUB CHANNELS")).startsWith("*2");
        });
        hold();
        switchOver();
        client.call("PUBLISH " + moves + " hello");
        assertThat(reply(listener)).contains("hello");
    }

    @Test
    void aScanMissesNoKeyThatMovesToANodeWhichItHasPassed() throws Exception {
        apply(Change.NODE_JOINS);
        client.call("MSET " + stays + " 1 " + moves + " 1");
        Value cursor = ((Value.Values) value(client, "SCAN 0")).values().get(0);
        fleet.serve(fleet.revision().thenCopying(fleet.topology().minus("b")));
        first.call("SET " + moves + " 1");
        assertThat(value(client, "SCAN " + cursor)).hasToString("[0, [" + moves + "]]");
        assertThat(client.call("KEYS *")).startsWith("*2");
        switchOver();

        assertThat(client.call("SCAN " + cursor)).contains(moves);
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
        fleet.close();
        RedisServer lost = closedLater(RedisServer.start());
        route(Duration.ofSeconds(5), options -> options.withPolicy(FailurePolicy.REROUTE), firstPort, lost.port());
        lost.close();
        fleet.await("b", NodeState.DOWN);
        TestClient talk = client();
        assertThat(talk.call("SET " + moves + " new")).isEqualTo(OK);
        fleet.serve(fleet.revision().thenCopying(fleet.topology().minus("b")));
        first.call("SET " + moves + " old");

        assertThat(talk.call("SET " + moves + " newer")).contains("a key that is being moved is not rerouted");
        switchOver();
        eventually(() -> assertThat(talk.call("GET " + moves)).isEqualTo(NULL));
    }
}
