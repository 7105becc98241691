package dev.clockwise.mover.replication;

import static dev.clockwise.mover.replication.FleetMoves.startAndReplicate;
import static dev.clockwise.mover.replication.FleetMoves.tryMove;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adds a cache to a replicated fleet. The cache is too small for its share of the keys, and no preflight runs. */
@Tag("long")
class EvictingTargetTest {
    private static final int KEYS = 4_000;
    private static final String VALUE = "v".repeat(4_000);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private void fill(ReplicatedRouter router, String fleetPolicy) throws Exception {
        fleet.callAllNodes("CONFIG SET maxmemory 1gb");
        fleet.callAllNodes("CONFIG SET maxmemory-policy " + fleetPolicy);
        router.fill(KEYS, VALUE);
    }

    private Node startSmallCache() throws Exception {
        return fleet.startNode("c", "--maxmemory", "5mb", "--maxmemory-policy", "allkeys-lfu");
    }

    @Test
    void moveFailsIfOnlyTheNewServerEvicts() throws Exception {
        moveFailsIfTheNewServerEvictsKeysThatTheFleetKeeps("noeviction", 2);
    }

    @ParameterizedTest
    @CsvSource({"noeviction,1", "volatile-lru,2"})
    @Tag("exhaustive")
    void moveFailsIfTheNewServerEvictsKeysThatTheFleetKeeps(String fleetPolicy, int replicasAfter) throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 2, 2);
        fill(router, fleetPolicy);
        Node cache = startSmallCache();

        MoveOutcome outcome = tryMove(router, topology -> topology.plus(cache).withReplicas(replicasAfter));

        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.FAILED);
        assertThat(outcome.problem()).contains("node \"c\"", "has evicted", "raise its maxmemory");
        router.assertPlaced(KEYS, VALUE);
    }

    @Test
    void aNewServerGetsTheLfuCounters() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 2, 2);
        fleet.callAllNodes("CONFIG SET maxmemory-policy allkeys-lfu");
        fleet.callAllNodes("CONFIG SET lfu-log-factor 0");
        router.fill(20, "v");
        TestClient client = router.openClient();
        for (int i = 0; i < 20; i++) {
            client.call("RPUSH list" + i + " v");
            client.call("SET expiring" + i + " v EX 100000");
        }
        List<String> keys = keysOf("a");
        for (int read = 0; read < 50; read++) {
            fleet.callAllNodes("TOUCH " + String.join(" ", keys));
        }
        Node cache = startSmallCache();

        assertThat(tryMove(router, topology -> topology.plus(cache)).status()).isEqualTo(MoveOutcome.Status.MOVED);

        assertThat(keysOf("c")).isNotEmpty().allSatisfy(key -> {
            assertThat(fleet.callNode("c", "OBJECT FREQ " + key)).matches(":[4-9]\\d\\s*");
            assertThat(fleet.callNode("c", "TTL " + key))
                    .matches(key.startsWith("expiring") ? ":\\d{5,6}\\s*" : ":-1\\s*");
        });
        router.assertPlaced(20, "v");
    }

    private List<String> keysOf(String node) throws Exception {
        return fleet.callNode(node, "KEYS [kle]*")
                .lines()
                .filter(line -> line.matches("[kle].*"))
                .toList();
    }

    @Test
    void evictionsInAFleetOfCachesAreOnlyReported() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 2, 2);
        fill(router, "allkeys-lru");
        Node cache = startSmallCache();

        MoveOutcome outcome = tryMove(router, topology -> topology.plus(cache));

        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.MOVED);
        assertThat(outcome.notes()).anyMatch(note -> note.startsWith("the servers evicted"));
    }
}
