package dev.clockwise.mover.cluster;

import static dev.clockwise.mover.cluster.ClusterNodes.ask;
import static dev.clockwise.mover.cluster.ClusterNodes.id;
import static dev.clockwise.mover.cluster.ClusterNodes.server;
import static dev.clockwise.mover.cluster.ClusterNodes.view;
import static dev.clockwise.mover.cluster.SlotMoveFixture.SLOT;
import static dev.clockwise.mover.cluster.SlotMoveFixture.run;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.internal.cluster.ClusterMember;
import dev.clockwise.router.internal.cluster.ClusterView;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.OtherServers;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.function.UnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Drains a source while the cluster bus between the target and a third primary, the observer, is stalled. Messages are
 * delivered only while the mover waits, and only after a check that the observer still serves its own keys.
 */
@Tag("long")
class DrainedSourceTest {
    private static final int BUS_PORT_OFFSET = 10_000;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final Map<LocalRedis, FaultProxy> busProxies = new LinkedHashMap<>();

    @Test
    void observerKeepsServingWhenSourceIsRemoved() throws Exception {
        new Drain(RedisBinary.selected(), 3).removeSource();
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"redis6", "redis8", "valkey"})
    void observerKeepsServingWhenSourceIsRemovedOnOtherVersions(String version) throws Exception {
        new Drain(binary(version), 3).removeSource();
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"default", "redis8", "valkey"})
    void observerKeepsServingWhenSourceWithReplicaGetsWeightZero(String version) throws Exception {
        Drain drain = new Drain(binary(version), 3);
        LocalRedis replica = startServer(binary(version));
        formCluster();
        run(replica, "CLUSTER REPLICATE " + id(drain.source));
        await().until(() -> ask(drain.source, "INFO replication").contains("state=online"));
        drain.stallBus();

        drain.move(List.of(), List.of());
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"redis6", "default", "redis8", "valkey"})
    void observerKeepsServingWhenOpenLastSlotIsResumed(String version) throws Exception {
        Drain drain = new Drain(binary(version), 1);
        drain.lastSlot.openSlot(0);

        drain.removeSource();
    }

    @Tag("exhaustive")
    @Test
    void rejoiningSourceIsNotForgottenBeforeObserverKnowsNewOwner() throws Exception {
        Drain drain = new Drain(RedisBinary.selected(), 1);
        drain.lastSlot.openSlot(0);
        run(drain.source, "MIGRATE " + LocalRedis.HOST + " " + drain.target.port() + " {b}1 0 60000");
        // The observer hears neither of the new owner nor of the source's new role.
        busProxy(drain.observer).setFault(NetworkFault.STALLED);
        busProxy(drain.source).isolateClient(drain.busHeader(drain.observer));
        drain.sourceIsIsolated = true;
        drain.stallBus();
        run(drain.target, "CLUSTER SETSLOT " + SLOT + " NODE " + id(drain.target));
        await().until(() -> view(drain.source).self().isReplica());

        drain.move(List.of(server(drain.source)), List.of());
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({"redis8, migrate", "valkey, cluster|setslot"})
    void lastSlotMovesAtomicallyIfKeyMigrationIsForbidden(String version, String command) throws Exception {
        Drain drain = new Drain(binary(version), 3);
        run(drain.source, "ACL SETUSER default -" + command);

        drain.move(List.of(), List.of(server(drain.source)));
    }

    @Test
    void disagreeingNodeDelaysOnlyTheLastSlot() throws Exception {
        assumeFalse(RedisBinary.selected().isAtLeast(8, 4), "atomic migration also waits for its own progress");
        Drain drain = new Drain(RedisBinary.selected(), 520); // more than one batch
        drain.removeSource();
        assertThat(drain.sourceSlotsAtWaits).containsExactly(1);
    }

    private static RedisBinary binary(String version) throws Exception {
        return switch (version) {
            case "redis6" -> RedisBinary.bundled();
            case "redis8" -> OtherServers.redis8();
            case "valkey" -> OtherServers.valkey();
            default -> RedisBinary.selected();
        };
    }

    private LocalRedis startServer(RedisBinary binary) throws Exception {
        FaultProxy proxy = fleet.add(FaultProxy.start(0));
        String options = "--cluster-enabled yes --cluster-node-timeout 60000 --repl-diskless-sync-delay 0"
                + " --cluster-announce-bus-port " + proxy.port();
        LocalRedis server = fleet.add(LocalRedis.start(binary, options.split(" ", -1)));
        busProxies.put(server, proxy);
        proxy.setTarget(server.port() + BUS_PORT_OFFSET);
        run(server, "CLUSTER SET-CONFIG-EPOCH " + busProxies.size());
        return server;
    }

    private FaultProxy busProxy(LocalRedis server) {
        return Objects.requireNonNull(busProxies.get(server));
    }

    private void formCluster() {
        List<LocalRedis> servers = List.copyOf(busProxies.keySet());
        for (int i = 0; i < servers.size(); i++) {
            for (LocalRedis peer : servers.subList(0, i)) {
                run(
                        servers.get(i),
                        "CLUSTER MEET " + LocalRedis.HOST + " " + peer.port() + " "
                                + busProxy(peer).port());
            }
        }
        await().untilAsserted(() -> ClusterNodes.assertAgree(servers));
        await().until(() ->
                servers.stream().allMatch(node -> ask(node, "CLUSTER INFO").contains("cluster_state:ok")));
    }

    private static void addSlots(LocalRedis server, int first, int last) {
        run(
                server,
                IntStream.rangeClosed(first, last)
                        .mapToObj(Integer::toString)
                        .collect(Collectors.joining(" ", "CLUSTER ADDSLOTS ", "")));
    }

    /** The system clock, which also reports each wait of the mover. */
    private record NotifyingClock(Runnable beforeSleep) implements MoverClock {
        @Override
        public long nanoTime() {
            return SYSTEM.nanoTime();
        }

        @Override
        public void sleep(Duration duration) {
            beforeSleep.run();
            SYSTEM.sleep(duration);
        }
    }

    private final class Drain {
        final LocalRedis source;
        final LocalRedis target;
        final LocalRedis observer;
        final SlotMoveFixture lastSlot;
        final List<Integer> sourceSlotsAtWaits = new ArrayList<>();
        private final int firstSourceSlot;
        boolean sourceIsIsolated;
        private boolean stalled;

        Drain(RedisBinary binary, int sourceSlots) throws Exception {
            // The target gets a higher epoch than the source, as it would after receiving earlier slots.
            source = startServer(binary);
            target = startServer(binary);
            observer = startServer(binary);
            firstSourceSlot = SLOT - sourceSlots + 1;
            addSlots(target, 0, firstSourceSlot - 1);
            addSlots(source, firstSourceSlot, SLOT);
            addSlots(observer, SLOT + 1, ClusterView.SLOTS - 1);
            formCluster();
            run(observer, "SET a unrelated");
            lastSlot = new SlotMoveFixture(List.of(source, target));
            lastSlot.fill(0, 2, 1);
        }

        /** Stalls both links between the target and the observer. */
        void stallBus() throws IOException {
            busProxy(observer).isolateClient(busHeader(target));
            busProxy(target).isolateClient(busHeader(observer));
            stalled = true;
        }

        /** Returns the sender's ID and the start of its slot bitmap. The ID alone also occurs in other nodes' gossip. */
        String busHeader(LocalRedis sender) {
            return id(sender)
                    + Character.toString(sender.equals(target) ? 0xff : 0).repeat(16);
        }

        void removeSource() throws IOException {
            stallBus();
            move(List.of(), List.of(server(source)));
            assertThat(view(source).members()).hasSize(1);
        }

        void move(List<String> joiners, List<String> leavers) {
            MoverClock clock = new NotifyingClock(this::onMoverWaits);
            ClusterMover.Result result = ClusterClient.withCluster(
                    "cluster://" + server(target), UnaryOperator.identity(), clock, cluster -> {
                        List<String> owners = new ArrayList<>(Collections.nCopies(ClusterView.SLOTS, server(observer)));
                        Collections.fill(owners.subList(0, SLOT + 1), server(target));
                        List<String> before = new ArrayList<>(owners);
                        Collections.fill(before.subList(firstSourceSlot, SLOT + 1), server(source));
                        SlotGoal goal = new SlotGoal(null, before, owners, Map.of(), joiners, leavers);
                        return ClusterMover.forGoal(goal, cluster, Throttle.DEFAULT, 0, lastSlot)
                                .run();
                    });
            assertThat(result.status()).as("%s", result).isEqualTo(ClusterMover.Status.MOVED);
            assertObserverServes();
            lastSlot.assertAllAt(target, 0, 2);
        }

        private void assertObserverServes() {
            if (!sourceIsIsolated && view(source).self().isReplica()) {
                await().until(() -> view(observer)
                        .findMember(id(source))
                        .filter(ClusterMember::isPrimary)
                        .isEmpty());
            }
            assertThat(ask(observer, "GET a")).isEqualTo("unrelated");
        }

        private boolean observerKnowsTargetSlots() {
            ClusterMember claim = view(target).self();
            return view(observer).findMember(claim.id()).orElseThrow().slots().equals(claim.slots());
        }

        /** Checks the state in which the mover has chosen to wait, and then lets the observer catch up. */
        private void onMoverWaits() {
            if (stalled && !observerKnowsTargetSlots()) {
                sourceSlotsAtWaits.add(view(source).self().slotCount());
                assertObserverServes();
                deliverStalledMessages();
            }
        }

        /** Opens the bus only until the observer knows the target's slots, so that it misses the next change again. */
        private void deliverStalledMessages() {
            try {
                for (FaultProxy proxy : busProxies.values()) {
                    proxy.setFault(NetworkFault.NONE);
                }
                await().until(this::observerKnowsTargetSlots);
                stallBus();
            } catch (IOException e) {
                throw new UncheckedIOException(e);
            }
        }
    }
}
