package dev.clockwise.mover.audit;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.inspect.Presence;
import dev.clockwise.inspect.StaleValues;
import dev.clockwise.inspect.client.BlockingNodeClient;
import dev.clockwise.inspect.client.NodeClientFactory;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/** What is stray, and what a removal must leave. Server a begins with one key of its own and one of b. */
class AuditTest {
    private final RedisServer first = RedisServer.start();
    private final RedisServer second = RedisServer.start("--requirepass", "s3cret");
    private final TestClient talk = first.connect();
    private final Node a = Node.of("a").withAddress("127.0.0.1:" + first.port());
    private final Node b = Node.of("b").withAddress("redis://:s3cret@127.0.0.1:" + second.port());
    private final Topology topology = Topology.of(a, b);
    private final String own = keysOf(a, 1).get(0);
    private final String stray = keysOf(b, 1).get(0);

    AuditTest() throws IOException, InterruptedException {
        ask("MSET " + own + " old " + stray + " old");
    }

    @AfterEach
    void stop() throws IOException {
        talk.close();
        first.close();
        second.close();
    }

    @Test
    void aDrainedNodeLosesBinaryAndEmptyKeysButNotItsFence() throws IOException {
        ask("SET clockwise:fence 1");
        byte[] set = {'S', 'E', 'T'};
        talk.call(set, new byte[] {-1, 0, '\r', '\n'}, set);
        talk.call(set, new byte[0], set);
        assertThat(remove(topology.with(a.withWeight(0)))).isEqualTo(new StrayKeyRemoval.Outcome(4, 4, null));
        assertThat(ask("KEYS *")).isEqualTo("*1\r\n$15\r\nclockwise:fence\r\n");
    }

    @Test
    void twoNodesAtDifferentAddressesCanBeOneServer() throws IOException {
        try (FaultProxy alias = FaultProxy.start(first.port());
                Audit audit = walk(topology.with(b.withAddress("127.0.0.1:" + alias.port())))) {
            assertThat(audit.serverResults())
                    .containsExactly(new Audit.ServerResult(List.of("a", "b"), 2, 0, 0, List.of(), true, null));
        }
    }

    @Test
    void nothingIsRemovedWithCopiesOrAReplicaOrAnUnreadNode() {
        assertThat(remove(topology.withReplicas(2)).stopReason()).contains("may be copies");
        assertThat(remove(topology.with(b.withAddress("127.0.0.1:" + second.port())))
                        .stopReason())
                .contains("\"b\" could not be read");
        ask("REPLICAOF 127.0.0.1 " + second.port());
        assertThat(remove(topology).stopReason()).contains("is a replica");
        assertThat(ask("DBSIZE")).isEqualTo(":2\r\n");
    }

    @Test
    void removalStopsIfAFenceRisesDuringConfirmation() {
        try (Audit audit = walk(topology)) {
            assertThat(audit.prepareRemoval(() -> true, true)
                            .run(() -> fence(2))
                            .stopReason())
                    .contains("fenced at version 2");
        }
        assertThat(ask("GET " + stray)).contains("old");
    }

    @Test
    void auditPassesTheFenceButKeepsTheCopiesOfAMove() {
        fence(20);
        Revision plain = Revision.of(20, topology);
        for (Revision revision : List.of(plain.thenCopying(topology), plain)) {
            try (Audit audit = Audit.run(
                    revision,
                    List::of,
                    Placement.of(topology),
                    1000,
                    options -> options.withConnectTimeout(Duration.ofSeconds(30)))) {
                assertThat(audit.prepareRemoval(() -> true, true)
                                .run(() -> true)
                                .removed())
                        .isEqualTo(revision.equals(plain) ? 1 : 0);
            }
        }
    }

    @Test
    void aWriteAfterTheLastCheckIsKept() {
        try (Audit audit = walk(topology)) {
            assertThat(audit.prepareRemoval(() -> ask("SET " + stray + " new").startsWith("+"), true)
                            .run(() -> true))
                    .isEqualTo(new StrayKeyRemoval.Outcome(0, 0, null));
        }
        assertThat(ask("GET " + stray)).contains("new");
    }

    @Test
    void removalStopsIfTheTopologyChangesBetweenBatches() {
        ask("MSET " + String.join(" old ", keysOf(b, 600)) + " old");
        try (Audit audit = walk(topology)) {
            StrayKeyRemoval.Outcome outcome = audit.prepareRemoval(
                            () -> ask("DBSIZE").equals(":601\r\n"), true)
                    .run(() -> true);
            assertThat(outcome.removed()).isEqualTo(BlockingNodeClient.BATCH_SIZE);
            assertThat(outcome.stopReason()).contains("has changed");
        }
    }

    @Test
    void removalStopsWhileARouterIsChangingTopology() {
        showPlate(Presence.CHANGING, 0);
        assertThat(remove(topology).stopReason()).contains("is changing");
    }

    @Test
    void keysThatAFallbackMayServeAreKept() {
        String rerouted = keysOf(b, 2).get(1);
        ask("SET " + rerouted + " new PX 600000");
        showPlate(Presence.roleOf(topology, a), 600_000);
        assertThat(remove(topology).removed()).isOne();
        assertThat(ask("GET " + rerouted)).contains("new");
    }

    @Test
    void servedValuesAreNotReportedAsStale() {
        Placement before = Placement.of(topology);
        Placement after = before.minus("b");
        List<Node> gaining = List.of(a);
        Duration patience = Duration.ofMinutes(1);
        try (NodeClientFactory nodes = NodeClientFactory.open(gaining, 1, options -> options)) {
            StaleValues.Search plain = new StaleValues.Search(nodes, before, after, Set.of(), () -> true);
            assertThat(plain.run(gaining, patience).found())
                    .containsExactly(new StaleValues.AffectedNode(a, 1, 2, true));
            assertThat(new StaleValues.Search(nodes, before, after, Set.of("b"), () -> true).run(gaining, patience))
                    .as("a stands in for b")
                    .isEqualTo(StaleValues.NONE);
            assertThat(new StaleValues.Search(
                                    nodes, before.with(b.withAddress(a.address())), after, Set.of(), () -> true)
                            .run(gaining, patience))
                    .as("one server")
                    .isEqualTo(StaleValues.NONE);
            StaleValues unchecked = new StaleValues(List.of(), List.of("a"));
            assertThat(new StaleValues.Search(nodes, before, after, Set.of(), () -> false).run(gaining, patience))
                    .as("seen after the change")
                    .isEqualTo(unchecked);
            showPlate(Presence.roleOf(after.topology(), a), 0);
            assertThat(plain.run(gaining, patience))
                    .as("another router was first")
                    .isEqualTo(unchecked);
        }
    }

    private boolean fence(long version) {
        try {
            talk.send("SET", Fence.KEY, Fence.encode(version, "earlier"));
            return talk.read()[0] == '+';
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void showPlate(String serves, long standInMillis) {
        ask("CLIENT SETNAME "
                + new Presence("router/0123abcd", serves, 1, standInMillis, "", null, true).toClientName());
    }

    private static Audit walk(Topology topology) {
        return Audit.run(
                Revision.of(topology),
                List::of,
                Placement.of(topology),
                1000,
                options -> options.withConnectTimeout(Duration.ofSeconds(30)));
    }

    private static StrayKeyRemoval.Outcome remove(Topology topology) {
        try (Audit audit = walk(topology)) {
            return audit.prepareRemoval(() -> true, true).run(() -> true);
        }
    }

    private static List<String> keysOf(Node node, int count) {
        Placement ring = Placement.ring("a", "b");
        return IntStream.range(0, 10_000)
                .mapToObj(i -> "k" + i)
                .filter(key -> ring.owner(key).id().equals(node.id()))
                .limit(count)
                .toList();
    }

    private String ask(String line) {
        try {
            return talk.call(line);
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
