package dev.clockwise.router.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.topology.TopologySource;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests the health of a router whose topology store is readable but rejects writes. */
@Tag("long")
class UnwritableStoreTest {

    @Test
    void replicatedFleetIsDegradedWhileItsStoreIsReadableButUnwritable(@TempDir Path folder) throws Exception {
        Path directory = Files.createDirectory(folder.resolve("mount"));
        // A null period disables health checks.
        try (ReplicatedFleet fleet = new ReplicatedFleet(directory, 2, ReplicationOptions.DEFAULT);
                TopologySource source = TopologySource.open(fleet.router.file());
                Router router = Router.connect(
                        source, FleetOptions.of(NodeOptions.of("embedded")).withChecks(new Checks(null, 3, 3)))) {
            fleet.startReplication(topology -> topology.withReplicas(2));
            awaitCauses(router);

            // Unlike file permissions, the layout of a ConfigMap makes the file read-only for root, too.
            Path link = Files.createSymbolicLink(folder.resolve("..data"), directory);
            awaitCauses(router, HealthCause.STORE_UNWRITABLE);
            assertThat(router.health().problems().get(0).detail()).contains("ConfigMap");
            assertThat(router.health().writableShare()).isEqualTo(1);

            Path movedFile = Files.move(fleet.router.file(), directory.resolve("moved"));
            awaitCauses(router, HealthCause.STALE_TOPOLOGY);
            Files.move(movedFile, fleet.router.file());
            awaitCauses(router, HealthCause.STORE_UNWRITABLE);

            Files.delete(link);
            awaitCauses(router);
        }
    }

    @Test
    void fleetWithoutReplicationStaysHealthyWithAnUnwritableStore(@TempDir Path folder) throws Exception {
        Path directory = Files.createDirectory(folder.resolve("mount"));
        try (ReplicatedFleet fleet = new ReplicatedFleet(directory, 2, ReplicationOptions.DEFAULT)) {
            Files.createSymbolicLink(folder.resolve("..data"), directory);
            try (TopologySource source = TopologySource.open(fleet.router.file());
                    Router router = Router.connect(source)) {
                // A check that the router started at startup ends no later than this one.
                router.fleet()
                        .inEachLoop(loop -> CompletableFuture.completedFuture(null))
                        .join();
                assertThat(source.mayPublish().toCompletableFuture().join()).isFalse();
                router.fleet()
                        .inEachLoop(loop -> CompletableFuture.completedFuture(null))
                        .join();

                assertThat(router.health().problems()).isEmpty();
            }
        }
    }

    /** Waits until the router reports exactly these problems. Without causes, waits until it reports none. */
    private static void awaitCauses(Router router, HealthCause... causes) {
        await().atMost(ReplicatedFleet.WAIT_TIMEOUT)
                .untilAsserted(() -> assertThat(router.health().problems())
                        .extracting(HealthProblem::cause)
                        .isEqualTo(List.of(causes)));
    }
}
