package dev.clockwise.mover.move;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.time.Duration;
import java.util.HashMap;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests a whole move while a client has stopped reading its replies. */
@Tag("long")
class SlowClientMoveTest extends GatedRouterTestBase {

    private static final int COUNTERS = 30;

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void moveDoesNotWaitForAStalledClient(boolean replicated) throws Exception {
        if (replicated) {
            fleet.startReplicated(2, 2);
        } else {
            fleet.writeTopology(Revision.of(TestFleet.ring(fleet.startNodes(2))));
        }
        TopologySource source = TopologySource.open(fleet.topologyFile());
        Topology before = source.current().topology();
        Topology after = before.plus(fleet.startNode("c"));
        startRouter(source);
        GatedClient slow = newClient();
        slow.roundTrips("SETRANGE large 999999 x;");
        slow.stopReading();
        slow.send(repeat(60, "GET large;") + "INCR {large}n;");

        MoveOptions options =
                MoveOptions.of("move").withRouterTimeout(Waits.TIMEOUT).withNodeOptions(TestFleet::withLongTimeouts);
        Mover mover = fleet.add(Mover.open(source, options));
        CompletableFuture<MoveOutcome> move = CompletableFuture.supplyAsync(
                () -> replicated ? mover.replicate(before, after) : mover.move(before, after),
                task -> new Thread(task).start());
        Map<Long, GatedClient> writersByVersion = new HashMap<>();
        while (!move.isDone()) {
            writersByVersion.computeIfAbsent(router.fleet().table().version(), version -> {
                GatedClient writer = newClient();
                writer.send(repeat(COUNTERS, "INCR n#;"));
                return writer;
            });
            network.advance(Duration.ofMillis(1));
            network.roundTrip();
            Thread.sleep(2);
        }
        MoveFixture.assertOutcome(MoveOutcome.Status.MOVED, move.join());
        assertThat(slow.spooledBytes()).isPositive();

        slow.resumeReading();
        network.idle(Duration.ofSeconds(1));
        assertThat(slow.replies())
                .filteredOn(reply -> reply.startsWith("$1000000 "))
                .hasSize(60);
        for (GatedClient writer : writersByVersion.values()) {
            assertThat(writer.replies()).allMatch(reply -> reply.startsWith(":"));
        }
        GatedClient reader = newClient();
        reader.send(repeat(COUNTERS, "INCRBY n# 0;"));
        assertThat(reader.replies()).containsOnly(":" + writersByVersion.size());
    }
}
