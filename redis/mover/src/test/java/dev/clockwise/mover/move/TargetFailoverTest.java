package dev.clockwise.mover.move;

import static dev.clockwise.router.testing.WatchedPrimary.ask;
import static dev.clockwise.router.testing.WatchedPrimary.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.WatchedPrimary;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicBoolean;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves to a target that has Redis' own replicas, and may fail over during the move. */
@Tag("long")
class TargetFailoverTest {

    private static final int DOWN_AFTER_MILLIS = 60_000;

    @TempDir
    private Path folder = Path.of("");

    @Test
    void aFailoverOfTheTargetRestartsTheCopy() throws Exception {
        try (RedisServer sourceServer = RedisServer.start();
                WatchedPrimary group = new WatchedPrimary(folder, DOWN_AFTER_MILLIS);
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(TestFleet.node('a', sourceServer.port())));
                TestClient client = fleet.openClient();
                TopologySource source = TopologySource.open(fleet.file())) {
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

            MoveOutcome outcome = move(source, fleet.topology().plus(group.node("b")), faults);

            assertThat(outcome.problem()).isNull();
            assertThat(outcome.attempts()).isGreaterThan(1);
            assertThat(outcome.removed()).isPositive();
            for (int i = 0; i < 200; i++) {
                assertThat(client.call("GET k" + i)).endsWith("\n" + i + "\r\n");
            }
        }
    }

    @Test
    void originalsStayUntilTheTargetsReplicaHasTheLastChange() throws Exception {
        try (RedisServer sourceServer = RedisServer.start();
                RedisServer target = RedisServer.start("--repl-diskless-sync-delay", "0");
                FaultProxy link = FaultProxy.start(target.port());
                RedisServer replica = RedisServer.start("--replicaof", "127.0.0.1", "" + link.port());
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(TestFleet.node('a', sourceServer.port())));
                TopologySource source = TopologySource.open(fleet.file())) {
            WatchedPrimary.awaitStream(target, replica);
            ask(sourceServer, "SET key early");
            List<String> replicaValuesAtRemoval = new CopyOnWriteArrayList<>();
            MoveListener faults = new MoveListener() {
                @Override
                public void onStep(Step step) {
                    try {
                        if (step == Step.HOLD) {
                            link.setFault(NetworkFault.slow(Duration.ofMillis(400), 1 << 20));
                            ask(sourceServer, "SET key late");
                        } else if (step == Step.REMOVE) {
                            replicaValuesAtRemoval.add(ask(replica, "GET key"));
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                }
            };

            MoveOutcome outcome = move(source, fleet.topology().with(TestFleet.node('a', target.port())), faults);

            assertThat(outcome.problem()).isNull();
            assertThat(replicaValuesAtRemoval).containsExactly("$4\r\nlate\r\n");
        }
    }

    @Test
    void aReplicaThatTheCopyHasDisconnectedIsWaitedFor() throws Exception {
        try (RedisServer sourceServer = RedisServer.start();
                RedisServer target = RedisServer.start("--repl-diskless-sync-delay", "0");
                FaultProxy link = FaultProxy.start(target.port());
                RedisServer replica = RedisServer.start("--replicaof", "127.0.0.1", "" + link.port());
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(TestFleet.node('a', sourceServer.port())));
                TopologySource source = TopologySource.open(fleet.file())) {
            WatchedPrimary.awaitStream(target, replica);
            ask(sourceServer, "SET key value");
            MoveListener faults = new MoveListener() {
                @Override
                public void onStep(Step step) {
                    if (step == Step.COPY) {
                        injectFault(link, NetworkFault.REFUSING);
                        until(() -> ask(target, "INFO replication").contains("connected_slaves:0"));
                        CompletableFuture.delayedExecutor(2, TimeUnit.SECONDS)
                                .execute(() -> injectFault(link, NetworkFault.NONE));
                    }
                }
            };

            MoveOutcome outcome = move(source, fleet.topology().with(TestFleet.node('a', target.port())), faults);

            assertThat(outcome.problem()).isNull();
            assertThat(ask(replica, "GET key")).isEqualTo("$5\r\nvalue\r\n");
        }
    }

    @Test
    void aTargetThatIsDemotedBehindItsAddressRestartsTheCopy() throws Exception {
        try (RedisServer sourceServer = RedisServer.start();
                RedisServer oldPrimary = RedisServer.start();
                RedisServer successor = RedisServer.start();
                FaultProxy proxy = FaultProxy.start(oldPrimary.port());
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(TestFleet.node('a', sourceServer.port())));
                TopologySource source = TopologySource.open(fleet.file())) {
            ask(sourceServer, "SET key value");
            AtomicBoolean demoted = new AtomicBoolean();
            MoveListener faults = new MoveListener() {
                @Override
                public void onStep(Step step) {
                    if (step == Step.COPY && !demoted.getAndSet(true)) {
                        until(() -> ask(oldPrimary, "REPLICAOF 127.0.0.1 " + successor.port())
                                .startsWith("+OK"));
                        proxy.setTarget(successor.port());
                    }
                }
            };

            MoveOutcome outcome = move(source, fleet.topology().with(TestFleet.node('a', proxy.port())), faults);

            assertThat(outcome.problem()).isNull();
            assertThat(ask(successor, "GET key")).isEqualTo("$5\r\nvalue\r\n");
        }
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
                source,
                MoveOptions.of("move").withRouterTimeout(Duration.ofSeconds(10)).withListener(faults))) {
            return mover.move(source.current().topology(), after);
        }
    }
}
