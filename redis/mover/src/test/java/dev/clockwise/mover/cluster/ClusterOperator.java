package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.preflight.PreflightFinding;
import dev.clockwise.mover.throttle.Throttle;
import java.math.BigDecimal;
import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Plans and runs moves of the cluster with this name, by default on the real clock. */
record ClusterOperator(String name) implements ClusterMover.Listener {
    ClusterSnapshot snapshot() {
        return withClient(cluster -> cluster.settledSnapshot(List.of()));
    }

    SlotGoal planWeight(LocalRedis primary, String weight) {
        Map<String, BigDecimal> weights = Map.of(ClusterNodes.server(primary), new BigDecimal(weight));
        return SlotGoal.of(new WeightChange(Map.of(), List.of(), weights), snapshot());
    }

    /** Asserts that the pre-flight accepts the goal, and that the mover reaches it. */
    void move(SlotGoal goal, Throttle throttle) {
        ClusterMover.Result result = withClient(cluster -> {
            ClusterSnapshot current = cluster.settledSnapshot(goal.servers());
            assertThat(current.problems()).isEmpty();
            assertThat(SlotPreflight.of(cluster, current, goal, false).findings())
                    .extracting(PreflightFinding::level)
                    .doesNotContain(PreflightFinding.Level.REFUSED, PreflightFinding.Level.RISK);
            ClusterMover mover = ClusterMover.forGoal(goal, cluster, throttle, 0, this);
            mover.acquireLock(current, false);
            return mover.run();
        });
        assertThat(result.status()).as("%s", result).isEqualTo(ClusterMover.Status.MOVED);
    }

    /** Runs the mover on a virtual clock, as if the preflight checks had passed earlier. */
    ClusterMover.Result runUnchecked(SlotGoal goal) {
        return ClusterClient.withCluster(
                name,
                UnaryOperator.identity(),
                new VirtualClock(),
                cluster -> ClusterMover.forGoal(goal, cluster, Throttle.DEFAULT, 0, this)
                        .run());
    }

    ClusterMover.Result cancel() {
        return withClient(cluster -> ClusterMover.forCancel(null, cluster, this).run());
    }

    private <T> T withClient(Function<ClusterClient, T> work) {
        return ClusterClient.withCluster(name, UnaryOperator.identity(), work);
    }

    @Override
    public void onProgress(int slots, long keys) {}

    @Override
    public void onNotice(String line) {}
}
