package dev.clockwise.mover.replication;

import static dev.clockwise.mover.replication.FleetMoves.startAndReplicate;
import static dev.clockwise.mover.replication.FleetMoves.tryMove;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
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
    void evictionsInAFleetOfCachesAreOnlyReported() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 2, 2);
        fill(router, "allkeys-lru");
        Node cache = startSmallCache();

        MoveOutcome outcome = tryMove(router, topology -> topology.plus(cache));

        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.MOVED);
        assertThat(outcome.notes()).anyMatch(note -> note.startsWith("the servers evicted"));
    }
}
