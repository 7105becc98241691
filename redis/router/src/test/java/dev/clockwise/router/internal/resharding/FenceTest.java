package dev.clockwise.router.internal.resharding;

import static dev.clockwise.router.testing.OnTwoServers.setFence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.connection.Dialer;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fence.Fence;
import dev.clockwise.router.internal.fence.Fencing;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.node.Handshake;
import dev.clockwise.router.internal.sentinel.Sentinels;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.SteeredSource;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.internal.file.FileStore;
import dev.clockwise.wire.internal.reply.RespConversions;
import dev.clockwise.wire.resp.Value;
import io.netty.channel.EventLoop;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Checks that a fence blocks routers that missed a topology change, and never blocks up-to-date routers. Routers start
 * at version 3 and read the fence with GETRANGE. {@code SteeredSource.away()} makes the store unreachable.
 */
@Tag("every-redis")
@Tag("long")
class FenceTest {
    private static final String OK = "+OK\r\n";
    private static final NodeOptions LONG_TIMEOUTS =
            NodeOptions.of("test").withConnectTimeout(Waits.TIMEOUT).withReplyTimeout(Waits.TIMEOUT);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final EventLoops loops = EventLoops.start("fence", 1);
    private final RedisServer node = fleet.startServer();
    private final TestClient direct = node.connect();

    FenceTest() throws IOException, InterruptedException {}

    @AfterEach
    void stop() throws IOException {
        loops.close();
        direct.close();
        node.close();
    }

    private static void setRawFence(TestClient server, String value) throws IOException {
        server.send(TestClient.request(
                RespConversions.toArgument("SET"),
                RespConversions.toArgument(Fence.KEY),
                RespConversions.toArgument(value)));
        assertThat(server.read()).isEqualTo(RespConversions.toArgument(OK));
    }

    private Path writeTopology(long epoch) throws IOException {
        return writeTopology(Topology.of(TestFleet.node("a", node.port())).withEpoch(epoch));
    }

    private Path writeTopology(Topology topology) throws IOException {
        return Files.writeString(
                fleet.folder().resolve("topology.yaml"), TopologyDocument.write(topology, DocumentFormat.YAML));
    }

    /** A source at epoch 3 that does not notice changes by itself. */
    private StoreSource openFileSource() throws IOException {
        return StoreSource.builder(new FileStore(writeTopology(3), Duration.ofDays(1), null))
                .open();
    }

    private static String trySet(Router router) {
        return router.set("k", "1")
                .handle((done, problem) -> problem == null ? OK : problem.toString())
                .join();
    }

    private long fenceVersion() throws IOException {
        return Fence.versionOf(
                direct.call("GET " + Fence.KEY).lines().skip(1).findFirst().orElse(""));
    }

    @Test
    void aRouterThatCannotParseTheFencedVersionStaysOutWhenTheFenceIsLost() throws Exception {
        try (StoreSource source = openFileSource();
                Router router = Router.connect(source)) {
            assertThat(trySet(router)).isEqualTo(OK);
            Files.writeString(
                    fleet.folder().resolve("topology.yaml"), "clockwise: 1\nversion: 4\nfieldOfALaterRelease: 1\n");
            setRawFence(direct, Fence.encode(4, "any"));
            direct.call("CLIENT KILL TYPE normal");
            await().until(() -> trySet(router).contains("fenced at version 4"));

            direct.call("FLUSHALL");
            direct.call("CONFIG RESETSTAT");

            // Wait until the router has read the missing fence at least twice.
            await().until(() -> direct.call("INFO commandstats").matches("(?s).*getrange:calls=([2-9]|\\d\\d).*"));
            assertThat(trySet(router)).contains("fenced at version 4");
            assertThat(direct.call("EXISTS k")).isEqualTo(":0\r\n");
            writeTopology(4);
            await().until(() -> trySet(router).equals(OK));
        }
    }

    private Revision revisionAt(long version) {
        return Revision.of(version, Topology.of(TestFleet.node("a", node.port())));
    }

    private static Router connect(TopologySource source) {
        // A null period disables health checks.
        return Router.connect(source, FleetOptions.of(LONG_TIMEOUTS).withChecks(new Checks(null, 3, 3)));
    }

    private static String trySetWithNewRouter(TopologySource source) {
        try (source;
                Router router = connect(source)) {
            return trySet(router);
        }
    }

    @ParameterizedTest
    @ValueSource(
            strings = {
                "SET KEY 999",
                "SET KEY word",
                "SET KEY -1",
                "SET KEY 99999999999999999999",
                "RPUSH KEY 7",
                "SETRANGE KEY 0 9",
                "SETRANGE KEY 314572800 x"
            })
    void invalidFenceIsReplaced(String command) throws Exception {
        if (command.startsWith("SETRANGE")) {
            setFence(direct, 3);
        }
        direct.call(command.replace("KEY", Fence.KEY));
        Warnings.take();
        assertThat(trySetWithNewRouter(openFileSource())).isEqualTo(OK);
        assertThat(fenceVersion()).isEqualTo(3);
        Warnings.await("is invalid");
    }

    @Test
    void fenceRepairStartedByAnotherProcessIsCompleted() throws Exception {
        setRawFence(direct, "claim 1.2");
        assertThat(trySetWithNewRouter(openFileSource())).isEqualTo(OK);
        assertThat(fenceVersion()).isEqualTo(3);
    }

    @Test
    void aRouterThatCannotFollowAChangeStaysOutUntilItHasCaughtUp() throws Exception {
        setRawFence(direct, "999");
        SteeredSource source = new SteeredSource(revisionAt(3));
        source.nextAnswer().complete(Revision.of(7, Topology.of(Node.of("a").withAddress("http://127.0.0.1:1"))));
        try (Router router = Router.connect(source)) {
            await().until(() -> {
                String reply = trySet(router);
                assertThat(reply).contains("NODEDOWN");
                return reply.contains("it is fenced at version 7, but this router only has version 3");
            });
            assertThat(fenceVersion()).isEqualTo(7);
            source.nextAnswer().complete(revisionAt(8));
            await().untilAsserted(() -> assertThat(trySet(router)).isEqualTo(OK));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"late copy", "missing", "ConfigMap"})
    void onlyAValidFenceBlocksARouterWithAFileStore(String kind) throws Exception {
        Path file = writeTopology(3);
        if (kind.equals("ConfigMap")) {
            Path mount = Files.createSymbolicLink(
                    fleet.folder().resolve("..data"),
                    Files.createDirectory(fleet.folder().resolve("..1")));
            file = Files.move(file, mount.resolve("topology.yaml"));
        }
        StoreSource firstSource = TopologySource.open(file);
        StoreSource secondSource = TopologySource.open(file);
        if (kind.equals("missing")) {
            Files.delete(file);
        }
        setRawFence(direct, "9");
        assertThat(trySetWithNewRouter(firstSource)).isEqualTo(OK);
        setFence(direct, 9);
        assertThat(trySetWithNewRouter(secondSource)).contains("NODEDOWN", "it is fenced at version 9");
        assertThat(fenceVersion()).isEqualTo(9);
    }

    @Test
    void aRestoredStoreLowersNoFenceEvenAfterARestart() throws Exception {
        setRawFence(direct, Fence.encode(10, "earlier"));
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3))))
                .contains("the topology store only has version 3");
        assertThat(fenceVersion()).isEqualTo(10);
    }

    private static Router connectWithHealthChecks(TopologySource source) {
        return Router.connect(source, FleetOptions.of(LONG_TIMEOUTS).withChecks(new Checks(Checks.SHORTEST, 3, 3)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"4 RUN", "999 other", "0003 RUN", "9999999999999999999 RUN", "99999999999999999999 RUN"})
    void forgedFenceWithAValidChecksumIsRepaired(String fenceFields) throws IOException {
        String forgeScript = """
                local facts = ARGV[1]:gsub('RUN', redis.call('INFO', 'server'):match('run_id:(%w+)'))
                return redis.call('SET', 'clockwise:fence', facts .. ' ' .. redis.sha1hex(facts):sub(1, 8))""";
        // Set the fence first. A router writing its initial fence would overwrite the forged one without a warning.
        setFence(direct, 3);
        for (boolean usesFileStore : new boolean[] {false, true}) {
            try (TopologySource source = usesFileStore ? openFileSource() : new SteeredSource(revisionAt(3));
                    Router router = connectWithHealthChecks(source)) {
                Warnings.take();
                router.send("EVAL", forgeScript, "1", "k", fenceFields).join();
                Warnings.await("is invalid");
                await().until(() -> fenceVersion() == 3);
                assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)).away()))
                        .isEqualTo(OK);
            }
        }
    }

    /**
     * The router's copy of the file is outdated. A mover has raised the fence and is about to disconnect the router.
     */
    @Test
    void fenceAboveTheFileVersionIsKeptWhileAMoverIsConnected() throws Exception {
        try (StoreSource source = openFileSource();
                Router router = connectWithHealthChecks(source)) {
            assertThat(trySet(router)).isEqualTo(OK);
            try (TestClient mover = node.connect()) {
                mover.call("CLIENT SETNAME clockwise:mover:7/0123abcd,version:8");
                setFence(mover, 9);
                long readsBefore = OnTwoServers.count(direct, "cmdstat_getrange");
                await().until(() -> OnTwoServers.count(direct, "cmdstat_getrange") > readsBefore + 3);
                assertThat(fenceVersion()).isEqualTo(9);
            }
            // The mover died before disconnecting any router, so no key has moved and the fence can be lowered.
            await().until(() -> fenceVersion() == 3);
        }
    }

    @Test
    void aFenceThatAMoverRaisesDuringItsCorrectionStays() throws Exception {
        SteeredSource source = new SteeredSource(revisionAt(3)).local();
        try (Router router = connectWithHealthChecks(source)) {
            assertThat(trySet(router)).isEqualTo(OK);
            CompletableFuture<Revision> pendingStoreRead = setFenceAndAwaitStoreRead(5, source);
            int reads = source.reads.get();
            CompletableFuture<Revision> unused = source.nextAnswer(); // blocks the next repair's store read
            setFence(direct, 7);
            pendingStoreRead.complete(revisionAt(3));
            await().until(() -> source.reads.get() > reads);
            assertThat(fenceVersion()).isEqualTo(7);
        }
    }

    /** Sets a fence and waits until the router reads its store. Returns the pending read for the test to complete. */
    private CompletableFuture<Revision> setFenceAndAwaitStoreRead(long fence, SteeredSource source) throws IOException {
        CompletableFuture<Revision> answer = source.nextAnswer();
        int readsBefore = source.reads.get();
        setFence(direct, fence);
        await().until(() -> source.reads.get() > readsBefore);
        return answer;
    }

    @Test
    void forgedFenceThatBecomesValidDuringRepairIsRestored() throws Exception {
        setFence(direct, 3);
        SteeredSource source = new SteeredSource(revisionAt(3));
        try (Router router = connectWithHealthChecks(source)) {
            assertThat(trySet(router)).isEqualTo(OK);
            CompletableFuture<Revision> lateStoreRead = setFenceAndAwaitStoreRead(4, source);
            source.nextAnswer().complete(revisionAt(4));
            lateStoreRead.complete(revisionAt(3));
            await().until(() -> source.current().version() == 4 && fenceVersion() == 4);
        }
    }

    /** A store restored from a backup can be older than a valid fence, so its version cannot prove the fence wrong. */
    @Test
    void aRouterThatMissedAMoveStaysOutWhenTheStoreIsRestored() throws Exception {
        setFence(direct, 3);
        SteeredSource source = new SteeredSource(revisionAt(3));
        try (Router router = connectWithHealthChecks(source)) {
            assertThat(trySet(router)).isEqualTo(OK);
            CompletableFuture<Revision> restoredStoreRead = setFenceAndAwaitStoreRead(5, source);
            direct.call("CLIENT KILL TYPE normal"); // as a mover does before cutover
            direct.call("DEL k");
            restoredStoreRead.complete(revisionAt(3));
            await().untilAsserted(() -> assertThat(trySet(router))
                    .contains("fenced at version 5", "only has version 3", "restore-store.md"));
            assertThat(fenceVersion()).isEqualTo(5);
            assertThat(direct.call("EXISTS k")).isEqualTo(":0\r\n");
            direct.call("DEL " + Fence.KEY);
            await().untilAsserted(() -> assertThat(trySet(router)).isEqualTo(OK));
        }
    }

    @Test
    void routerWithoutItsStoreNeedsAFenceWithTheCurrentRunId() throws Exception {
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)))).isEqualTo(OK);
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)).away())).isEqualTo(OK);
        setRawFence(direct, Fence.encode(3, "earlier"));
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)).away())).contains("has lost its fence");
        direct.call("FLUSHALL");
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)).away())).contains("has lost its fence");
    }

    @Test
    void serverThatHidesItsRunIdIsUsableWithoutTheStore() throws Exception {
        direct.call("ACL SETUSER default -info");
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)))).isEqualTo(OK);
        assertThat(trySetWithNewRouter(new SteeredSource(revisionAt(3)).away())).isEqualTo(OK);
    }

    @Test
    void aFlushedFenceIsWrittenAgain() throws Exception {
        try (Router router = connectWithHealthChecks(new SteeredSource(revisionAt(3)))) {
            router.send("FLUSHALL").join();
            await().until(() -> fenceVersion() == 3);
        }
    }

    private static String keyOf(String id, Revision revision) {
        Placement placement = Placement.of(revision.topology());
        return IntStream.range(0, 1000)
                .mapToObj(i -> "k" + i)
                .filter(key -> placement.owner(key).id().equals(id))
                .findFirst()
                .orElseThrow();
    }

    private static CompletableFuture<String> outcome(CompletableFuture<?> reply) {
        return reply.handle((done, problem) -> problem == null ? OK : problem.toString());
    }

    @ParameterizedTest
    @ValueSource(strings = {"fenced", "flushed", "restarted"})
    void queuedCallIsSentOnlyIfItsRouteIsStillValid(String serverState) throws Exception {
        switch (serverState) {
            case "fenced" -> setFence(direct, 5);
            case "restarted" -> setRawFence(direct, Fence.encode(3, "earlier"));
            default -> {}
        }
        SteeredSource source = new SteeredSource(revisionAt(3));
        CompletableFuture<Revision> storeRead = source.nextAnswer();
        RedisServer joiningServer = fleet.startServer();
        Router router = fleet.add(connect(source));
        Revision newRevision = Revision.of(6, revisionAt(3).topology().plus(TestFleet.node("b", joiningServer.port())));
        CompletableFuture<String> movedKeyWrite = outcome(router.set(keyOf("b", newRevision), "1"));
        CompletableFuture<String> broadcast = outcome(router.send("PUBSUB", "NUMPAT"));
        CompletableFuture<String> stayingKeyWrite = outcome(router.set(keyOf("a", newRevision), "1"));
        FleetLoop loop = router.fleet().controlLoop();
        await().until(() -> loop.eventLoop().submit(loop::connectionStatuses).get().stream()
                .anyMatch(status -> status.waiting() == 3));
        storeRead.complete(newRevision);
        assertThat(movedKeyWrite.join()).contains("TRYAGAIN");
        assertThat(broadcast.join()).contains("TRYAGAIN");
        assertThat(stayingKeyWrite.join()).isEqualTo(OK);
        assertThat(direct.call("EXISTS " + keyOf("b", newRevision))).isEqualTo(":0\r\n");
        assertThat(router.fleet().statuses()).noneMatch(status -> status.state() == NodeState.DOWN);
    }

    @Test
    void aReadIsNotRepeatedAtTheOldOwner() throws Exception {
        FaultProxy network = fleet.add(FaultProxy.start(node.port()));
        RedisServer joiningServer = fleet.startServer();
        Topology oldTopology = Topology.of(TestFleet.node("a", network.port()));
        Revision newRevision = Revision.of(6, oldTopology.plus(TestFleet.node("b", joiningServer.port())));
        SteeredSource source = new SteeredSource(Revision.of(3, oldTopology));
        try (Router router = connect(source)) {
            assertThat(trySet(router)).isEqualTo(OK);
            network.setFaultOnExisting(NetworkFault.DROP_REPLIES);
            CompletableFuture<String> read = outcome(router.send("STRLEN", keyOf("b", newRevision)));
            await().until(() -> direct.call("INFO commandstats").contains("strlen"));
            source.nextAnswer().complete(newRevision);
            setFence(direct, 5);
            network.resetAll();
            assertThat(read.join()).contains("TRYAGAIN");
        }
    }

    private <T> CompletableFuture<T> withDialer(TopologySource source, Function<Dialer, CompletableFuture<T>> work) {
        EventLoop loop = loops.loops().get(0);
        return CompletableFuture.completedFuture(Sentinels.newDialer(
                        loops, loop, LONG_TIMEOUTS, new Fencing(source, loop, LONG_TIMEOUTS, handshake -> {})))
                .thenComposeAsync(work, loop);
    }

    @Test
    void aHandshakeWithoutTheFencingStepNeverReadsTheFence() throws Exception {
        setFence(direct, 5);
        direct.call("CONFIG RESETSTAT");
        EventLoop loop = loops.loops().get(0);
        Dialer dialer = Sentinels.newDialer(loops, loop, LONG_TIMEOUTS, Handshake.Step.NONE);
        CompletableFuture<Value> reply = CompletableFuture.completedFuture(dialer)
                .thenComposeAsync(
                        unfenced -> moverConnection(unfenced, 3).client().execute("SET", "k", "1"), loop);
        assertThat(reply.join()).hasToString("OK");
        assertThat(direct.call("INFO commandstats")).doesNotContain("getrange");
    }

    @Test
    void clientRenameIsSentAfterQueuedCalls() {
        CompletableFuture<String> names = withDialer(new SteeredSource(revisionAt(3)), dialer -> {
            long[] version = {3};
            NodeConnection connection = NodeConnection.exclusive(
                    TestFleet.node("a", node.port()), RedisProtocol.RESP2, dialer, any -> version[0], id -> {});
            CompletableFuture<?> nameBeforeRename = connection.client().execute("CLIENT", "GETNAME");
            version[0] = 4;
            connection.announceVersion();
            return nameBeforeRename.thenCombine(
                    connection.client().execute("CLIENT", "GETNAME"), (first, second) -> first + " " + second);
        });
        assertThat(names.join()).matches(".*,version:3 .*,version:4");
    }

    private NodeConnection moverConnection(Dialer dialer, long version) {
        return NodeConnection.forMover(TestFleet.node("a", node.port()), RedisProtocol.RESP2, dialer, () -> version);
    }

    private CompletableFuture<Long> raise(TopologySource source, long version) {
        return withDialer(source, dialer -> Fence.raise(moverConnection(dialer, version), version));
    }

    @Test
    void moverReplacesAForgedFenceButFailsIfItsVersionIsOutdated() throws Exception {
        setRawFence(direct, "999");
        assertThat(outcome(raise(new SteeredSource(revisionAt(9)), 8)).join()).contains("fenced at version 9");
        assertThat(outcome(raise(new SteeredSource(revisionAt(9)).away(), 9)).join())
                .contains("has lost its fence");
        assertThat(raise(new SteeredSource(revisionAt(9)), 9).join()).isEqualTo(9);
        assertThat(raise(new SteeredSource(revisionAt(10)).away(), 10).join()).isEqualTo(10);
        assertThat(outcome(raise(new SteeredSource(revisionAt(9)), 9)).join()).contains("fenced at version 10");
        assertThat(fenceVersion()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "FLUSHALL"})
    void supersededMoverDoesNotLowerTheFence(String interveningCommand) throws Exception {
        setFence(direct, 3);
        SteeredSource source = new SteeredSource(revisionAt(3));
        CompletableFuture<Revision> lateStoreRead = source.nextAnswer();
        CompletableFuture<Long> raisedVersion = withDialer(source, dialer -> {
            NodeConnection connection = moverConnection(dialer, 3);
            return connection.client().execute("FLUSHALL").thenCompose(done -> Fence.raise(connection, 3));
        });
        await().until(() -> source.reads.get() == 1);
        source.nextAnswer().complete(revisionAt(7));
        assertThat(raise(source, 7).join()).isEqualTo(7);
        direct.call(interveningCommand);
        lateStoreRead.complete(revisionAt(3));
        assertThat(raisedVersion.join()).isEqualTo(7).isEqualTo(fenceVersion());
    }
}
