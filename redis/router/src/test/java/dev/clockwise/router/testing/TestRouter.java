package dev.clockwise.router.testing;

import static dev.clockwise.testkit.Waits.eventually;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.command.session.RedisClient;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.fleet.Fleet;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Revision;
import java.io.EOFException;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.Predicate;

/** A running router of a {@link TestFleet}. Its waits return once every event loop has reached the state. */
public class TestRouter implements AutoCloseable {
    protected final TestFleet testFleet;
    private final TestListener listener;
    private final AtomicBoolean closed = new AtomicBoolean();

    public TestRouter(TestFleet testFleet, TestListener listener) {
        this.testFleet = testFleet;
        this.listener = listener;
    }

    public RedisRouter redisRouter() {
        return listener.router();
    }

    public Fleet fleet() {
        return redisRouter().fleet();
    }

    public TopologySource source() {
        return listener.source();
    }

    public Path topologyFile() {
        return testFleet.topologyFile();
    }

    public int port() {
        return listener.port();
    }

    /** Opens a connection, which the fleet closes. */
    public TestClient openClient() throws IOException {
        return testFleet.add(new TestClient(port()));
    }

    /** Returns the document that the router serves. */
    public Revision revision() {
        return fleet().table().revision();
    }

    public Topology topology() {
        return revision().topology();
    }

    public String owner(String key) {
        return fleet().table().placement().owner(key).id();
    }

    public List<String> keysWithDifferentOwners() {
        for (int i = 1; ; i++) {
            if (!owner("k0").equals(owner("k" + i))) {
                return List.of("k0", "k" + i);
            }
        }
    }

    /** Publishes a topology, and waits until the router serves it. */
    public void serve(Topology next) throws IOException {
        publish(Revision.of(next));
        awaitEveryLoop(loop -> loop.table().topology().epoch() >= next.epoch());
    }

    public void serve(Revision next) throws IOException {
        publish(next);
        awaitVersion(next.version());
    }

    /** Publishes a revision and triggers a reload, without waiting for the router. */
    public void publish(Revision next) throws IOException {
        testFleet.publishTopology(next);
        ((StoreSource) source()).refresh();
    }

    public void awaitVersion(long version) {
        awaitEveryLoop(loop -> loop.table().version() >= version);
    }

    /** Waits until every event loop has connected to every node, or has failed to. */
    public void awaitReady() {
        awaitEveryLoop(loop -> loop.table().active().stream()
                .flatMap(node -> loop.connections().existingShared(node).stream())
                .allMatch(connection -> connection.isReady() || connection.isDown()));
    }

    /** Waits until the router reports a node's state, and every event loop has adopted the resulting table.  */
    public void await(String id, NodeState state) {
        eventually(() -> assertThat(fleet().statuses())
                .anyMatch(status -> status.node().id().equals(id) && status.state() == state));
        awaitVersion(revision().version());
    }

    /** Waits until every event loop has seen its connections to a killed server close. */
    public void awaitDisconnected(int serverPort) {
        awaitEveryLoop(loop -> loop.table().active().stream()
                .filter(node -> NodeAddress.of(node).port() == serverPort)
                .flatMap(node -> loop.connections().existingShared(node).stream())
                .noneMatch(NodeConnection::isReady));
    }

    /** Waits until every event loop has failed to reconnect to the server at a port. */
    public void awaitOutage(int serverPort) {
        awaitEveryLoop(loop -> loop.table().active().stream()
                .anyMatch(node -> NodeAddress.of(node).port() == serverPort && loop.outageOf(node) != null));
    }

    /** Waits until a node has answered all commands sent to its current address. */
    public void awaitRepliesFrom(String id) {
        Node node = topology().node(id).orElseThrow();
        fleet().inEachLoop(loop -> loop.connections()
                        .shared(node)
                        .client()
                        .send(TestClient.splitArguments("PING"))
                        .thenRun(() -> {}))
                .join();
    }

    private void awaitEveryLoop(Predicate<FleetLoop> condition) {
        for (FleetLoop loop : fleet().loops()) {
            until(() -> loop.eventLoop().submit(() -> condition.test(loop)).get());
        }
    }

    /** Returns the number of requests that the router has read from its connected clients. */
    public long requests() {
        return redisRouter().clients().all().stream()
                .map(RedisClient::session)
                .mapToLong(session -> CompletableFuture.supplyAsync(
                                session.requests()::count, session.loop().eventLoop())
                        .join())
                .sum();
    }

    /** Stops the router. Idempotent. */
    /** Repeats a command until its reply starts with a text, on a new connection each time, as an outage can close one. */
    public void awaitReply(String line, String expectedStart) {
        Waits.until(() -> {
            try (TestClient client = new TestClient(port())) {
                return client.call(line).startsWith(expectedStart);
            } catch (EOFException closed) {
                return false;
            }
        });
    }

    /** Waits until the router's reason for a node's state contains a text. */
    public void awaitReason(String id, String text) {
        Waits.until(() -> fleet().statuses().stream()
                .anyMatch(
                        status -> status.node().id().equals(id) && status.why().contains(text)));
    }

    @Override
    public void close() {
        if (closed.compareAndSet(false, true)) {
            listener.stop().run();
            source().close();
        }
    }
}
