package dev.clockwise.mover.move;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.MonitoredPrimary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Moves to a target that has Redis' own replicas, and may fail over during the move. */
@Tag("long")
class TargetFailoverTest {

    private static final int DOWN_AFTER_MILLIS = 60_000;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void aFailoverOfTheTargetRestartsTheCopy() throws Exception {
        RedisServer sourceServer = fleet.startServer();
        MonitoredPrimary group = new MonitoredPrimary(fleet, DOWN_AFTER_MILLIS);
        TestRouter router = fleet.startRouter(List.of(TestFleet.node("a", sourceServer.port())));
        TestClient client = router.openClient();
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        for (int i = 0; i < 200; i++) {
            client.call("SET k" + i + " " + i);
        }
        RedisServer oldPrimary = group.primary();
        AtomicBoolean failed = new AtomicBoolean();
        MoveListener faults = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == Step.COMPARE && !failed.getAndSet(true)) {
                    group.failOver();
                    until(() -> !group.primary().equals(oldPrimary));
                }
            }
        };

        MoveOutcome outcome = move(source, router.topology().plus(group.node("b")), faults);

        assertThat(outcome.problem()).isNull();
        assertThat(outcome.attempts()).isGreaterThan(1);
        assertThat(outcome.removed()).isPositive();
        for (int i = 0; i < 200; i++) {
            assertThat(client.call("GET k" + i)).endsWith("\n" + i + "\r\n");
        }
    }

    @Test
    void originalsStayUntilTheTargetsReplicaHasTheLastChange() throws Exception {
        RedisServer sourceServer = fleet.startServer();
        RedisServer target = fleet.startServer("--repl-diskless-sync-delay", "0");
        FaultProxy link = fleet.add(FaultProxy.start(target.port()));
        RedisServer replica = fleet.startServer("--replicaof", "127.0.0.1", "" + link.port());
        TestRouter router = fleet.startRouter(List.of(TestFleet.node("a", sourceServer.port())));
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        MonitoredPrimary.awaitStream(target, replica);
        sourceServer.call("SET key early");
        List<String> replicaValuesAtRemoval = new CopyOnWriteArrayList<>();
        MoveListener faults = new MoveListener() {
            @Override
            public void onStep(Step step) {
                try {
                    if (step == Step.HOLD) {
                        link.setFault(NetworkFault.slow(Duration.ofMillis(400), 1 << 20));
                        sourceServer.call("SET key late");
                    } else if (step == Step.REMOVE) {
                        replicaValuesAtRemoval.add(replica.call("GET key"));
                    }
                } catch (IOException e) {
                    throw new UncheckedIOException(e);
                }
            }
        };

        MoveOutcome outcome = move(source, router.topology().with(TestFleet.node("a", target.port())), faults);

        assertThat(outcome.problem()).isNull();
        assertThat(replicaValuesAtRemoval).containsExactly("$4\r\nlate\r\n");
    }

    @Test
    void aReplicaThatTheCopyHasDisconnectedIsWaitedFor() throws Exception {
        RedisServer sourceServer = fleet.startServer();
        RedisServer target = fleet.startServer("--repl-diskless-sync-delay", "0");
        FaultProxy link = fleet.add(FaultProxy.start(target.port()));
        RedisServer replica = fleet.startServer("--replicaof", "127.0.0.1", "" + link.port());
        TestRouter router = fleet.startRouter(List.of(TestFleet.node("a", sourceServer.port())));
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        MonitoredPrimary.awaitStream(target, replica);
        sourceServer.call("SET key value");
        MoveListener faults = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == Step.COPY) {
                    injectFault(link, NetworkFault.REFUSING);
                    until(() -> target.call("INFO replication").contains("connected_slaves:0"));
                    CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
                            .execute(() -> injectFault(link, NetworkFault.NONE));
                }
            }
        };

        MoveOutcome outcome = move(source, router.topology().with(TestFleet.node("a", target.port())), faults);

        assertThat(outcome.problem()).isNull();
        assertThat(replica.call("GET key")).isEqualTo("$5\r\nvalue\r\n");
    }

    @Test
    void aTargetThatIsDemotedBehindItsAddressRestartsTheCopy() throws Exception {
        RedisServer sourceServer = fleet.startServer();
        RedisServer oldPrimary = fleet.startServer();
        RedisServer successor = fleet.startServer();
        FaultProxy proxy = fleet.add(FaultProxy.start(oldPrimary.port()));
        TestRouter router = fleet.startRouter(List.of(TestFleet.node("a", sourceServer.port())));
        TopologySource source = fleet.add(TopologySource.open(fleet.topologyFile()));
        sourceServer.call("SET key value");
        AtomicBoolean demoted = new AtomicBoolean();
        MoveListener faults = new MoveListener() {
            @Override
            public void onStep(Step step) {
                if (step == Step.COPY && !demoted.getAndSet(true)) {
                    until(() -> oldPrimary
                            .call("REPLICAOF 127.0.0.1 " + successor.port())
                            .startsWith("+OK"));
                    proxy.setTarget(successor.port());
                }
            }
        };

        MoveOutcome outcome = move(source, router.topology().with(TestFleet.node("a", proxy.port())), faults);

        assertThat(outcome.problem()).isNull();
        assertThat(successor.call("GET key")).isEqualTo("$5\r\nvalue\r\n");
    }

    private static void injectFault(FaultProxy link, NetworkFault fault) {
        try {
            link.setFault(fault);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private static MoveOutcome move(TopologySource source, Topology after, MoveListener faults) {
        try (Mover mover = Mover.open(
                source, MoveOptions.of("move").withRouterTimeout(Waits.TIMEOUT).withListener(faults))) {
            return mover.move(source.current().topology(), after);
        }
    }
}
