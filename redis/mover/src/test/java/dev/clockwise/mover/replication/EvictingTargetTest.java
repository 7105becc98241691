package dev.clockwise.mover.replication;

import static dev.clockwise.mover.replication.FleetMoves.replicatedFleet;
import static dev.clockwise.mover.replication.FleetMoves.tryMove;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.router.testing.ReplicatedFleet;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Adds a cache to a replicated fleet. The cache is too small for its share of the keys, and no preflight runs. */
@Tag("long")
class EvictingTargetTest {
    private static final int KEYS = 4_000;
    private static final String VALUE = "v".repeat(4_000);

    @TempDir
    Path folder;

    private static void fill(ReplicatedFleet fleet, String fleetPolicy) throws Exception {
        fleet.callAllNodes("CONFIG SET maxmemory 1gb");
        fleet.callAllNodes("CONFIG SET maxmemory-policy " + fleetPolicy);
        fleet.fill(KEYS, VALUE);
    }

    private static Node startSmallCache(ReplicatedFleet fleet) throws Exception {
        return fleet.start("c", "--maxmemory", "5mb", "--maxmemory-policy", "allkeys-lfu");
    }

    @ParameterizedTest
    @CsvSource({"noeviction,2", "noeviction,1", "volatile-lru,2"})
    void moveFailsIfTheNewServerEvictsKeysThatTheFleetKeeps(String fleetPolicy, int replicasAfter) throws Exception {
        try (ReplicatedFleet fleet = replicatedFleet(folder, 2, 2)) {
            fill(fleet, fleetPolicy);
            Node cache = startSmallCache(fleet);

            MoveOutcome outcome =
                    tryMove(fleet, topology -> topology.plus(cache).withReplicas(replicasAfter));

            assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.FAILED);
            assertThat(outcome.problem()).contains("node \"c\"", "has evicted", "raise its maxmemory");
            fleet.assertPlaced(KEYS, VALUE);
        }
    }

    @Test
    void evictionsInAFleetOfCachesAreOnlyReported() throws Exception {
        try (ReplicatedFleet fleet = replicatedFleet(folder, 2, 2)) {
            fill(fleet, "allkeys-lru");
            Node cache = startSmallCache(fleet);

            MoveOutcome outcome = tryMove(fleet, topology -> topology.plus(cache));

            assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.MOVED);
            assertThat(outcome.notes()).anyMatch(note -> note.startsWith("the servers evicted"));
        }
    }
}
