package dev.clockwise.mover.cluster;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.OtherServers;
import java.io.IOException;
import java.math.BigDecimal;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.UnaryOperator;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The mover against a real cluster. Its deadline is tested on a virtual clock. */
@Tag("long")
class ClusterMoverTest implements ClusterMover.Listener {
    private static final int BUS_PORT_OFFSET = 10_000;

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

    @Test
    void stopsWhenPrimariesHaveSwappedAddresses() throws Exception {
        LocalCluster servers = fleet.startCluster(2, 0);
        LocalRedis first = servers.primaries().get(0);
        LocalRedis second = servers.primaries().get(1);
        ClusterOperator operator = new ClusterOperator(servers.name());
        SlotGoal goal = operator.planWeight(second, "1.002");
        Path firstConfig = saveSwappedConfig(first, second);
        Path secondConfig = saveSwappedConfig(second, first);
        servers.close();

        try (LocalRedis movedFirst = startMember(second.port(), firstConfig);
                LocalRedis movedSecond = startMember(first.port(), secondConfig)) {
            ClusterMover.Result result = operator.runUnchecked(goal);

            assertThat(result.slots()).isZero();
            assertThat(result.status()).isEqualTo(ClusterMover.Status.FAILED);
            assertThat(result.problem()).contains("changed its address");
            operator.move(operator.planWeight(movedSecond, "1.002"), Throttle.DEFAULT);
            // 16,384 slots / 2.002 = 8,183.8.
            assertThat(ClusterNodes.view(movedFirst).self().slotCount()).isBetween(8183, 8184);
        }
    }

    @Test
    void doesNotUndoAnotherResharding() throws Exception {
        LocalCluster servers = fleet.startCluster(2, 0);
        ClusterOperator operator = new ClusterOperator(servers.name());
        SlotGoal goal = operator.planWeight(servers.primaries().get(1), "1.002");
        operator.move(operator.planWeight(servers.primaries().get(0), "1.002"), Throttle.DEFAULT);

        ClusterMover.Result result = operator.runUnchecked(goal);

        assertThat(result.slots()).isZero();
        assertThat(result.problem()).contains("another tool");
        assertThat(result.duration())
                .as("virtual time, in case the mismatch is transient")
                .isGreaterThanOrEqualTo(Duration.ofSeconds(90));
    }

    @Test
    void reversalKeepsTheRecordWhileADeadMoversMigrationRuns() throws Exception {
        LocalCluster servers = fleet.startCluster(OtherServers.valkey(), 2, 0, "--rdb-key-save-delay", "600000000");
        LocalRedis source = servers.primaries().get(0);
        LocalRedis target = servers.primaries().get(1);
        ClusterOperator operator = new ClusterOperator(servers.name());
        SlotGoal goal = operator.planWeight(target, "1.002");
        Path file = ClusterMoveRecord.file(fleet.folder(), servers.name());
        new ClusterMoveRecord(goal, false).write(file);
        int slot = goal.transfers(operator.snapshot()).get(0).slots().get(0);
        // The migration waits for the delayed save.
        SlotMoveFixture.run(
                source,
                "SET {b}key value",
                "BGSAVE",
                "CLUSTER MIGRATESLOTS SLOTSRANGE " + slot + " " + slot + " NODE " + ClusterNodes.id(target));
        try {
            assertThatThrownBy(() -> beginReversal(servers)).hasMessageContaining("still migrating");
            assertThat(ClusterMoveRecord.read(file).orElseThrow().goal()).isEqualTo(goal);
        } finally {
            SlotMoveFixture.run(source, "BGSAVE CANCEL");
        }

        await().ignoreExceptions()
                .untilAsserted(() -> assertThat(beginReversal(servers).goal().transfers(operator.snapshot()))
                        .containsExactly(new SlotTransfer(
                                ClusterNodes.server(target), ClusterNodes.server(source), List.of(slot))));
    }

    private SlotMovePlanner.Plan beginReversal(LocalCluster servers) {
        return ClusterClient.withCluster(servers.name(), UnaryOperator.identity(), cluster -> {
            SlotMovePlanner planner = new SlotMovePlanner(cluster, servers.name(), fleet.folder(), null);
            SlotMovePlanner.Plan plan = planner.plan(null);
            planner.begin(plan, ClusterMover.forGoal(plan.goal(), cluster, Throttle.DEFAULT, 0, this), false);
            return plan;
        });
    }

    /** Saves a copy of a member's {@code nodes.conf} in which it has swapped addresses with the other member. */
    private Path saveSwappedConfig(LocalRedis member, LocalRedis other) throws IOException {
        ClusterNodes.ask(member, "CLUSTER SAVECONFIG");
        String swapped = Pattern.compile(":(\\d+)@\\d+")
                .matcher(Files.readString(member.directory().resolve("nodes.conf")))
                .replaceAll(address -> {
                    int port = Integer.parseInt(address.group(1)) == member.port() ? other.port() : member.port();
                    return ":" + port + "@" + (port + BUS_PORT_OFFSET);
                });
        return Files.writeString(fleet.folder().resolve(member.port() + ".conf"), swapped);
    }

    private static LocalRedis startMember(int port, Path config) throws IOException, InterruptedException {
        return LocalRedis.start(port, "--cluster-enabled", "yes", "--cluster-config-file", config.toString());
    }

    @Override
    public void onProgress(int slots, long keys) {}

    @Override
    public void onNotice(String line) {
        notes.add(line);
    }
}
