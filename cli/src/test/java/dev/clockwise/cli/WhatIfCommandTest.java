package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Sharding;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Files;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Runs the commands that the fleet view offers while a node is down. */
@ExtendWith(StateFolder.class)
@Tag("long")
class WhatIfCommandTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @ParameterizedTest
    @CsvSource(delimiter = '|', textBlock = """
            type: slots                                        | --apply                            | even if it comes back
            type: maglev                                       | --apply --force                    | keys of the other nodes
            type: slots, shardPrefixes: [k], unshardedNode: b  | --unsharded-node a --apply --force | all unsharded keys
            """)
    void deadNodeWithoutReplicasIsRemovedByAPlan(String placement, String options, String loss) throws Exception {
        ServedRouter router = startWithDeadNode(placement);
        JsonNode plan = router.json("/page/whatif?change=remove&node=b");
        assertThat(plan.path("command").asString(""))
                .isEqualTo("clockwise plan -t " + fleet.topologyFile() + " --remove b " + options);
        assertThat(note(plan)).contains("abandons", loss);
        run(0, plan, "");
        eventually(
                () -> CommandRun.expecting(0, "status --admin " + router.admin().url()));
    }

    @Test
    void movesThatNeedADeadNodeAreMarkedAsRefused() throws Exception {
        ServedRouter router = startWithDeadNode("type: slots");
        for (String change : List.of("remove&node=a", "weight&node=a&weight=2", "weight&node=b&weight=0")) {
            JsonNode plan = router.json("/page/whatif?change=" + change);
            assertThat(note(plan)).contains("b is down", "refused");
            assertThat(run(2, plan, " --yes").err()).contains("no-answer");
        }
        assertThat(note(router.json("/page/whatif?change=add&node=d"))).contains("b is down", "refused");
    }

    @Test
    void deadNodeWithReplicasIsRemovedByAMove() throws Exception {
        ServedRouter router = startReplicatedWithDeadNode();
        JsonNode reweight = router.json("/page/whatif?change=weight&node=a&weight=2");
        assertThat(note(reweight)).contains("skips b", "fewer copies");
        run(0, reweight, " --yes --patience 10");
        JsonNode removal = router.json("/page/whatif?change=remove&node=b");
        assertThat(note(removal)).contains("rebuilt from replicas");
        run(0, removal, " --yes --patience 10");
        operator.assertCopies(2);
    }

    @Test
    void removalIsMarkedAsRefusedIfKeysHaveNoReachableCopy() throws Exception {
        ServedRouter router = startReplicatedWithDeadNode();
        fleet.kill("c");
        awaitHeadline(router, "No in-sync copy");
        JsonNode plan = router.json("/page/whatif?change=remove&node=b");
        assertThat(note(plan)).contains("refused").doesNotContain("rebuilt");
        run(2, plan, " --yes");
    }

    @Test
    void deadSentinelNodeComesWithTheAdviceToAwaitItsFailover() throws Exception {
        Node monitored = Node.of("b").withAddress("redis-sentinel://127.0.0.1:" + FreePorts.take() + "/shop");
        ServedRouter router = ServedRouter.start(fleet.newRouter(List.of(fleet.startNode("a"), monitored)));
        awaitHeadline(router, "b is down");
        JsonNode plan = router.json("/page/whatif?change=remove&node=b");
        assertThat(note(plan)).contains("abandons", "Wait for its Sentinels").doesNotContain("bring");
        run(2, plan, " --yes");
        // The scope loopback excludes Sentinels, but this one's address is the test's own.
        CommandRun.expecting(0, note(plan).replaceFirst(".*: clockwise ", "") + " --ask all");
    }

    @Test
    void silentNodeIsRemovedByAMoveThatKeepsItsKeys() throws Exception {
        operator.startNodes(3, 1);
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), ", timeouts: { connect: 1s, reply: 1s }");
        fleet.callNode("b", "CLIENT PAUSE 600000");
        awaitHeadline(router, "b is down");

        JsonNode plan = router.json("/page/whatif?change=remove&node=b");
        assertThat(plan.get("command").asString())
                .isEqualTo("clockwise move -t " + fleet.topologyFile() + " --remove b");
        assertThat(plan.get("abandons").asBoolean()).isFalse();
        assertThat(note(plan)).contains("may still", "permanently lost").endsWith("--remove b --apply");
    }

    @Test
    void runningUnshardedNodeGetsASuccessor() throws Exception {
        fleet.writeTopology(
                Revision.of(TestFleet.ring(fleet.startNodes(2)).withSharding(Sharding.of(List.of("k"), "a"))));

        JsonNode plan = operator.startRouter().json("/page/whatif?change=remove&node=a");
        assertThat(note(plan)).contains("unsharded keys move to b");
        run(0, plan, " --yes --patience 10");
    }

    @Test
    void deadPrimaryOfAClusterNeedsAFailover() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0, "--cluster-node-timeout", "2000");
        ServedRouter router = ServedRouter.start(fleet, cluster.name(), "");
        String id = "127.0.0.1:" + cluster.primaries().get(2).port();
        cluster.primaries().get(2).close();
        awaitHeadline(router, id + " is down");
        JsonNode plan = router.json("/page/whatif?change=remove&node=" + id);
        assertThat(note(plan)).contains("refused", "failover");
        run(2, plan, " --yes");
    }

    private ServedRouter startWithDeadNode(String placement) throws Exception {
        Files.writeString(
                fleet.topologyFile(),
                fleet.startNodes(3).stream()
                        .map(node -> "{ id: " + node.id() + ", address: '" + node.address() + "' }")
                        .collect(Collectors.joining(
                                ", ", "clockwise: 1\nplacement: { " + placement + " }\nnodes: [", "]")));
        ServedRouter router = operator.startRouter();
        assertThat(note(router.json("/page/whatif?change=remove&node=c"))).isEmpty();
        fleet.kill("b");
        awaitHeadline(router, "b is down");
        return router;
    }

    private ServedRouter startReplicatedWithDeadNode() throws Exception {
        operator.startNodes(3, 1);
        operator.run(0, "move --replicas 2 --yes");
        ServedRouter router = operator.startRouter();
        fleet.kill("b");
        eventually(() ->
                assertThat(router.json("/status").findValuesAsString("sync")).contains("out-of-sync"));
        return router;
    }

    private static void awaitHeadline(ServedRouter router, String title) {
        eventually(() -> assertThat(router.json("/page/fleet").get("headlines").toString())
                .contains(title));
    }

    private static String note(JsonNode plan) {
        return plan.path("note").asString("");
    }

    private static CommandRun run(int code, JsonNode plan, String options) {
        return CommandRun.expecting(code, plan.get("command").asString().replaceFirst("clockwise ", "") + options);
    }
}
