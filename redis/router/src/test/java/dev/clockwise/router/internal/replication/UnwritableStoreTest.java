package dev.clockwise.router.internal.replication;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.Router;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the health of a router whose topology store is readable but rejects writes. */
@Tag("long")
class UnwritableStoreTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void replicatedFleetIsDegradedWhileItsStoreIsReadableButUnwritable() throws Exception {
        ReplicatedRouter publisher = fleet.startReplicated(2, 1);
        Path directory = Files.createDirectory(fleet.folder().resolve("mount"));
        Path file = Files.copy(fleet.topologyFile(), directory.resolve("topology.yaml"));
        TopologySource source = fleet.add(TopologySource.open(file));
        // A null period disables health checks.
        Router router = fleet.add(
                Router.connect(source, TestFleet.routerOptions("embedded").withChecks(new Checks(null, 3, 3))));
        publisher.startReplication(topology -> topology.withReplicas(2));
        Files.move(fleet.topologyFile(), file, StandardCopyOption.ATOMIC_MOVE);
        awaitCauses(router);

        // Unlike file permissions, the layout of a ConfigMap makes the file read-only for root, too.
        Path link = Files.createSymbolicLink(fleet.folder().resolve("..data"), directory);
        awaitCauses(router, HealthCause.STORE_UNWRITABLE);
        assertThat(router.health().problems().get(0).detail()).contains("ConfigMap");
        assertThat(router.health().writableShare()).isEqualTo(1);

        Path movedFile = Files.move(file, directory.resolve("moved"));
        awaitCauses(router, HealthCause.STALE_TOPOLOGY);
        Files.move(movedFile, file);
        awaitCauses(router, HealthCause.STORE_UNWRITABLE);

        Files.delete(link);
        awaitCauses(router);
    }

    @Test
    void fleetWithoutReplicationStaysHealthyWithAnUnwritableStore() throws Exception {
        Path directory = Files.createDirectory(fleet.folder().resolve("mount"));
        fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(2))));
        Path file = Files.copy(fleet.topologyFile(), directory.resolve("topology.yaml"));
        Files.createSymbolicLink(fleet.folder().resolve("..data"), directory);
        try (TopologySource source = TopologySource.open(file);
                Router router = Router.connect(source, TestFleet.routerOptions("test"))) {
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

    /** Waits until the router reports exactly these problems. Without causes, waits until it reports none. */
    private static void awaitCauses(Router router, HealthCause... causes) {
        await().untilAsserted(() -> assertThat(router.health().problems())
                .extracting(HealthProblem::cause)
                .isEqualTo(List.of(causes)));
    }
}
