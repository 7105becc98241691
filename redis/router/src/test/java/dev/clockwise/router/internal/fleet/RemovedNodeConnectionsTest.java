package dev.clockwise.router.internal.fleet;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.testing.GatedRouterTestBase;
import dev.clockwise.router.testing.SteeredSource;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.wire.resp.Value;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A router must leave a removed server alone, even if a task that started before the removal still uses it. */
@SuppressWarnings("NullAway.Init") // set before each test
class RemovedNodeConnectionsTest extends GatedRouterTestBase {

    private SteeredSource source;
    private Node b;
    private int port;

    @BeforeEach
    void start() throws Exception {
        List<Node> nodes = fleet.startNodes(2);
        b = nodes.get(1);
        port = fleet.server("b").port();
        source = new SteeredSource(Revision.of(TestFleet.ring(nodes)));
        startRouter(source);
    }

    @Test
    void pollOfTrackingClientsThatSpansTheCutoverLeavesNoConnection() throws Exception {
        connectToB();
        serve(source.current().thenCopying(source.current().topology().minus("b")));
        network.suspend(port);
        network.idleUntil(() -> network.waiting("info") > 0);
        TestClient mover = fleet.add(fleet.server("b").connect());
        mover.call("CLIENT TRACKING ON");

        serve(source.current().thenSwitched());
        network.resume(port);
        network.idle(Duration.ofSeconds(5));

        assertThat(fleet.callNode("b", "CLIENT LIST")).doesNotContain("name=gated");
    }

    @Test
    void lateCallIsAnsweredBeforeItsConnectionCloses() throws Exception {
        remove();
        connectToB();
        network.suspend(port);
        CompletableFuture<Value> reply = pingB();
        network.idle(Duration.ofSeconds(3));

        network.resume(port);
        network.idle(Duration.ofSeconds(5));

        assertThat(reply).isCompleted();
        assertThat(fleet.callNode("b", "CLIENT LIST")).doesNotContain("name=gated");
    }

    @Test
    void callThatAwaitsAHandshakeIsAnsweredIfItsNodeIsRenamed() throws Exception {
        serve(source.current()
                .thenCopying(source.current().topology().minus("b").plus(TestFleet.node("renamed", port))));
        network.suspend(port);
        NodeConnection connection = router.fleet().controlLoop().connections().shared(b, RedisProtocol.RESP3);
        CompletableFuture<Value> reply = connection.client().execute("PING");

        serve(source.current().thenSwitched());
        network.resume(port);
        network.idle(Duration.ofSeconds(5));

        assertThat(reply).isCompleted();
        assertThat(connection.isReady()).as("the connection is still open").isFalse();
    }

    @Test
    void routerDoesNotReconnectToARemovedServer() throws Exception {
        remove();
        connectToB();
        network.idle(Duration.ofSeconds(5));

        int opened = network.openedConnections();
        network.breakConnections(false);
        network.idle(Duration.ofSeconds(5));

        assertThat(network.openedConnections()).isGreaterThan(opened);
        assertThat(fleet.callNode("b", "CLIENT LIST")).doesNotContain("name=gated");
    }

    @Test
    void routerStopsReconnectingToARemovedNodeThatIsDown() throws Exception {
        remove();
        network.failConnects(0, port, new IOException("Connection refused"));
        CompletableFuture<Value> reply = pingB();
        network.idle(Duration.ofSeconds(5));
        int failed = network.failedConnects();

        network.idle(Duration.ofSeconds(30));

        assertThat(reply).isCompletedExceptionally();
        assertThat(network.failedConnects()).isEqualTo(failed);
        assertThat(router.fleet().controlLoop().mayHaveOutage()).isFalse();
    }

    @Test
    void closedRouterLeavesNoConnection() throws Exception {
        router.close();
        connectToB();

        network.idle(Duration.ofSeconds(5));

        assertThat(network.openConnections()).isZero();
    }

    private void remove() throws IOException {
        serve(source.current().thenCopying(source.current().topology().minus("b")));
        serve(source.current().thenSwitched());
    }

    private void connectToB() throws IOException {
        CompletableFuture<Value> reply = pingB();
        network.idleUntil(reply::isDone);
        assertThat(reply).isCompleted();
    }

    private CompletableFuture<Value> pingB() {
        return router.fleet().controlLoop().connections().shared(b).client().execute("PING");
    }

    private void serve(Revision next) throws IOException {
        source.nextAnswer().complete(next);
        var unused = source.read();
        network.idleUntil(() -> router.fleet().controlLoop().adoptedTable().version() == next.version());
    }
}
