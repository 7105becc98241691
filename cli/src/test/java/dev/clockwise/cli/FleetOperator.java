package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;

/** Runs commands against the topology file of a {@link TestFleet}, as an operator would. */
record FleetOperator(TestFleet fleet) {
    static final int KEYS = 200;

    /** Starts the nodes a, b, c and so on with {@link #KEYS} keys, and writes their topology. Replication has not begun. */
    void startNodes(int nodes, int replicas) throws Exception {
        Topology topology =
                Topology.of(RingRule.NATIVE, fleet.startNodes(nodes)).withReplicas(replicas);
        fleet.writeTopology(Revision.of(topology));
        Placement placement = Placement.of(topology);
        for (String id : fleet.runningNodes()) {
            fleet.callNode(
                    id,
                    keys().filter(key -> placement.owner(key).id().equals(id))
                            .map(key -> " " + key + " v")
                            .collect(Collectors.joining("", "MSET", "")));
        }
    }

    static Stream<String> keys() {
        return IntStream.range(0, KEYS).mapToObj(i -> "k" + i);
    }

    /** Starts a router, and waits until it has announced itself at every server. */
    ServedRouter startRouter() throws IOException {
        ServedRouter router = ServedRouter.start(fleet, fleet.topologyFile(), "");
        until(() -> fleet.runningNodes().stream()
                .allMatch(id -> fleet.callNode(id, "CLIENT LIST").contains("store:writes")));
        return router;
    }

    CommandRun run(int code, String line) {
        return CommandRun.expecting(code, line + " -t " + fleet.topologyFile());
    }

    /** Ends a move at a step as a crash would, by throwing an error that the mover does not catch. */
    void killMove(String change, Step last, UnaryOperator<Topology> after) {
        MoveListener dying = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == last) {
                    throw new AssertionError("killed");
                }
            }
        };
        try (TopologySource source = TopologySource.open(fleet.topologyFile());
                Mover mover = Mover.open(
                        source, MoveOptions.of("clockwise move " + change).withListener(dying))) {
            Topology before = source.current().topology();
            Topology next = after.apply(before);
            assertThatThrownBy(() -> {
                        if (before.replicas() == 1 && next.replicas() == 1) {
                            mover.move(before, next);
                        } else {
                            mover.replicate(before, next);
                        }
                    })
                    .hasMessage("killed");
        }
    }

    Revision revision() {
        return TopologyDocument.readRevision(fleet.topologyFile());
    }

    List<String> holders(String key) {
        Revision revision = revision();
        return Placement.of(revision.topology()).owners(key, revision.storedReplicas()).stream()
                .map(Node::id)
                .toList();
    }

    /** Asserts that each key is stored on the given number of nodes, and on no other running server. */
    void assertCopies(int copies) {
        Revision revision = revision();
        assertThat(revision.storedReplicas()).isEqualTo(copies);
        Placement placement = Placement.of(revision.topology());
        for (String id : fleet.runningNodes()) {
            assertThat(fleet.callNode(id, "KEYS k*").lines().filter(line -> line.startsWith("k")))
                    .as(id)
                    .containsExactlyInAnyOrderElementsOf(keys().filter(key -> placement.owners(key, copies).stream()
                                    .anyMatch(node -> node.id().equals(id)))
                            .toList());
        }
    }
}
