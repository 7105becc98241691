package dev.clockwise.mover.replication;

import static dev.clockwise.mover.replication.FleetMoves.move;
import static dev.clockwise.mover.replication.FleetMoves.startAndReplicate;
import static dev.clockwise.mover.replication.FleetMoves.tryMove;
import static dev.clockwise.mover.replication.FleetMoves.withMover;
import static dev.clockwise.testkit.Waits.until;
import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.move.MoveListener;
import dev.clockwise.mover.move.MoveOptions;
import dev.clockwise.mover.move.MoveOutcome;
import dev.clockwise.mover.move.Mover;
import dev.clockwise.mover.move.Step;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.document.Member;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.UnaryOperator;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Moves of a replicated fleet on real servers. */
@Tag("long")
class ReplicatedMoveTest {

    private static final int KEYS = 400;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    /** Increments counters in the background until closed, and asserts that no increment is lost or duplicated. */
    private static final class CounterTraffic implements AutoCloseable {

        private final AtomicBoolean stopped = new AtomicBoolean();
        private final CompletableFuture<Void> work;

        /** Takes an open client, so that the fleet, which closes in reverse order, stops the traffic first. */
        CounterTraffic(TestClient client) {
            work = CompletableFuture.runAsync(() -> count(client), task -> new Thread(task, "counting").start());
        }

        private void count(TestClient client) {
            try {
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
    void replicationBeginsChangesAndEndsUnderTraffic() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(3, 1);
        Node d = fleet.startNode("d");
        Node e = fleet.startNode("e");
        fleet.add(new CounterTraffic(router.openClient()));
        router.fill(KEYS, "v");
        List<UnaryOperator<Topology>> changes = List.of(
                topology -> topology.withReplicas(2),
                topology -> topology.plus(d),
                topology -> topology.with(d.withWeight(3)).withReplicas(3),
                topology -> topology.minus("a").plus(e).withReplicas(2),
                topology -> topology.withReplicas(1));
        for (UnaryOperator<Topology> change : changes) {
            move(router, change);
            router.assertPlaced(KEYS, "v");
        }
        assertThat(router.revision().replication()).isEmpty();
        for (String id : List.of("a", "b", "e")) {
            assertThat(fleet.callNode(id, "KEYS clockwise:replication:*")).isEqualTo("*0\r\n");
            assertThat(fleet.callNode(id, "HKEYS clockwise:replication").lines())
                    .as("only the server's mark may remain")
                    .allMatch(line -> line.matches("([*$]|fleet |node |served ).*"));
        }
    }

    @Test
    void replicasFieldHasNoEffectUntilAMoveStartsReplication() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(2, 1);
        router.serve(router.topology().withReplicas(2).withEpoch(2));
        router.fill(KEYS, "v");
        assertThat(router.revision().storedReplicas()).isEqualTo(1);
        router.assertPlaced(KEYS, "v");
        Topology unchangedTopology = router.revision().topology();
        assertThat(withMover(router, mover -> mover.move(unchangedTopology, unchangedTopology))
                        .problem())
                .contains("replicas: 2");

        move(router, UnaryOperator.identity());
        assertThat(router.revision().storedReplicas()).isEqualTo(2);
        router.assertPlaced(KEYS, "v");
    }

    @Test
    void deadNodesAreReplacedAndRemovedFromTheirReplicas() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 4, 2);
        router.fill(KEYS, "v");
        fleet.kill("b");
        router.awaitState("b", Member.State.OUT_OF_SYNC);
        assertThat(tryMove(router, topology -> topology.withReplicas(1)).problem())
                .contains("is not in sync");
        Node replacementNode = fleet.startNode("b");
        move(router, topology -> topology.with(replacementNode));
        assertThat(router.member("b").isInSync()).isTrue();
        router.assertPlaced(KEYS, "v");

        fleet.kill("c");
        router.awaitState("c", Member.State.OUT_OF_SYNC);
        move(router, topology -> topology.minus("c"));
        router.assertPlaced(KEYS, "v");
    }

    @Test
    void cleanupNamesTheNodeThatItSkipsBecauseItIsOutOfSync() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 3, 2);
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        router.fill(KEYS, "v");
        fleet.kill("c");
        router.awaitState("c", Member.State.OUT_OF_SYNC);
        List<String> notices = new CopyOnWriteArrayList<>();
        MoveListener listener = new MoveListener() {
            @Override
            public void onNotice(String notice) {
                notices.add(notice);
            }
        };
        Topology before = TopologyDocument.read(fleet.topologyFile());
        until(() -> source.current().version() == router.revision().version());

        try (Mover mover = Mover.open(source, MoveOptions.of("test").withListener(listener))) {
            assertThat(mover.replicate(before, before.plus(fleet.startNode("d")))
                            .problem())
                    .isNull();
        }

        assertThat(notices)
                .filteredOn(notice -> notice.contains("audit --remove"))
                .singleElement()
                .asString()
                .contains("\"c\"");
    }

    @Test
    void leftoversAreRemovedAlthoughRoutersPublishMeanwhile() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 3, 2);
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        router.fill(KEYS, "v");
        AtomicInteger removals = new AtomicInteger();
        MoveListener publishingListener = new MoveListener() {
            @Override
            public void onStep(Step step) {
                Revision latestRevision = source.current();
                if (step == Step.REMOVE && removals.incrementAndGet() <= 4) {
                    source.propose(latestRevision.version(), latestRevision.then(latestRevision.topology()), "router")
                            .toCompletableFuture()
                            .join();
                }
            }
        };
        Topology before = source.current().topology();

        try (Mover mover = Mover.open(source, MoveOptions.of("test").withListener(publishingListener))) {
            assertThat(mover.replicate(before, before.plus(fleet.startNode("d")))
                            .problem())
                    .isNull();
        }
        router.assertPlaced(KEYS, "v");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void serverThatCrashesWhileReplicationBeginsIsVerifiedByItsData(boolean returnsBeforeCleanup, @TempDir Path data)
            throws Exception {
        ReplicatedRouter router = fleet.startReplicated(3, 1);
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        router.fill(KEYS, "v");
        until(() -> fleet.callNode("a", "HVALS clockwise:replication").contains("confirmed"));
        MoveListener crashingListener = new MoveListener() {
            @Override
            public void onStep(Step step) {
                assertDoesNotThrow(() -> {
                    if (step == Step.COPY) {
                        fleet.snapshot("a", data);
                        fleet.kill("a");
                        until(() -> source.current().next().isEmpty());
                    } else if (step == Step.REMOVE && returnsBeforeCleanup) {
                        fleet.restart("a", "--dir", data.toString());
                    }
                });
            }
        };
        Topology before = source.current().topology();
        try (Mover mover = Mover.open(source, MoveOptions.of("test").withListener(crashingListener))) {
            assertThat(mover.replicate(before, before.withReplicas(2)).status())
                    .isEqualTo(MoveOutcome.Status.CANCELLED);
        }
        if (!returnsBeforeCleanup) {
            fleet.restart("a", "--dir", data.toString());
        }

        TestClient client = router.openClient();
        until(() -> client.call("DBSIZE").startsWith(":"));
        until(() -> fleet.callNode("a", "HKEYS clockwise:replication").matches("(?s).*(fleet |unverified).*"));
        assertThat(fleet.callNode("a", "HKEYS clockwise:replication")).doesNotContain("unverified");
        move(router, topology -> topology.withReplicas(2));
        router.assertPlaced(KEYS, "v");
    }

    @Test
    void deadServerThatReturnsDuringItsRemovalKeepsItsIdentityWithItsKeys(@TempDir Path data) throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 3, 2);
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        router.fill(KEYS, "v");
        fleet.snapshot("c", data);
        fleet.kill("c");
        router.awaitState("c", Member.State.OUT_OF_SYNC);
        MoveListener restartingListener = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == Step.REMOVE) {
                    assertDoesNotThrow(() -> fleet.restart("c", "--dir", data.toString()));
                }
            }
        };
        Topology before = source.current().topology();
        try (Mover mover = Mover.open(source, MoveOptions.of("test").withListener(restartingListener))) {
            assertThat(mover.replicate(before, before.minus("c")).problem()).isNull();
        }
        assertThat(fleet.callNode("c", "HKEYS clockwise:replication")).contains("incarnation");

        move(router, topology -> before);
        router.assertPlaced(KEYS, "v");
    }

    @Test
    void aChangeOfHoldersWithoutAMoveIsRefused() throws Exception {
        ReplicatedRouter router = startAndReplicate(fleet, 3, 2);
        Revision current = router.revision();
        Revision revisionWithoutC = current.then(current.topology().minus("c"));
        Revision withoutReplication = Revision.of(current.version() + 1, current.topology());
        try (TopologySource source = TopologySource.open(fleet.topologyFile())) {
            assertThatThrownBy(() -> source.propose(current.version(), revisionWithoutC, "test")
                            .toCompletableFuture()
                            .join())
                    .hasMessageContaining("use clockwise move");
            assertThatThrownBy(() -> source.propose(current.version(), withoutReplication, "test")
                            .toCompletableFuture()
                            .join())
                    .hasMessageContaining("lacks its replication section");
        }
        Files.writeString(fleet.topologyFile(), TopologyDocument.write(withoutReplication, DocumentFormat.YAML));
        until(() -> String.valueOf(router.fleet().refusal()).contains("lacks its replication section"));
        Files.writeString(
                fleet.topologyFile(),
                TopologyDocument.write(revisionWithoutC.withVersion(current.version() + 2), DocumentFormat.YAML));
        until(() -> String.valueOf(router.fleet().refusal()).contains("use clockwise move"));
        assertThat(router.revision()).isEqualTo(current);
    }

    @Test
    void aMoveCopiesKeysBetweenServersWithDifferentDumpFormats() throws Exception {
        RedisBinary redis8 = OtherServers.redis8();
        ReplicatedRouter router = startAndReplicate(fleet, 3, 2);
        TestClient client = router.openClient();
        fleet.kill("a");
        router.awaitState("a", Member.State.OUT_OF_SYNC);
        fleet.restart("a", redis8);
        router.awaitState("a", Member.State.IN_SYNC);
        List<String> lists = List.of("list0", "list1", "list2", "list3", router.keyStoredOn("newer", "a", "b"));
        for (String list : lists) {
            assertThat(client.call("RPUSH " + list + " x y")).isEqualTo(":2\r\n");
        }
        for (String write : List.of("SADD % 7", "ZADD % 1.5 m -inf n", "HSET % f v", "XADD % * f v")) {
            String key = router.keyStoredOn(write.substring(0, 4), "a", "b");
            assertThat(client.call(write.replace("%", key))).doesNotStartWith("-");
        }

        move(router, topology -> topology.withReplicas(3));
        assertThat(lists)
                .allSatisfy(
                        list -> assertThat(fleet.callNode("c", "LLEN " + list)).isEqualTo(client.call("LLEN " + list)));
    }
}
