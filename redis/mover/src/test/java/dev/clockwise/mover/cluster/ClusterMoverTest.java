package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.copy.Throttle;
import java.math.BigDecimal;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** The mover's deadline, against a real cluster and on a virtual clock. */
@Tag("long")
class ClusterMoverTest implements ClusterMover.Listener {

    private final VirtualClock clock = new VirtualClock();
    private final List<String> notes = new ArrayList<>();

    @Test
    void failsAfterNinetySecondsWithoutProgressAndNamesTheDeadNode() throws Exception {
        try (LocalCluster servers = LocalCluster.start(3, 0)) {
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
    }

    @Override
    public void onProgress(int slots, long keys) {}

    @Override
    public void onNotice(String line) {
        notes.add(line);
    }
}
