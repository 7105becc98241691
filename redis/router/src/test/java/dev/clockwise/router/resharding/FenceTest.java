package dev.clockwise.router.resharding;

import static dev.clockwise.router.testing.OnTwoServers.setFence;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.connection.Dialer;
import dev.clockwise.router.connection.NodeClient;
import dev.clockwise.router.connection.NodeConnection;
import dev.clockwise.router.connection.RedisProtocol;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fence.Fencing;
import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FleetLoop;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.node.Handshake;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.sentinel.Sentinels;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.router.transport.EventLoops;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.FileStore;
import dev.clockwise.wire.reply.RespConversions;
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
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fence keeps out a router that missed a change, and no other. */
@Tag("every-redis")
class FenceTest {
    private static final String OK = "+OK\r\n";
    private static final NodeOptions PATIENT =
            NodeOptions.of("test").withConnectTimeout(Duration.ofMinutes(1)).withReplyTimeout(Duration.ofMinutes(1));

    @TempDir
    private Path folder = Path.of("");

    private final EventLoops loops = EventLoops.start("fence", 1);
    private final RedisServer node = RedisServer.start();
    private final TestClient direct = node.connect();

    FenceTest() throws IOException, InterruptedException {}

    @AfterEach
    void stop() throws IOException {
        loops.close();
        direct.close();
        node.close();
    }

    private static void put(TestClient server, String value) throws IOException {
        server.send(TestClient.request(
                RespConversions.toArgument("SET"),
                RespConversions.toArgument(Fence.KEY),
                RespConversions.toArgument(value)));
        assertThat(server.read()).isEqualTo(RespConversions.toArgument(OK));
    }

    private Path write(long epoch) throws IOException {
        return write(Topology.of(TestFleet.node('a', node.port())).withEpoch(epoch));
    }

    private Path write(Topology topology) throws IOException {
        return Files.writeString(
                folder.resolve("topology.yaml"), TopologyDocument.write(topology, DocumentFormat.YAML));
    }

    /** A source at epoch 3 that does not notice changes by itself. */
    private StoreSource source() throws IOException {
        return StoreSource.builder(new FileStore(write(3), Duration.ofDays(1), null))
                .open();
    }

    private static String set(Router router) {
        return router.set("k", "1")
                .handle((done, problem) -> problem == null ? OK : problem.toString())
                .join();
    }

    private long fence() throws IOException {
        return Fence.versionOf(
                direct.call("GET " + Fence.KEY).lines().skip(1).findFirst().orElse(""));
    }

    @Test
    void aRouterThatCannotParseTheFencedVersionStaysOutWhenTheFenceIsLost() throws Exception {
        try (StoreSource source = source();
                Router router = Router.connect(source)) {
            assertThat(set(router)).isEqualTo(OK);
            Files.writeString(folder.resolve("topology.yaml"), "clockwise: 1\nversion: 4\nfieldOfALaterRelease: 1\n");
            put(direct, Fence.encode(4, "any"));
            direct.call("CLIENT KILL TYPE normal");
            await().until(() -> set(router).contains("fenced at version 4"));

            direct.call("FLUSHALL");
            direct.call("CONFIG RESETSTAT");

            await().until(() -> direct.call("INFO commandstats").matches("(?s).*getrange:calls=([2-9]|\\d\\d).*"));
            assertThat(set(router)).contains("fenced at version 4");
            assertThat(direct.call("EXISTS k")).isEqualTo(":0\r\n");
            write(4);
            await().until(() -> set(router).equals(OK));
        }
    }

    private Revision at(long version) {
        return Revision.of(version, Topology.of(TestFleet.node('a', node.port())));
    }

    private static Router connect(TopologySource source) {
        return Router.connect(source, FleetOptions.of(PATIENT).withChecks(new Checks(null, 3, 3)));
    }

    private static String setOnce(TopologySource source) {
        try (source;
                Router router = connect(source)) {
            return set(router);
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
        assertThat(setOnce(source())).isEqualTo(OK);
        assertThat(fence()).isEqualTo(3);
        Warnings.await("is invalid");
    }

    @Test
    void fenceRepairStartedByAnotherProcessIsCompleted() throws Exception {
        put(direct, "claim 1.2");
        assertThat(setOnce(source())).isEqualTo(OK);
        assertThat(fence()).isEqualTo(3);
    }

    @Test
    void aRouterThatCannotFollowAChangeStaysOutUntilItHasCaughtUp() throws Exception {
        put(direct, "999");
        SteeredSource source = new SteeredSource(at(3));
        source.nextAnswer().complete(Revision.of(7, Topology.of(Node.of("a").withAddress("http://127.0.0.1:1"))));
        try (Router router = Router.connect(source)) {
            await().until(() -> {
                String reply = set(router);
                assertThat(reply).contains("NODEDOWN");
                return reply.contains("it is fenced at version 7, but this router only has version 3");
            });
            assertThat(fence()).isEqualTo(7);
            source.nextAnswer().complete(at(8));
            await().untilAsserted(() -> assertThat(set(router)).isEqualTo(OK));
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"late copy", "missing", "ConfigMap"})
    void onlyAValidFenceBlocksARouterWithAFileStore(String kind) throws Exception {
        Path file = write(3);
        if (kind.equals("ConfigMap")) {
            Path mount =
                    Files.createSymbolicLink(folder.resolve("..data"), Files.createDirectory(folder.resolve("..1")));
            file = Files.move(file, mount.resolve("topology.yaml"));
        }
        StoreSource first = TopologySource.open(file);
        StoreSource second = TopologySource.open(file);
        if (kind.equals("missing")) {
            Files.delete(file);
        }
        put(direct, "9");
        assertThat(setOnce(first)).isEqualTo(OK);
        setFence(direct, 9);
        assertThat(setOnce(second)).contains("NODEDOWN", "it is fenced at version 9");
        assertThat(fence()).isEqualTo(9);
    }

    @Test
    void aRestoredStoreLowersNoFenceEvenAfterARestart() throws Exception {
        put(direct, Fence.encode(10, "earlier"));
        assertThat(setOnce(new SteeredSource(at(3)))).contains("the topology store only has version 3");
        assertThat(fence()).isEqualTo(10);
    }

    private static Router checking(TopologySource source) {
        return Router.connect(source, FleetOptions.of(PATIENT).withChecks(new Checks(Checks.SHORTEST, 3, 3)));
    }

    @ParameterizedTest
    @ValueSource(strings = {"4 RUN", "999 other", "0003 RUN", "9999999999999999999 RUN", "99999999999999999999 RUN"})
    void aForgedFenceWithRightCheckDigitsIsCorrected(String facts) throws IOException {
        String forge = """
                local facts = ARGV[1]:gsub('RUN', redis.call('INFO', 'server'):match('run_id:(%w+)'))
                return redis.call('SET', 'clockwise:fence', facts .. ' ' .. redis.sha1hex(facts):sub(1, 8))""";
        // A router that still writes its first fence would replace the forged one in passing, without a warning.
        setFence(direct, 3);
        for (boolean file : new boolean[] {false, true}) {
            try (TopologySource source = file ? source() : new SteeredSource(at(3));
                    Router router = checking(source)) {
                Warnings.take();
                router.send("EVAL", forge, "1", "k", facts).join();
                Warnings.await("is invalid");
                await().until(() -> fence() == 3);
                assertThat(setOnce(new SteeredSource(at(3)).away())).isEqualTo(OK);
            }
        }
    }

    /** The router follows a late copy of the file. A mover has raised the fence, and is about to kill its connection. */
    @Test
    void fenceAboveTheFileVersionIsKeptWhileAMoverIsConnected() throws Exception {
        try (StoreSource source = source();
                Router router = checking(source)) {
            assertThat(set(router)).isEqualTo(OK);
            try (TestClient mover = node.connect()) {
                mover.call("CLIENT SETNAME clockwise:mover:7/0123abcd,version:8");
                setFence(mover, 9);
                long before = OnTwoServers.count(direct, "cmdstat_getrange");
                await().until(() -> OnTwoServers.count(direct, "cmdstat_getrange") > before + 3);
                assertThat(fence()).isEqualTo(9);
            }
            // The mover has died before its kills, so no key has moved.
            await().until(() -> fence() == 3);
        }
    }

    @Test
    void aFenceThatAMoverRaisesDuringItsCorrectionStays() throws Exception {
        SteeredSource source = new SteeredSource(at(3)).local();
        try (Router router = checking(source)) {
            assertThat(set(router)).isEqualTo(OK);
            CompletableFuture<Revision> first = askedAbout(5, source);
            int reads = source.reads.get();
            CompletableFuture<Revision> unused = source.nextAnswer(); // the next correction gets no answer
            setFence(direct, 7);
            first.complete(at(3));
            await().until(() -> source.reads.get() > reads);
            assertThat(fence()).isEqualTo(7);
        }
    }

    /** Sets a fence, and waits until the router asks its store about it. Gives the open answer. */
    private CompletableFuture<Revision> askedAbout(long fence, SteeredSource source) throws IOException {
        CompletableFuture<Revision> answer = source.nextAnswer();
        int before = source.reads.get();
        setFence(direct, fence);
        await().until(() -> source.reads.get() > before);
        return answer;
    }

    @Test
    void forgedFenceThatBecomesValidDuringRepairIsRestored() throws Exception {
        setFence(direct, 3);
        SteeredSource source = new SteeredSource(at(3));
        try (Router router = checking(source)) {
            assertThat(set(router)).isEqualTo(OK);
            CompletableFuture<Revision> late = askedAbout(4, source);
            source.nextAnswer().complete(at(4));
            late.complete(at(3));
            await().until(() -> source.current().version() == 4 && fence() == 4);
        }
    }

    /** The store alone proves nothing: here it is below a true fence, and the key has another owner. */
    @Test
    void aRouterThatMissedAMoveStaysOutWhenTheStoreIsRestored() throws Exception {
        setFence(direct, 3);
        SteeredSource source = new SteeredSource(at(3));
        try (Router router = checking(source)) {
            assertThat(set(router)).isEqualTo(OK);
            CompletableFuture<Revision> restored = askedAbout(5, source);
            direct.call("CLIENT KILL TYPE normal"); // as a mover does before its switch
            direct.call("DEL k");
            restored.complete(at(3));
            await().untilAsserted(() -> assertThat(set(router)).contains("version 5 or higher", "DEL " + Fence.KEY));
            assertThat(fence()).isEqualTo(5);
            assertThat(direct.call("EXISTS k")).isEqualTo(":0\r\n");
            direct.call("DEL " + Fence.KEY);
            await().untilAsserted(() -> assertThat(set(router)).isEqualTo(OK));
        }
    }

    @Test
    void routerWithoutItsStoreNeedsAFenceWithTheCurrentRunId() throws Exception {
        assertThat(setOnce(new SteeredSource(at(3)))).isEqualTo(OK);
        assertThat(setOnce(new SteeredSource(at(3)).away())).isEqualTo(OK);
        put(direct, Fence.encode(3, "earlier"));
        assertThat(setOnce(new SteeredSource(at(3)).away())).contains("has lost its fence");
        direct.call("FLUSHALL");
        assertThat(setOnce(new SteeredSource(at(3)).away())).contains("has lost its fence");
    }

    @Test
    void aServerThatHidesItsRunServesWithoutTheStore() throws Exception {
        direct.call("ACL SETUSER default -info");
        assertThat(setOnce(new SteeredSource(at(3)))).isEqualTo(OK);
        assertThat(setOnce(new SteeredSource(at(3)).away())).isEqualTo(OK);
    }

    @Test
    void aFlushedFenceIsWrittenAgain() throws Exception {
        try (Router router = checking(new SteeredSource(at(3)))) {
            router.send("FLUSHALL").join();
            await().until(() -> fence() == 3);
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
    void aWaitingCallPassesOnlyIfItsRouteStillHolds(String server) throws Exception {
        switch (server) {
            case "fenced" -> setFence(direct, 5);
            case "restarted" -> put(direct, Fence.encode(3, "earlier"));
            default -> {}
        }
        SteeredSource source = new SteeredSource(at(3));
        CompletableFuture<Revision> stored = source.nextAnswer();
        try (RedisServer joined = RedisServer.start();
                Router router = connect(source)) {
            Revision after = Revision.of(6, at(3).topology().plus(TestFleet.node('b', joined.port())));
            CompletableFuture<String> moved = outcome(router.set(keyOf("b", after), "1"));
            CompletableFuture<String> flush = outcome(router.send("FLUSHALL"));
            CompletableFuture<String> stayed = outcome(router.set(keyOf("a", after), "1"));
            FleetLoop loop = router.fleet().controlLoop();
            await().until(() -> loop.eventLoop().submit(loop::connectionStatuses).get().stream()
                    .anyMatch(status -> status.waiting() == 3));
            stored.complete(after);
            assertThat(moved.join()).contains("TRYAGAIN");
            assertThat(flush.join()).contains("TRYAGAIN");
            assertThat(stayed.join()).isEqualTo(OK);
            assertThat(direct.call("EXISTS " + keyOf("b", after))).isEqualTo(":0\r\n");
            assertThat(router.fleet().statuses()).noneMatch(status -> status.state() == NodeState.DOWN);
        }
    }

    @Test
    void aReadIsNotRepeatedAtTheOldOwner() throws Exception {
        try (FaultProxy network = FaultProxy.start(node.port());
                RedisServer joined = RedisServer.start()) {
            Topology before = Topology.of(TestFleet.node('a', network.port()));
            Revision after = Revision.of(6, before.plus(TestFleet.node('b', joined.port())));
            SteeredSource source = new SteeredSource(Revision.of(3, before));
            try (Router router = connect(source)) {
                assertThat(set(router)).isEqualTo(OK);
                network.setFaultOnExisting(NetworkFault.DROP_REPLIES);
                CompletableFuture<String> read = outcome(router.send("STRLEN", keyOf("b", after)));
                await().until(() -> direct.call("INFO commandstats").contains("strlen"));
                source.nextAnswer().complete(after);
                setFence(direct, 5);
                network.resetAll();
                assertThat(read.join()).contains("TRYAGAIN");
            }
        }
    }

    private <T> CompletableFuture<T> dial(TopologySource source, Function<Dialer, CompletableFuture<T>> work) {
        EventLoop loop = loops.loops().get(0);
        return CompletableFuture.completedFuture(
                        Sentinels.newDialer(loops, loop, PATIENT, new Fencing(source, loop, PATIENT, handshake -> {})))
                .thenComposeAsync(work, loop);
    }

    @Test
    void aHandshakeWithoutTheFencingStepNeverReadsTheFence() throws Exception {
        setFence(direct, 5);
        direct.call("CONFIG RESETSTAT");
        EventLoop loop = loops.loops().get(0);
        Dialer dialer = Sentinels.newDialer(loops, loop, PATIENT, Handshake.Step.NONE);
        CompletableFuture<Value> reply = CompletableFuture.completedFuture(dialer)
                .thenComposeAsync(
                        unfenced -> NodeClient.over(mover(unfenced, 3)).execute("SET", "k", "1"), loop);
        assertThat(reply.join()).hasToString("OK");
        assertThat(direct.call("INFO commandstats")).doesNotContain("getrange");
    }

    @Test
    void clientRenameIsSentAfterQueuedCalls() {
        CompletableFuture<String> names = dial(new SteeredSource(at(3)), dialer -> {
            long[] version = {3};
            NodeConnection connection = NodeConnection.exclusive(
                    TestFleet.node('a', node.port()), RedisProtocol.RESP2, dialer, any -> version[0], id -> {});
            CompletableFuture<?> old = NodeClient.over(connection).execute("CLIENT", "GETNAME");
            version[0] = 4;
            connection.announceVersion();
            return old.thenCombine(
                    NodeClient.over(connection).execute("CLIENT", "GETNAME"), (first, second) -> first + " " + second);
        });
        assertThat(names.join()).matches(".*,version:3 .*,version:4");
    }

    private NodeConnection mover(Dialer dialer, long version) {
        return NodeConnection.forMover(TestFleet.node('a', node.port()), RedisProtocol.RESP2, dialer, () -> version);
    }

    private CompletableFuture<Long> raise(TopologySource source, long version) {
        return dial(source, dialer -> Fence.raise(mover(dialer, version), version));
    }

    @Test
    void aMoverRaisesAForgedFenceButGoesOnOnlyUnderItsOwnVersion() throws Exception {
        put(direct, "999");
        assertThat(outcome(raise(new SteeredSource(at(9)), 8)).join()).contains("fenced at version 9");
        assertThat(outcome(raise(new SteeredSource(at(9)).away(), 9)).join()).contains("has lost its fence");
        assertThat(raise(new SteeredSource(at(9)), 9).join()).isEqualTo(9);
        assertThat(raise(new SteeredSource(at(10)).away(), 10).join()).isEqualTo(10);
        assertThat(outcome(raise(new SteeredSource(at(9)), 9)).join()).contains("fenced at version 10");
        assertThat(fence()).isEqualTo(10);
    }

    @ParameterizedTest
    @ValueSource(strings = {"PING", "FLUSHALL"})
    void anOvertakenMoverWritesNoLowFence(String meanwhile) throws Exception {
        setFence(direct, 3);
        SteeredSource source = new SteeredSource(at(3));
        CompletableFuture<Revision> late = source.nextAnswer();
        CompletableFuture<Long> raised = dial(source, dialer -> {
            NodeConnection connection = mover(dialer, 3);
            return NodeClient.over(connection).execute("FLUSHALL").thenCompose(done -> Fence.raise(connection, 3));
        });
        await().until(() -> source.reads.get() == 1);
        source.nextAnswer().complete(at(7));
        assertThat(raise(source, 7).join()).isEqualTo(7);
        direct.call(meanwhile);
        late.complete(at(3));
        assertThat(raised.join()).isEqualTo(7).isEqualTo(fence());
    }
}
