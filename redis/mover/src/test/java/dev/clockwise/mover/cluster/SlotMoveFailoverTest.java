package dev.clockwise.mover.cluster;

import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static dev.clockwise.mover.cluster.ClusterNodes.askAll;
import static dev.clockwise.mover.cluster.ClusterNodes.server;
import static dev.clockwise.mover.cluster.ClusterNodes.until;
import static dev.clockwise.mover.cluster.ClusterNodes.view;
import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.testing.TestFleet;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** A primary is replaced while a mover has one of its slots open. */
@Tag("long")
class SlotMoveFailoverTest {
    private static final int KEYS = 120;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void moveSurvivesAPlannedSourceFailover() throws Exception {
        assertMoveSurvivesFailover("source", "FAILOVER");
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"target, FAILOVER", "source, KILL", "target, KILL", "source, STOP", "target, STOP"})
    void moveSurvivesAFailoverOfSourceOrTarget(String side, String trigger) throws Exception {
        assertMoveSurvivesFailover(side, trigger);
    }

    private void assertMoveSurvivesFailover(String side, String trigger) throws Exception {
        assumeFalse(RedisBinary.selected().isAtLeast(8, 4), "this server opens no slots");
        try (LocalCluster cluster = fleet.startCluster(3, 1, "--cluster-node-timeout", "2000")) {
            ClusterOperator operator = new ClusterOperator(cluster.name());
            SlotGoal goal = operator.planWeight(cluster.primaries().get(1), "1.002");
            SlotTransfer transfer = goal.transfers(operator.snapshot()).get(0);
            assertThat(transfer.source()).isEqualTo(server(cluster.primaries().get(0)));
            int slot = transfer.slots().get(0);
            List<LocalRedis> primaries = new ArrayList<>(cluster.primaries());
            // Find a number that hashes to the first slot that moves, and use it as the hash tag of all keys.
            int tag = askAll(
                            primaries.get(0),
                            IntStream.range(0, 200_000)
                                    .mapToObj(i -> "CLUSTER KEYSLOT " + i)
                                    .toList())
                    .indexOf("" + slot);
            List<String> keys = IntStream.range(0, KEYS)
                    .mapToObj(key -> "{" + tag + "}" + key)
                    .toList();
            askAll(
                    primaries.get(0),
                    keys.stream().map(key -> "SET " + key + " " + key).toList());

            CompletableFuture<Void> move = CompletableFuture.runAsync(
                    () -> operator.move(goal, new Throttle(Throttle.DEFAULT.delay(), 40, 0)),
                    task -> new Thread(task).start());
            // The throttle pauses the mover for a second after its first batch. Replication is asynchronous, so wait
            // until both replicas have that batch.
            until(
                    "the first keys have moved",
                    () -> move.isDone()
                            || (!ask(cluster.replicas().get(1), "DBSIZE").equals("0")
                                    && ask(cluster.replicas().get(0), "DBSIZE")
                                            .equals(ask(primaries.get(0), "DBSIZE"))));
            int shard = side.equals("source") ? 0 : 1;
            LocalRedis oldPrimary = primaries.get(shard);
            LocalRedis successor = cluster.replicas().get(shard);
            assertThat(view(oldPrimary).openSlots()).hasSize(1);
            if (trigger.equals("FAILOVER")) {
                ask(successor, "CLUSTER FAILOVER");
            } else {
                signal(trigger, oldPrimary);
            }
            until("the replica has taken over", () -> view(successor).self().slotCount() > 0);
            primaries.set(shard, successor);
            move.join();
            if (trigger.equals("STOP")) {
                signal("CONT", oldPrimary);
                until("the old primary follows", () -> view(oldPrimary).self().isReplica());
            }

            assertThat(askAll(
                            primaries.get(1),
                            keys.stream().map(key -> "GET " + key).toList()))
                    .isEqualTo(keys);
            assertThat(ask(primaries.get(0), "DBSIZE")).isEqualTo("0");
            // 16,384 slots * 1.002 / 3.002 = 5,468.6.
            assertThat(view(primaries.get(1)).self().slotCount()).isBetween(5468, 5469);
            ClusterSnapshot finalSnapshot = operator.snapshot();
            assertThat(finalSnapshot.openSlots()).isEmpty();
            assertThat(finalSnapshot.disagreeingServers()).isEmpty();
            assertThat(finalSnapshot.uncoveredSlots()).isEmpty();
            assertThat(goal.matches(finalSnapshot)).isTrue();
            operator.move(goal.reversed(finalSnapshot), Throttle.DEFAULT);
            assertThat(ask(primaries.get(0), "DBSIZE")).isEqualTo("" + KEYS);
        }
    }

    private static void signal(String signal, LocalRedis node) throws Exception {
        assertThat(new ProcessBuilder(
                                "sh",
                                "-c",
                                "kill -" + signal + " " + node.process().pid())
                        .start()
                        .waitFor())
                .isZero();
    }
}
