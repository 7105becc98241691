package dev.clockwise.mover.replication;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.TopologyDocument;
import java.util.function.Function;
import java.util.function.UnaryOperator;

/** Runs the real mover against a {@link ReplicatedRouter}. */
final class FleetMoves {

    private FleetMoves() {}

    /** Starts new nodes and a router, and lets the mover enable replication. */
    static ReplicatedRouter startAndReplicate(TestFleet fleet, int nodes, int replicas) throws Exception {
        ReplicatedRouter router = fleet.startReplicated(nodes, 1);
        move(router, topology -> topology.withReplicas(replicas));
        return router;
    }

    static <T> T withMover(ReplicatedRouter router, Function<Mover, T> work) {
        try (TopologySource source = TopologySource.open(router.topologyFile());
                Mover mover = Mover.open(source, MoveOptions.of("test").withWaitForPersistence(false))) {
            return work.apply(mover);
        }
    }

    static MoveOutcome tryMove(ReplicatedRouter router, UnaryOperator<Topology> change) {
        Topology before = TopologyDocument.read(router.topologyFile());
        return withMover(router, mover -> mover.replicate(before, change.apply(before)));
    }

    static void move(ReplicatedRouter router, UnaryOperator<Topology> change) {
        MoveOutcome outcome = tryMove(router, change);
        assertThat(outcome.problem()).isNull();
        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.MOVED);
        router.awaitVersion(outcome.revision().version());
    }
}
