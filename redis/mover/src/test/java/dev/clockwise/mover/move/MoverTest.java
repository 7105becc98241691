package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.mover.audit.Audit;
import dev.clockwise.mover.history.MoveHistory;
import dev.clockwise.mover.move.MoveOutcome.Status;
import dev.clockwise.placement.ModuloRule;
import dev.clockwise.placement.RendezvousRule;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.EnumSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests complete moves, and moves that are stopped, superseded or restarted. */
class MoverTest extends MoveFixture {

    MoverTest() throws Exception {}

    @Test
    void aNodeJoinsAndLeavesUnderWrites() {
        List<String> counters = KEYS.stream().limit(40).map(key -> "n" + key).toList();
        underWrites(counters.stream().map(key -> "INCR " + key).toList(), () -> {
            MoveOutcome joinOutcome = assertOutcome(Status.MOVED, move(threeNodes));
            assertThat(joinOutcome.removed()).isEqualTo(joinOutcome.keys()).isPositive();
            assertThat(joinOutcome.hold()).isPositive();
            assertOutcome(
                    Status.MOVED,
                    move(new MoveHistory(source.history())
                            .lastCutover()
                            .orElseThrow()
                            .before()));
        });
        twoNodes.nodes().forEach(node -> call(node, "DEL " + String.join(" ", counters)));
        assertServes(twoNodes);
    }

    /** With this many servers, the mover polls only one of them before it raises the fences. */
    @Test
    void tenNodesJoinAndLeaveUnderWrites() throws Exception {
        List<Node> allNodes = new ArrayList<>(twoNodes.nodes());
        while (allNodes.size() < 12) {
            allNodes.add(fleet.startNode("n" + allNodes.size()));
        }
        underWrites(KEYS.stream().limit(40).map(key -> "INCR n" + key).toList(), () -> {
            assertThat(assertOutcome(Status.MOVED, move(Topology.of(twoNodes.rule(), allNodes)))
                            .attempts())
                    .isOne();
            assertThat(assertOutcome(Status.MOVED, move(twoNodes)).attempts()).isOne();
        });
    }

    @Tag("long")
    @ParameterizedTest
    @ValueSource(strings = {"zk", "etcd"})
    void nodeJoinsAndLeavesUnderWritesWithARemoteStore(String scheme) throws Exception {
        try (Ensemble ensemble = Ensemble.start(scheme, 1)) {
            openStore(ensemble.storeUri("/site"));
            aNodeJoinsAndLeavesUnderWrites();
            source.close();
        }
    }

    @Test
    void changingThePlacementOrAnAddressMovesKeys() {
        Topology slots = twoNodes.withRule(SlotsRule.NATIVE);
        Topology swappedAddresses = slots.with(a.withAddress(b.address())).with(b.withAddress(a.address()));
        for (Topology next : List.of(
                twoNodes.withRule(ModuloRule.NATIVE),
                slots,
                swappedAddresses,
                swappedAddresses.with(b.withAddress(c.address())),
                threeNodes.withRule(RendezvousRule.NATIVE))) {
            assertOutcome(Status.MOVED, move(next));
            assertServes(next);
        }
    }

    @Test
    void strayKeysAreNeitherCopiedNorServed() {
        String strayKey = unusedMovingKey(a, c);
        call(b, "SET " + strayKey + " old");
        call(c, "SET " + strayKey + " old");
        assertOutcome(Status.MOVED, move(threeNodes));
        assertThat(call(b, "DEL " + strayKey)).as("it may be an only copy").isEqualTo(":1\r\n");
        assertServes(threeNodes);
    }

    @Test
    void oneServerUnderTwoNamesLosesNothing() throws IOException {
        try (FaultProxy alias = FaultProxy.start(fleet.server("a").port())) {
            assertThat(move(twoNodes.with(a.withAddress("127.0.0.1:" + alias.port())))
                            .problem())
                    .contains("are the same server");
        }
        assertServes(twoNodes);
    }

    @ParameterizedTest
    @EnumSource(names = {"BEGIN", "CLEAN", "COMPARE", "SEAL", "SWITCH"})
    void stoppedMoveLeavesTheFleetUnchanged(Step step) {
        faults.put(step, Mover::stop);
        assertOutcome(Status.CANCELLED, move(threeNodes));
        assertServes(twoNodes);
        assertThat(new MoveHistory(source.history()).lastCutover()).isEmpty();
    }

    @ParameterizedTest
    @EnumSource(names = {"COMPARE", "SWITCH", "REMOVE"})
    void nextMoverCompletesACrashedMove(Step step) {
        Topology targetTopology = twoNodes.with(b.withAddress(c.address()));
        crashMoveAt(step, targetTopology);
        assertOutcome(Status.MOVED, run(source, mover -> mover.move(twoNodes, targetTopology)));
        assertServes(targetTopology);

        call(b, "SET " + keysOf(twoNodes, b).get(0) + " other");
        assertThat(run(source, Mover::cancel).removed())
                .as("b has another use now")
                .isZero();
    }

    @Test
    void cancelAfterTheCutoverReportsThatItIsTooLate() {
        List<Mover> cancellingMovers = new ArrayList<>();
        faults.put(Step.SWITCH, mover -> cancellingMovers.add(Mover.open(source, MoveOptions.of("cancel"))));
        assertOutcome(Status.MOVED, move(threeNodes));
        try (Mover lateMover = cancellingMovers.get(0)) {
            MoveOutcome outcome = lateMover.cancel();
            assertThat(outcome.status()).isEqualTo(Status.OVERTAKEN);
            assertThat(outcome.problem()).contains("nothing was cancelled", "--reverse");
        }
        assertServes(threeNodes);
    }

    @Test
    void foreignServerThatTakesATargetsAddressKeepsItsKeys() throws Exception {
        RedisServer foreignServer = fleet.startServer();
        TestClient foreignClient = fleet.add(foreignServer.connect());
        FaultProxy proxy = fleet.add(FaultProxy.start(fleet.server("c").port()));
        foreignClient.call("MSET " + String.join(" foreign ", KEYS) + " foreign");
        faults.put(Step.COPY, mover -> proxy.setTarget(foreignServer.port()));

        MoveOutcome outcome = move(twoNodes.plus(c.withAddress("127.0.0.1:" + proxy.port())));

        assertThat(outcome.status()).isEqualTo(Status.FAILED);
        assertThat(foreignClient.call("MGET " + String.join(" ", KEYS)).lines().filter("foreign"::equals))
                .hasSameSizeAs(KEYS);
    }

    @Test
    void moveFencesAnAuditThatIsAboutToDelete() {
        call(a, "SET " + keysOf(twoNodes, b).get(0) + " stray");
        Revision initialRevision = source.current();
        AtomicLong checks = new AtomicLong();
        BooleanSupplier lateCheck = () -> {
            if (checks.incrementAndGet() == 3) { // the last check before the first batch
                assertOutcome(Status.MOVED, move(twoNodes.minus("b")));
            }
            return true;
        };
        try (Audit audit =
                Audit.run(initialRevision, List::of, Placement.of(twoNodes), 1000, TestFleet::withLongTimeouts)) {
            assertThat(audit.prepareRemoval(lateCheck, true).run(() -> true).stopReason())
                    .contains("MULTI failed");
        }
        try (Audit lateAudit =
                Audit.run(initialRevision, List::of, Placement.of(twoNodes), 1000, TestFleet::withLongTimeouts)) {
            assertThat(lateAudit.serverResults().get(0).problem()).contains("fenced");
            assertThat(lateAudit
                            .prepareRemoval(() -> true, true)
                            .run(() -> true)
                            .removed())
                    .isZero();
        }
        assertServes(twoNodes.minus("b"));
    }

    @ParameterizedTest
    @EnumSource(names = {"CLEAN", "SWITCH"})
    void supersededMoverStops(Step step) {
        faults.put(step, mover -> assertOutcome(Status.MOVED, move(threeNodes)));
        assertThat(move(threeNodes).status()).isEqualTo(Status.OVERTAKEN);
        assertServes(threeNodes);
    }

    @ParameterizedTest
    @CsvSource({"router: the hold is past its deadline, MOVED", "clockwise move --cancel, CANCELLED"})
    void moveRestartsAfterAHoldDeadlineButNotAfterACancel(String command, Status expectedStatus) {
        faults.put(Step.SWITCH, mover -> publish(twoNodes, command));
        assertOutcome(expectedStatus, move(threeNodes));
        assertServes(expectedStatus == Status.MOVED ? threeNodes : twoNodes);
    }

    @Test
    void aCancelMayRaceWithTheDeadline() {
        crashMoveAt(Step.SWITCH, threeNodes);
        faults.put(Step.CANCEL, mover -> publish(twoNodes, "router: the hold is past its deadline"));
        assertOutcome(Status.CANCELLED, run(source, Mover::cancel));
        assertServes(twoNodes);
    }

    @Test
    void moveRestartsAfterAFlush() {
        faults.put(Step.LAST_COPY, mover -> call(c, "FLUSHALL"));
        assertThat(assertOutcome(Status.MOVED, move(threeNodes)).attempts()).isEqualTo(2);
        assertServes(threeNodes);
    }

    @Test
    void moveFailsAfterTooManyRestarts() {
        MoveOutcome outcome = move(twoNodes.plus(c.withAddress("127.0.0.1:1")));
        assertThat(outcome.status()).isEqualTo(Status.FAILED);
        assertThat(outcome.attempts()).isEqualTo(5);
        assertServes(twoNodes);
    }

    @ParameterizedTest
    @CsvSource({
        "COPYING, NOW, 2",
        "COPYING, LATE, 3",
        "HOLDING, NOW, 1",
        "PLAIN, NOW, 1",
        "PLAIN, LATE, 2",
        "PLAIN, NEVER, 2"
    })
    void publishWithALostReplyIsResolvedByRereading(Revision.State state, UnclearSource.Arrival arrival, int attempts) {
        MoveOutcome outcome = run(new UnclearSource(source, state, arrival), mover -> mover.move(twoNodes, threeNodes));
        assertThat(assertOutcome(Status.MOVED, outcome).attempts()).isEqualTo(attempts);
        assertServes(threeNodes);
    }

    @Test
    void supersededMoverReportsItsLeftoverCopies() {
        faults.put(Step.HOLD, mover -> {
            Revision currentRevision = source.current();
            source.propose(currentRevision.version(), currentRevision.thenCopying(twoNodes.minus("b")), "another mover")
                    .toCompletableFuture()
                    .join();
        });
        MoveOutcome outcome = move(threeNodes);
        assertThat(outcome.status()).isEqualTo(Status.OVERTAKEN);
        assertThat(call(c, "KEYS k*")).doesNotStartWith("*0");
        assertThat(outcome.problem()).contains("copies", NodeClientFactory.hostAndPort(c));
    }

    @Test
    void keysCanMoveOffAFullServer() {
        call(a, "CONFIG SET maxmemory 1");
        assertThat(call(a, "SET k v")).startsWith("-OOM");
        assertOutcome(Status.MOVED, move(threeNodes));
        assertServes(threeNodes);
    }
}
