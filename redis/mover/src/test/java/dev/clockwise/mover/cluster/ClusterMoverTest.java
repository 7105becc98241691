package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.testing.TestFleet;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The mover against a real cluster. Its deadline is tested on a virtual clock. */
@Tag("long")
class ClusterMoverTest implements ClusterMover.Listener {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final VirtualClock clock = new VirtualClock();
    private final List<String> notes = new ArrayList<>();

    @Test
    void failsAfterNinetySecondsWithoutProgressAndNamesTheDeadNode() throws Exception {
        LocalCluster servers = fleet.startCluster(3, 0);
        LocalRedis target = servers.primaries().get(2);
        String targetName = LocalRedis.HOST + ":" + target.port();
        WeightChange change = new WeightChange(Map.of(), List.of(), Map.of(targetName, BigDecimal.TEN));

        ClusterMover.Result result =
                ClusterClient.withCluster(servers.name(), UnaryOperator.identity(), clock, cluster -> {
                    SlotGoal goal = SlotGoal.of(change, cluster.settledSnapshot(change.servers()));
                    target.close();
                    return ClusterMover.forGoal(goal, cluster, Throttle.DEFAULT, 0, this)
                            .run();
                });

        assertThat(result.status()).isEqualTo(ClusterMover.Status.FAILED);
        assertThat(result.slots()).isZero();
        assertThat(result.duration()).isBetween(Duration.ofSeconds(90), Duration.ofSeconds(91));
        assertThat(result.problem()).contains(targetName);
        assertThat(notes).isNotEmpty().allMatch(note -> note.startsWith("waiting: ") && note.contains(targetName));
    }

    @Test
    void formerReplicaReloadsNoKeysOfItsOldPrimary() throws Exception {
        LocalCluster servers = fleet.startCluster(1, 1, "--appendonly", "yes", "--enable-debug-command", "yes");
        LocalRedis primary = servers.primaries().get(0);
        LocalRedis replica = servers.replicas().get(0);
        SlotMoveFixture.run(primary, "SET {b}key old");
        ClusterNodes.until(
                "the key is in the replica's file",
                () -> SlotMoveFixture.run(replica, "DBSIZE").equals(":1")
                        && SlotMoveFixture.statistic(replica, "aof_rewrite_in_progress:") == 0);
        ClusterOperator operator = new ClusterOperator(servers.name());
        WeightChange add =
                new WeightChange(Map.of(ClusterNodes.server(replica), new BigDecimal("0.001")), List.of(), Map.of());

        operator.move(SlotGoal.of(add, operator.snapshot()), Throttle.DEFAULT);

        assertThat(SlotMoveFixture.run(replica, "DEBUG LOADAOF", "DBSIZE")).isEqualTo(":0");
        assertThat(SlotMoveFixture.run(primary, "GET {b}key")).isEqualTo("old");
    }

    @Override
    public void onProgress(int slots, long keys) {}

    @Override
    public void onNotice(String line) {
        notes.add(line);
    }
}
