package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests moves with a lagging router, which is simulated by connections with a router's client names. */
@Tag("long")
class SlowRouterTest {
    private static final String ROUTER = "slow/0123abcd";

    @TempDir
    Path folder;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void slowRouterIsWaitedFor(boolean replicated) throws Exception {
        MoveOutcome outcome = move(replicated, true, Duration.ofMillis(100), Duration.ofSeconds(2));
        assertThat(outcome.problem()).isNull();
        assertThat(outcome.notes()).singleElement().asString().contains("waiting", ROUTER);
    }

    @Test
    void routerOfAnotherTopologyIsNotWaitedFor() throws Exception {
        MoveOutcome outcome = move(true, false, Duration.ofMillis(10), Duration.ofHours(1));
        assertThat(outcome.problem()).contains("no router follows", ROUTER);
        assertThat(outcome.notes()).isEmpty();
    }

    @Test
    void routerThatFollowsACopyOfTheFileStopsEvenAForcedMove() throws Exception {
        MoveOutcome outcome = move(false, true, Duration.ofMillis(10), Duration.ofHours(1));
        assertThat(outcome.status()).isEqualTo(MoveOutcome.Status.FAILED);
        assertThat(outcome.problem()).contains(ROUTER, "another copy of the file", "--patience");
    }

    private MoveOutcome move(boolean replicated, boolean sameTopology, Duration routerTimeout, Duration lag)
            throws Exception {
        try (RedisServer serverA = RedisServer.start();
                RedisServer serverB = RedisServer.start();
                TestClient dataConnection = serverA.connect();
                TestClient presenceConnection = serverA.connect()) {
            Node a = Node.of("a").withAddress("127.0.0.1:" + serverA.port());
            Topology before = Topology.of(a, Node.of("b").withAddress("127.0.0.1:" + serverB.port()));
            Path file = Files.writeString(
                    folder.resolve("topology.yaml"), TopologyDocument.write(before, DocumentFormat.YAML));
            String role = Presence.roleOf(sameTopology ? before : Topology.of(a), a);
            presenceConnection.call(
                    "CLIENT SETNAME " + new Presence(ROUTER, role, 1, 0, "", true, true).toClientName());
            dataConnection.call("CLIENT SETNAME " + ROUTER + ",version:1");
            // The lag ends when the connection stops reporting version 1.
            FutureTask<String> endLag = new FutureTask<>(() -> dataConnection.call("CLIENT SETNAME " + ROUTER));
            CompletableFuture.delayedExecutor(lag.toMillis(), TimeUnit.MILLISECONDS)
                    .execute(endLag);
            try (TopologySource source = TopologySource.open(file);
                    Mover mover = Mover.open(
                            source,
                            MoveOptions.of("move")
                                    .withRouterTimeout(routerTimeout)
                                    .withForce(true))) {
                return replicated
                        ? mover.replicate(before, before.withReplicas(2))
                        : mover.move(before, before.minus("b"));
            } finally {
                endLag.cancel(false);
            }
        }
    }
}
