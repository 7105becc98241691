package dev.clockwise.router.internal.identity;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.health.HealthProblem;
import dev.clockwise.router.internal.fence.ReservedKeys;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.internal.FixedTopologySource;
import java.io.IOException;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests server identity checks without replication. Routers store a mark on each server that records its fleet and
 * node. Each node's address is a proxy, which can be pointed at another server.
 */
@Tag("every-redis")
class StandaloneIdentityTest {

    private static final FleetOptions OPTIONS =
            TestFleet.routerOptions("test").withChecks(new Checks(Checks.SHORTEST, 2, 2));

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private RedisServer serverA;
    private RedisServer serverB;
    private FaultProxy addressA;
    private FaultProxy addressB;

    @BeforeEach
    void startServersWithUnmarkedData() throws Exception {
        serverA = startNonempty("--dir", fleet.folder().toString());
        serverB = startNonempty();
        addressA = fleet.add(FaultProxy.start(serverA.port()));
        addressB = fleet.add(FaultProxy.start(serverB.port()));
    }

    @Test
    @Tag("long")
    void swappedServersAreRejectedUntilTheAddressesAreCorrect() throws Exception {
        Router runningRouter = connectAndAwaitMarks(OPTIONS);
        redirect(addressA, serverB.port());
        redirect(addressB, serverA.port());

        for (Router router : List.of(runningRouter, connect(OPTIONS))) {
            awaitCauses(router, HealthCause.WRONG_SERVER, HealthCause.WRONG_SERVER);
            assertThatThrownBy(() -> write(router, "a"))
                    .hasMessageContaining("127.0.0.1:" + addressA.port() + " has the data of node \"b\"");
        }
        assertThat(call(serverB, "KEYS k*")).isEqualTo("*0\r\n");

        awaitWrite(connect(OPTIONS, node("a", addressB), node("b", addressA)), "a", serverA);
        redirect(addressA, serverA.port());
        awaitWrite(runningRouter, "a", serverA);
    }

    @Test
    void swappedServerStaysRejectedWhenANodeIsAdded() throws Exception {
        TestRouter router = fleet.newRouter(addressA.port(), addressB.port())
                .options(options -> options.withChecks(OPTIONS.checks()))
                .start();
        awaitMark(serverA, "a");
        awaitMark(serverB, "b");
        redirect(addressA, serverB.port());
        redirect(addressB, serverA.port());
        router.await("a", NodeState.DOWN);

        RedisServer serverC = fleet.startServer();
        router.serve(router.topology().plus(TestFleet.node("c", serverC.port())));

        awaitMark(serverC, "c");
        assertThatThrownBy(() -> router.awaitRepliesFrom("a")).hasMessageContaining("has the data of node \"b\"");
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    @Tag("long")
    void serverOfARemovedNodeIsRejectedAtAnotherNodesAddress(boolean emptied) throws Exception {
        TestRouter router = fleet.newRouter(addressA.port(), addressB.port())
                .options(options -> options.withChecks(OPTIONS.checks()))
                .start();
        awaitMark(serverA, "a");
        awaitMark(serverB, "b");
        router.serve(router.topology().minus("b"));
        awaitHealthChecks(serverA);
        if (emptied) {
            call(serverB, "DEL existing");
        }

        redirect(addressA, serverB.port());
        await().untilAsserted(() ->
                assertThatThrownBy(() -> router.awaitRepliesFrom("a")).hasMessageContaining(Verdict.REMOVED_NODE));

        redirect(addressA, serverA.port());
        await().ignoreExceptions().untilAsserted(() -> router.awaitRepliesFrom("a"));
    }

    @ParameterizedTest
    @ValueSource(strings = {"FLUSHALL", "DEL " + ReservedKeys.REPLICATION})
    @Tag("long")
    void lostMarkIsRestored(String command) throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS);
        call(serverA, "CONFIG SET maxmemory 1gb");
        call(serverA, "CONFIG SET maxmemory-policy allkeys-lru");
        call(serverA, command);
        addressA.resetAll();

        awaitWrite(router, "a", serverA);
        awaitMark(serverA, "a");
        awaitCauses(router);
    }

    @Test
    @Tag("long")
    void mistypedAddressDoesNotMakeAnUnrelatedServerTrusted() throws Exception {
        TestRouter router = fleet.newRouter(addressA.port(), addressB.port())
                .options(options -> options.withChecks(OPTIONS.checks()))
                .start();
        awaitMark(serverA, "a");
        RedisServer foreignServer = startNonempty();

        router.serve(router.revision().then(router.topology().with(TestFleet.node("b", foreignServer.port()))));

        await().until(() ->
                call(foreignServer, "EXISTS " + ReservedKeys.REPLICATION).equals(":1\r\n"));
        assertThat(router.fleet().identities().problems(router.fleet().table())).hasSize(1);
    }

    @Test
    @Tag("long")
    void fullServerIsMarked() throws Exception {
        call(serverA, "CONFIG SET maxmemory 1");

        awaitCauses(connectAndAwaitMarks(OPTIONS), HealthCause.NODE_REFUSES);
    }

    @ParameterizedTest
    @ValueSource(strings = {"-hgetall", "-hset", "-exists", "-info"})
    @Tag("long")
    void narrowAclNeitherStopsNorDegradesTheFleet(String rule) throws Exception {
        RedisServer replacement = startNonempty();
        for (RedisServer server : List.of(serverA, serverB, replacement)) {
            call(server, "ACL SETUSER default " + rule);
        }
        Router router = connect(OPTIONS);
        awaitWrite(router, "a", serverA);
        awaitHealthChecks(serverA);
        awaitCauses(router);

        redirect(addressA, replacement.port());
        awaitWrite(router, "a", replacement);
    }

    @Test
    @Tag("long")
    void promotedReplicaAndEmptyServerAreVerifiedByEveryRouter() throws Exception {
        List<Router> routers = List.of(connectAndAwaitMarks(OPTIONS), connect(OPTIONS));
        call(serverA, "CONFIG SET repl-diskless-sync-delay 0");
        RedisServer replica = fleet.startServer("--replicaof", "127.0.0.1", "" + serverA.port());
        awaitMark(replica, "a");
        call(replica, "REPLICAOF NO ONE");

        for (RedisServer nextServer : List.of(replica, startEmptyCache())) {
            redirect(addressA, nextServer.port());
            for (Router router : routers) {
                awaitWrite(router, "a", nextServer);
                awaitCauses(router);
            }
        }
    }

    @Test
    @Tag("long")
    void emptyServerThatWasBrieflyReachedThroughAnotherNodesAddressIsNotRejected() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS);
        RedisServer restartedB = startEmptyCache();
        redirect(addressA, restartedB.port());
        awaitWrite(router, "a", restartedB);
        awaitHealthChecks(restartedB);

        redirect(addressA, serverA.port());
        redirect(addressB, restartedB.port());

        awaitWrite(router, "b", restartedB);
        awaitCauses(router);
    }

    @Test
    @Tag("long")
    void nodesMayShareAServerUnderTwoAddresses() throws Exception {
        redirect(addressB, serverA.port());
        connect(OPTIONS);
        awaitMark(serverA, "a");
        awaitMark(serverA, "b");

        Router secondRouter = connect(OPTIONS);
        awaitWrite(secondRouter, "a", serverA);
        awaitWrite(secondRouter, "b", serverA);
    }

    @Test
    @Tag("long")
    void topologiesWithOverlappingIdsMayShareServers() throws Exception {
        connectAndAwaitMarks(OPTIONS);
        Router routerWithOtherIds = connect(OPTIONS, node("b", addressA), node("c", addressB));
        awaitMark(serverA, "b");

        awaitWrite(routerWithOtherIds, "b", serverA);
        awaitWrite(connect(OPTIONS), "b", serverB);
        awaitCauses(routerWithOtherIds);
    }

    @Test
    @Tag("long")
    void unknownServerIsServedAndReportedByRunningAndNewRouters() throws Exception {
        Router runningRouter = connectAndAwaitMarks(OPTIONS);
        RedisServer foreignServer = startNonempty();
        redirect(addressA, foreignServer.port());

        for (Router router : List.of(runningRouter, connect(OPTIONS))) {
            awaitWrite(router, "a", foreignServer);
            awaitCauses(router, HealthCause.UNVERIFIED_SERVER);
        }
        call(foreignServer, "FLUSHALL");
        awaitCauses(runningRouter);
    }

    @Test
    @Tag("long")
    void flushIsRefusedWhileAServerIsUnverified() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS);
        RedisServer foreignServer = startNonempty();
        redirect(addressA, foreignServer.port());
        awaitWrite(router, "a", foreignServer);
        awaitCauses(router, HealthCause.UNVERIFIED_SERVER);
        call(serverB, "SET kept 1");

        for (String flush : List.of("FLUSHALL", "FLUSHDB")) {
            assertThatThrownBy(() -> router.send(flush).join())
                    .hasMessageContainingAll("node \"a\"", "clockwise accept");
        }

        assertThat(call(foreignServer, "EXISTS existing")).isEqualTo(":1\r\n");
        assertThat(call(serverB, "EXISTS kept")).isEqualTo(":1\r\n");
    }

    @Test
    @Tag("long")
    void flushDuringTheHandshakeWithAnUnknownServerIsRefused() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS);
        RedisServer foreignServer = startNonempty();
        foreignServer.signal("STOP");
        int accepted = addressA.acceptedCount();
        int open = router.fleet().loops().size();
        redirect(addressA, foreignServer.port());
        await().until(() -> addressA.acceptedCount() >= accepted + open); // every connection is in its handshake

        CompletableFuture<?> flush = router.send("FLUSHALL");
        foreignServer.signal("CONT");

        assertThatThrownBy(flush::join).isInstanceOf(CompletionException.class);
        assertThat(call(foreignServer, "EXISTS existing")).isEqualTo(":1\r\n");
    }

    @Test
    @Tag("long")
    void serverOfAnotherFleetWithTheSameIdsIsReported() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS);
        RedisServer otherFleetServer = startNonempty();
        connect(OPTIONS, TestFleet.node("a", otherFleetServer.port()), TestFleet.node("b", otherFleetServer.port()));
        awaitMark(otherFleetServer, "a");

        redirect(addressA, otherFleetServer.port());

        awaitCauses(router, HealthCause.UNVERIFIED_SERVER);
    }

    @Test
    @Tag("long")
    void startingRouterReportsTheServerWhoseFleetIdDiffersFromTheOthers() throws Exception {
        RedisServer serverC = startNonempty();
        RedisServer otherFleetServer = startNonempty();
        Node[] nodes = {node("a", addressA), node("b", addressB), TestFleet.node("c", serverC.port())};
        Router firstRouter = connect(OPTIONS, nodes);
        Router otherFleetRouter = connect(
                OPTIONS,
                TestFleet.nodes(Collections.nCopies(3, otherFleetServer.port())).toArray(Node[]::new));
        awaitMark(serverB, "b");
        awaitMark(serverC, "c");
        awaitMark(otherFleetServer, "a");
        firstRouter.close();
        otherFleetRouter.close();

        redirect(addressA, otherFleetServer.port());

        awaitCauses(connect(OPTIONS, nodes), HealthCause.UNVERIFIED_SERVER);
    }

    @Test
    @Tag("long")
    void sharingOneServerWithAnotherTopologyDoesNotVerifyItsOtherServers() throws Exception {
        RedisServer unsharedServer = startNonempty();
        connect(OPTIONS, node("x", addressB), TestFleet.node("y", unsharedServer.port()));
        awaitMark(serverB, "x");
        awaitMark(unsharedServer, "y");
        Router router = connectAndAwaitMarks(OPTIONS);
        call(serverB, "CONFIG RESETSTAT");
        // Wait until the routers have read the shared server's mark at least ten times.
        await().until(() -> call(serverB, "INFO commandstats").matches("(?s).*hgetall:calls=\\d\\d.*"));

        redirect(addressA, unsharedServer.port());

        awaitCauses(router, HealthCause.UNVERIFIED_SERVER);
    }

    @Test
    @Tag("long")
    void nodesThatEndUpOnTheSameEmptyServerAreReported() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS);
        RedisServer restartedB = startEmptyCache();
        redirect(addressA, restartedB.port());
        redirect(addressB, restartedB.port());
        awaitCauses(router, HealthCause.UNVERIFIED_SERVER, HealthCause.UNVERIFIED_SERVER);

        redirect(addressA, serverA.port());
        awaitCauses(router);
    }

    @Test
    @Tag("long")
    void rerouteFlushesARestoredServerButNotAnUnknownOne() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS.withPolicy(FailurePolicy.REROUTE));
        call(serverA, "SAVE");
        redirect(addressA, FreePorts.take());
        awaitWrite(router, "a", serverB);
        String megabyte = "k".repeat(1 << 20);
        for (int i = 0; i < 65; i++) { // more than the 64 MiB of key names that the router tracks
            router.delete(keyOf(router, "a", i + megabyte)).join();
        }

        RedisServer foreignServer = startNonempty();
        redirect(addressA, foreignServer.port());
        awaitCauses(router, HealthCause.WRONG_SERVER);
        assertThat(call(foreignServer, "DBSIZE")).isEqualTo(":1\r\n");
        awaitWrite(router, "a", serverB);

        RedisServer restoredServer = fleet.startServer("--dir", fleet.folder().toString());
        redirect(addressA, restoredServer.port());
        awaitWrite(router, "a", restoredServer);
        assertThat(call(restoredServer, "EXISTS existing")).isEqualTo(":0\r\n");
    }

    @Test
    @Tag("long")
    void rerouteDeletesOnlyItsTrackedKeysOnAnUnknownServer() throws Exception {
        Router router = connectAndAwaitMarks(OPTIONS.withPolicy(FailurePolicy.REROUTE));
        redirect(addressA, FreePorts.take());
        awaitWrite(router, "a", serverB);
        RedisServer foreignServer = startNonempty();
        call(foreignServer, "SET " + keyOf(router, "a", "k") + " stale");

        redirect(addressA, foreignServer.port());

        await().until(() -> call(foreignServer, "KEYS k*").equals("*0\r\n"));
        assertThat(call(foreignServer, "EXISTS existing")).isEqualTo(":1\r\n");
    }

    private RedisServer startNonempty(String... options) throws Exception {
        RedisServer server = fleet.add(RedisServer.start(options));
        call(server, "SET existing 1");
        return server;
    }

    private static Node node(String id, FaultProxy address) {
        return TestFleet.node(id, address.port());
    }

    private Router connect(FleetOptions options) {
        return connect(options, node("a", addressA), node("b", addressB));
    }

    /** Starts a server that may evict any key, so that routers do not report its missing data. */
    private RedisServer startEmptyCache() throws Exception {
        return fleet.startServer("--maxmemory", "1gb", "--maxmemory-policy", "allkeys-lru");
    }

    private Router connect(FleetOptions options, Node... nodes) {
        return fleet.add(Router.connect(new FixedTopologySource(Topology.of(nodes)), options));
    }

    private Router connectAndAwaitMarks(FleetOptions options) {
        Router router = connect(options);
        awaitMark(serverA, "a");
        awaitMark(serverB, "b");
        return router;
    }

    private static void awaitMark(RedisServer server, String id) {
        await().untilAsserted(() -> assertThat(call(server, "HGETALL " + ReservedKeys.REPLICATION))
                .contains(" " + id + "\r\n$9\r\nconfirmed"));
    }

    /** Waits for several health checks, each of which may update the mark or change the verdict on the server. */
    private static void awaitHealthChecks(RedisServer server) throws IOException {
        try (TestClient monitor = server.connect()) {
            monitor.call("MONITOR");
            int pings = 0;
            while (pings < 5) {
                pings += new String(monitor.read(), UTF_8).contains("\"PING\"") ? 1 : 0;
            }
        }
    }

    private static void redirect(FaultProxy address, int port) throws IOException {
        address.setTarget(port);
        address.resetAll();
    }

    private static String keyOf(Router router, String id, String prefix) {
        return IntStream.range(0, 1000)
                .mapToObj(i -> prefix + i)
                .filter(key ->
                        router.fleet().table().placement().owner(key).id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static void write(Router router, String id) {
        router.set(keyOf(router, id, "k"), "written").join();
    }

    /** Waits until a write to a key of the given node arrives at the expected server. */
    private static void awaitWrite(Router router, String id, RedisServer expectedServer) {
        await().ignoreExceptions().untilAsserted(() -> {
            write(router, id);
            assertThat(call(expectedServer, "DEL " + keyOf(router, id, "k"))).isEqualTo(":1\r\n");
            write(router, id);
        });
    }

    /** Waits until the router reports exactly these problems. Without causes, waits until it reports none. */
    private static void awaitCauses(Router router, HealthCause... causes) {
        await().untilAsserted(() -> assertThat(router.health().problems())
                .extracting(HealthProblem::cause)
                .isEqualTo(List.of(causes)));
    }

    private static String call(RedisServer server, String line) throws IOException {
        try (TestClient client = server.connect()) {
            return client.call(line);
        }
    }
}
