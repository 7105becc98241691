package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.copy.Throttle;
import dev.clockwise.mover.preflight.Finding;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Plans and runs moves of the cluster with this name, on the real clock. */
record ClusterOperator(String name) implements ClusterMover.Listener {
    ClusterSnapshot snapshot() {
        return visit(cluster -> cluster.readSettled(List.of()));
    }

    SlotGoal planWeight(LocalRedis primary, String weight) {
        Map<String, BigDecimal> weights = Map.of(ClusterNodes.server(primary), new BigDecimal(weight));
        return SlotGoal.of(new WeightChange(Map.of(), List.of(), weights), snapshot());
    }

    /** Asserts that the pre-flight accepts the goal, and that the mover reaches it. */
    void move(SlotGoal goal, Throttle throttle) {
        ClusterMover.Result result = visit(cluster -> {
            ClusterSnapshot now = cluster.readSettled(goal.servers());
            assertThat(now.problems()).isEmpty();
            assertThat(SlotPreflight.of(cluster, now, goal, false).findings())
                    .extracting(Finding::level)
                    .doesNotContain(Finding.Level.REFUSED, Finding.Level.RISK);
            ClusterMover mover = ClusterMover.towards(goal, cluster, throttle, 0, this);
            mover.claim(now, false);
            return mover.run();
        });
        assertThat(result.end()).as("%s", result).isEqualTo(ClusterMover.End.MOVED);
    }

    ClusterMover.Result cancel() {
        return visit(cluster -> ClusterMover.cancelling(null, cluster, this).run());
    }

    private <T> T visit(Function<Cluster, T> work) {
        return Cluster.visit(name, UnaryOperator.identity(), work);
    }

    @Override
    public void moved(int slots, long keys) {}

    @Override
    public void note(String line) {}
}
