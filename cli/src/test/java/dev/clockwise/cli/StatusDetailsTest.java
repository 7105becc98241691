package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Sharding;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Formatting;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** What {@code clockwise status} and the fleet view report about the placement and a running move. */
@ExtendWith(StateFolder.class)
@Tag("long")
class StatusDetailsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    private static JsonNode statusJson(ServedRouter router) {
        return CommandRun.expecting(0, "status --json --admin " + router.admin().url())
                .json()
                .at("/routers/0/status/clusters/0");
    }

    private static String status(ServedRouter router) {
        return CommandRun.of("status", "--admin", router.admin().url()).text();
    }

    @Test
    void shardingIsShownAndUnshardedLoadIsNotSkew() throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(3))
                .withDatabases(4)
                .withSharding(Sharding.of(List.of("cart:", "user:"), "a"))));
        ServedRouter router = operator.startRouter();
        assertThat(status(router))
                .contains("placement: custom-ring, hash tag {}, 4 databases", "shard prefixes: \"cart:\", \"user:\"")
                .containsPattern("\na +up .* % \\+ unsharded ");
        TestClient client = router.openClient();
        eventually(() -> {
            for (int i = 0; i < 500; i++) {
                client.call("GET user:" + i);
                client.call("GET job:" + i);
            }
            JsonNode nodes = router.json("/page/fleet").get("nodes");
            assertThat(nodes.at("/0/loadRatio").isNull()).isTrue();
            assertThat(nodes.at("/1/loadRatio").asDouble(0)).isBetween(0.8, 1.2);
            assertThat(nodes.findValuesAsString("severity")).containsOnly("0");
        });
    }

    @ParameterizedTest
    @CsvSource({"2, 1", "1, 2"})
    void joiningNodeIsListedAndTheTotalIsThatOfThePreflight(int databases, int replicas) throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(2)).withDatabases(databases)));
        if (replicas > 1) {
            operator.run(0, "move --yes --replicas " + replicas);
        }
        ServedRouter router = operator.startRouter();
        TestClient client = router.openClient();
        for (int database = 0; database < databases; database++) {
            client.call("SELECT " + database);
            client.call(IntStream.range(0, 6000)
                    .mapToObj(i -> " k" + i + " v")
                    .collect(Collectors.joining("", "MSET", "")));
        }
        String server =
                "127.0.0.1:" + fleet.startServer("--requirepass", "s3cret").port();
        CompletableFuture<CommandRun> move = CompletableFuture.supplyAsync(
                () -> operator.run(
                        1,
                        "move --yes --json --patience 10 --throttle 50keys/s --add c --address c=redis://:s3cret@"
                                + server),
                task -> new Thread(task).start());
        Set<Long> totals = ConcurrentHashMap.newKeySet();
        Set<Long> counts = ConcurrentHashMap.newKeySet();
        eventually(() -> {
            JsonNode progress = router.json("/page/fleet").get("move");
            assertThat(progress.path("done").asLong(0)).isPositive();
            totals.add(progress.get("total").asLong());
            counts.add(progress.get("done").asLong());
            assertThat(counts).hasSizeGreaterThan(2);
        });
        String status = status(router);
        String json = router.get("/page/fleet").body() + router.get("/status").body();
        assertThat(statusJson(router).at("/move/state").asString()).isEqualTo("running");
        operator.run(0, "move --cancel --patience 10");

        long planned = move.join().json().at("/preflight/keys").asLong();
        assertThat(totals).containsExactly(planned);
        assertThat(status)
                .containsPattern("\nc +joining .* redis://" + server)
                .contains(" of about " + Formatting.count(planned) + " keys", "c is joining.");
        assertThat(status + json).doesNotContain("s3cret");
        eventually(() -> assertThat(statusJson(router).at("/lastMove/outcome").asString(""))
                .isEqualTo("cancelled"));
    }

    @Test
    void replacementOfADeadReplicaDoesNotInheritItsFault() throws Exception {
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(3))));
        operator.run(0, "move --yes --replicas 2");
        ServedRouter router = operator.startRouter();
        TestClient client = router.openClient();
        client.call(
                IntStream.range(0, 6000).mapToObj(i -> " k" + i + " v").collect(Collectors.joining("", "MSET", "")));
        fleet.kill("c");
        eventually(() -> assertThat(status(router)).contains("Replicas are serving"));
        String replace = "move --yes --patience 10 --throttle 20keys/s --replace c=127.0.0.1:"
                + fleet.startServer().port();
        CompletableFuture<CommandRun> move =
                CompletableFuture.supplyAsync(() -> operator.run(1, replace), task -> new Thread(task).start());

        try {
            eventually(() -> {
                JsonNode status = router.json("/page/fleet");
                assertThat(status.at("/move/done").asLong(0)).isPositive();
                assertThat(status.at("/health/writableShare").asDouble()).isOne();
            });
            for (int i = 0; i < 30; i++) {
                assertThat(client.call("SET k" + i + " w")).isEqualTo("+OK\r\n");
            }
        } finally {
            operator.run(0, "move --cancel --patience 10");
            move.join();
        }
    }

    @Test
    void hotKeyIsShownBesideAnOutageAndRanksBelowALoss() throws Exception {
        Topology topology = TestFleet.ring(fleet.startNodes(2));
        fleet.writeTopology(Revision.of(topology));
        ServedRouter router = operator.startRouter();
        TestClient client = router.openClient();
        String other = Placement.of(topology).owner("hot").id().equals("a") ? "b" : "a";
        // A loss is noticed by a missing mark, so the router must first write the mark and read it back.
        eventually(() -> assertThat(fleet.callNode(other, "HVALS " + ReservedKeys.REPLICATION))
                .contains("confirmed"));
        fleet.callNode(other, "CONFIG RESETSTAT");
        eventually(() -> assertThat(InfoReply.parse(fleet.callNode(other, "INFO commandstats"))
                        .number("cmdstat_hgetall"))
                .isGreaterThan(2));

        fleet.kill(other);
        eventually(() -> assertThat(kindsWithHotKey(router, client)).containsExactly("down", "hot"));
        fleet.restart(other);
        eventually(() -> assertThat(kindsWithHotKey(router, client)).containsExactly("data-lost", "hot"));
        fleet.writeTopology(Revision.of(5, topology)
                .thenCopying(
                        topology.plus(TestFleet.node("c", fleet.startServer().port()))));
        eventually(() -> assertThat(kindsWithHotKey(router, client)).containsExactly("data-lost", "move", "hot"));
    }

    private static List<String> kindsWithHotKey(ServedRouter router, TestClient client) throws Exception {
        for (int i = 0; i < 2000; i++) {
            client.call("GET hot");
        }
        return router.json("/page/fleet").get("headlines").findValuesAsString("kind");
    }

    @Test
    void leavingNodeOfAnAbandonedMoveIsMarked() throws Exception {
        operator.startNodes(2, 1);
        operator.killMove("--remove b", Step.COPY, topology -> topology.minus("b"));
        ServedRouter router = operator.startRouter();

        eventually(() -> assertThat(status(router))
                .startsWith("WARNING: A move has stalled.")
                .containsPattern("\nb +up, leaving ")
                .contains("b is leaving."));
    }

    @Test
    void serverWithTooFewDatabasesGetsItsOwnRemedy() throws Exception {
        fleet.writeTopology(Revision.of(
                TestFleet.ring(fleet.startNodes(1, "--databases", "2")).withDatabases(4)));
        ServedRouter router = operator.startRouter();
        eventually(() -> assertThat(status(router)).contains("A new databases setting needs a restart"));
    }

    @Test
    void replacementIsListedBesideTheServerThatItReplaces() throws Exception {
        Topology before = TestFleet.ring(fleet.startNodes(2));
        Node replacement = TestFleet.node("b", fleet.startServer().port());
        fleet.writeTopology(Revision.of(before).thenCopying(before.with(replacement)));
        assertThat(status(operator.startRouter()))
                .containsPattern("\nb +up .*:" + fleet.server("b").port())
                .containsPattern("\nb +joining .*" + replacement.address());
    }
}
