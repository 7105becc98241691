package dev.clockwise.mover.replication;

import static dev.clockwise.router.testing.ReplicatedFleet.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.TopologyDocument;
import java.nio.file.Path;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Runs the real mover against a {@link ReplicatedFleet}. */
final class FleetMoves {

    private FleetMoves() {}

    /** Returns a new fleet whose replication the mover has started. */
    static ReplicatedFleet replicatedFleet(Path folder, int nodes, int replicas) throws Exception {
        ReplicatedFleet fleet = new ReplicatedFleet(folder, nodes, ReplicationOptions.DEFAULT);
        move(fleet, topology -> topology.withReplicas(replicas));
        return fleet;
    }

    static <T> T withMover(ReplicatedFleet fleet, Function<Mover, T> work) {
        try (TopologySource source = TopologySource.open(fleet.router.file());
                Mover mover = Mover.open(source, MoveOptions.of("test").withWaitForPersistence(false))) {
            return work.apply(mover);
        }
    }

    static MoveOutcome tryMove(ReplicatedFleet fleet, UnaryOperator<Topology> change) {
        Topology before = TopologyDocument.read(fleet.router.file());
        return withMover(fleet, mover -> mover.replicate(before, change.apply(before)));
    }

    static void move(ReplicatedFleet fleet, UnaryOperator<Topology> change) {
        MoveOutcome outcome = tryMove(fleet, change);
        assertThat(outcome.problem()).isNull();
        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.MOVED);
        await(() -> fleet.router.revision().version() >= outcome.revision().version());
    }
}
