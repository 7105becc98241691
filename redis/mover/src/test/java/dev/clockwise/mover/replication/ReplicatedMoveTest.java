package dev.clockwise.mover.replication;

import static dev.clockwise.mover.replication.FleetMoves.move;
import static dev.clockwise.mover.replication.FleetMoves.replicatedFleet;
import static dev.clockwise.mover.replication.FleetMoves.tryMove;
import static dev.clockwise.mover.replication.FleetMoves.withMover;
import static dev.clockwise.router.testing.ReplicatedFleet.await;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves of a replicated fleet on real servers. */
class ReplicatedMoveTest {

    private static final int KEYS = 400;

    @TempDir
    Path folder;

    /** Increments counters in the background until closed, and asserts that no increment is lost or duplicated. */
    private static final class CounterTraffic implements AutoCloseable {

        private final AtomicBoolean stopped = new AtomicBoolean();
        private final CompletableFuture<Void> work;

        CounterTraffic(ReplicatedFleet fleet) {
            work = CompletableFuture.runAsync(() -> count(fleet), task -> new Thread(task, "counting").start());
        }

        private void count(ReplicatedFleet fleet) {
            try (TestClient client = fleet.router.openClient()) {
                for (int round = 1; !stopped.get(); round++) {
                    for (int i = 0; i < 20; i++) {
                        client.send("INCR", "counter" + i);
                    }
                    for (int i = 0; i < 20; i++) {
                        assertThat(new String(client.read(), ISO_8859_1)).isEqualTo(":" + round + "\r\n");
                    }
                    Thread.sleep(2);
                }
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        @Override
        public void close() {
            stopped.set(true);
            work.join();
        }
    }

    @Test
    @SuppressWarnings("try") // the background traffic is never referenced in the body
    @Tag("long")
    void replicationBeginsChangesAndEndsUnderTraffic() throws Exception {
        try (ReplicatedFleet fleet = new ReplicatedFleet(folder, 3, ReplicationOptions.DEFAULT);
                CounterTraffic traffic = new CounterTraffic(fleet)) {
            fleet.fill(KEYS, "v");
            Node d = fleet.start("d");
            Node e = fleet.start("e");
            List<UnaryOperator<Topology>> changes = List.of(
                    topology -> topology.withReplicas(2),
                    topology -> topology.plus(d),
                    topology -> topology.with(d.withWeight(3)).withReplicas(3),
                    topology -> topology.minus("a").plus(e).withReplicas(2),
                    topology -> topology.withReplicas(1));
            for (UnaryOperator<Topology> change : changes) {
                move(fleet, change);
                fleet.assertPlaced(KEYS, "v");
            }
            assertThat(fleet.router.revision().replication()).isEmpty();
            for (String id : List.of("a", "b", "e")) {
                assertThat(fleet.callNode(id, "KEYS clockwise:replication:*")).isEqualTo("*0\r\n");
                assertThat(fleet.callNode(id, "HKEYS clockwise:replication").lines())
                        .as("only the server's mark may remain")
                        .allMatch(line -> line.matches("([*$]|fleet |node ).*"));
            }
        }
    }

    @Test
    void replicasFieldHasNoEffectUntilAMoveStartsReplication() throws Exception {
        try (ReplicatedFleet fleet = new ReplicatedFleet(folder, 2, ReplicationOptions.DEFAULT)) {
            fleet.router.change(fleet.router.topology().withReplicas(2).withEpoch(2));
            fleet.fill(KEYS, "v");
            assertThat(fleet.router.revision().storedReplicas()).isEqualTo(1);
            fleet.assertPlaced(KEYS, "v");
            Topology unchangedTopology = fleet.router.revision().topology();
            assertThat(withMover(fleet, mover -> mover.move(unchangedTopology, unchangedTopology))
                            .problem())
                    .contains("replicas: 2");

            move(fleet, UnaryOperator.identity());
            assertThat(fleet.router.revision().storedReplicas()).isEqualTo(2);
            fleet.assertPlaced(KEYS, "v");
        }
    }

    @Test
    void deadNodesAreReplacedAndRemovedFromTheirReplicas() throws Exception {
        try (ReplicatedFleet fleet = replicatedFleet(folder, 4, 2)) {
            fleet.fill(KEYS, "v");
            fleet.kill("b");
            fleet.awaitState("b", Member.State.OUT_OF_SYNC);
            assertThat(tryMove(fleet, topology -> topology.withReplicas(1)).problem())
                    .contains("is not in sync");
            Node replacementNode = fleet.startElsewhere("b");
            move(fleet, topology -> topology.with(replacementNode));
            assertThat(fleet.member("b").isInSync()).isTrue();
            fleet.assertPlaced(KEYS, "v");

            fleet.kill("c");
            fleet.awaitState("c", Member.State.OUT_OF_SYNC);
            move(fleet, topology -> topology.minus("c"));
            fleet.assertPlaced(KEYS, "v");
        }
    }

    @Test
    void leftoversAreRemovedAlthoughRoutersPublishMeanwhile() throws Exception {
        try (ReplicatedFleet fleet = replicatedFleet(folder, 3, 2);
                TopologySource source = TopologySource.open(fleet.router.file())) {
            fleet.fill(KEYS, "v");
            AtomicInteger removals = new AtomicInteger();
            MoveListener publishingListener = new MoveListener() {
                @Override
                public void onStep(Step step) {
                    Revision latestRevision = source.current();
                    if (step == Step.REMOVE && removals.incrementAndGet() <= 4) {
                        source.propose(
                                        latestRevision.version(),
                                        latestRevision.then(latestRevision.topology()),
                                        "router")
                                .toCompletableFuture()
                                .join();
                    }
                }
            };
            Topology before = source.current().topology();

            try (Mover mover = Mover.open(source, MoveOptions.of("test").withListener(publishingListener))) {
                assertThat(mover.replicate(before, before.plus(fleet.start("d")))
                                .problem())
                        .isNull();
            }
            fleet.assertPlaced(KEYS, "v");
        }
    }

    @Test
    void aChangeOfHoldersWithoutAMoveIsRefused() throws Exception {
        try (ReplicatedFleet fleet = replicatedFleet(folder, 3, 2)) {
            Revision current = fleet.router.revision();
            Revision revisionWithoutC = current.then(current.topology().minus("c"));
            Revision withoutReplication = Revision.of(current.version() + 1, current.topology());
            try (TopologySource source = TopologySource.open(fleet.router.file())) {
                assertThatThrownBy(() -> source.propose(current.version(), revisionWithoutC, "test")
                                .toCompletableFuture()
                                .join())
                        .hasMessageContaining("use clockwise move");
                assertThatThrownBy(() -> source.propose(current.version(), withoutReplication, "test")
                                .toCompletableFuture()
                                .join())
                        .hasMessageContaining("lacks its replication section");
            }
            fleet.router.replace(TopologyDocument.write(withoutReplication, DocumentFormat.YAML));
            await(() ->
                    String.valueOf(fleet.router.router().fleet().refusal()).contains("lacks its replication section"));
            fleet.router.replace(
                    TopologyDocument.write(revisionWithoutC.withVersion(current.version() + 2), DocumentFormat.YAML));
            await(() -> String.valueOf(fleet.router.router().fleet().refusal()).contains("use clockwise move"));
            assertThat(fleet.router.revision()).isEqualTo(current);
        }
    }

    @Test
    @Tag("long")
    void aMoveCopiesKeysBetweenServersWithDifferentDumpFormats() throws Exception {
        RedisBinary redis8 = OtherServers.redis8();
        try (ReplicatedFleet fleet = replicatedFleet(folder, 3, 2);
                TestClient client = fleet.router.openClient()) {
            fleet.kill("a");
            fleet.awaitState("a", Member.State.OUT_OF_SYNC);
            fleet.start("a", redis8);
            fleet.awaitState("a", Member.State.IN_SYNC);
            List<String> lists = List.of("list0", "list1", "list2", "list3", fleet.keyStoredOn("newer", "a", "b"));
            for (String list : lists) {
                assertThat(client.call("RPUSH " + list + " x y")).isEqualTo(":2\r\n");
            }
            for (String write : List.of("SADD % 7", "ZADD % 1.5 m -inf n", "HSET % f v", "XADD % * f v")) {
                String key = fleet.keyStoredOn(write.substring(0, 4), "a", "b");
                assertThat(client.call(write.replace("%", key))).doesNotStartWith("-");
            }

            move(fleet, topology -> topology.withReplicas(3));
            assertThat(lists)
                    .allSatisfy(list ->
                            assertThat(fleet.callNode("c", "LLEN " + list)).isEqualTo(client.call("LLEN " + list)));
        }
    }
}
