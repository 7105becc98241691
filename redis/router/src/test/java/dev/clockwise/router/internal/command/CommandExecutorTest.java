package dev.clockwise.router.internal.command;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.internal.backend.Command;
import dev.clockwise.router.internal.backend.ReplicaReader;
import dev.clockwise.router.internal.backend.ScriptServices;
import dev.clockwise.router.internal.catalog.CommandDiscovery;
import dev.clockwise.router.internal.catalog.ScriptPolicy;
import dev.clockwise.router.internal.catalog.ScriptRegistry;
import dev.clockwise.router.internal.client.ClientSession;
import dev.clockwise.router.internal.client.ReplySink;
import dev.clockwise.router.internal.command.session.ClientRegistry;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.hot.KeySampleSink;
import dev.clockwise.router.internal.io.DescriptorBudget;
import dev.clockwise.router.internal.io.MemoryBudget;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.reads.ReadMeter;
import dev.clockwise.router.internal.redis.RedisRouter;
import dev.clockwise.router.internal.route.HoldPolicy;
import dev.clockwise.router.internal.route.KeyPolicy;
import dev.clockwise.router.internal.route.MultiKeyRule;
import dev.clockwise.router.internal.route.ReroutePolicy;
import dev.clockwise.router.internal.route.Route;
import dev.clockwise.router.internal.route.RoutePlanner;
import dev.clockwise.router.internal.script.GuardMode;
import dev.clockwise.router.internal.script.RouterScripts;
import dev.clockwise.router.internal.standalone.StandaloneBackend;
import dev.clockwise.router.internal.table.RoutingTable;
import dev.clockwise.router.internal.transport.EventLoops;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestListener;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.internal.Limits;
import dev.clockwise.wire.internal.resp.Request;
import dev.clockwise.wire.internal.resp.RequestReader;
import io.netty.buffer.ByteBuf;
import io.netty.buffer.ByteBufAllocator;
import io.netty.buffer.Unpooled;
import java.io.EOFException;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests that the executor retries commands, delays replies for follow-up work, and preserves command order. */
@Tag("long")
class CommandExecutorTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private RedisServer server;
    private TestClient direct;
    /** Accepts connections but never replies to the handshake. */
    private ServerSocket silentNode;

    @BeforeEach
    void start() throws Exception {
        server = fleet.startServer();
        direct = fleet.add(new TestClient(server.port()));
        silentNode = fleet.add(new ServerSocket(0, 50, InetAddress.getLoopbackAddress()));
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Queues commands for an unresponsive node, points that node at the real server, and returns the replies. */
    private List<String> repliesAfterNewAddress(String... lines) throws Exception {

        try (TestRouter router = fleet.newRouter(silentNode.getLocalPort())
                        .withoutWaiting()
                        .start();
                TestClient client = router.openClient()) {
            client.send(bytes(String.join("\r\n", lines) + "\r\n"));
            await().until(() -> router.requests() == lines.length);
            router.serve(Topology.of(TestFleet.node("a", server.port()))
                    .withEpoch(router.topology().nextEpoch()));
            List<String> replies = new ArrayList<>();
            while (replies.size() < lines.length) {
                replies.add(new String(client.read(), StandardCharsets.UTF_8).strip());
            }
            return replies;
        }
    }

    @Test
    void unsentCommandsGoToTheNewAddressInTheirOrder() throws Exception {
        assertThat(repliesAfterNewAddress("RPUSH k 1", "RPUSH k 2", "LLEN k", "RPUSH k 3"))
                .containsExactly(":1", ":2", ":2", ":3");
        assertThat(direct.call("LINDEX k 1")).isEqualTo("$1\r\n2\r\n");
    }

    @Test
    void commandIsNotRetriedAfterALaterOneWasExecuted() throws Exception {
        List<String> replies = repliesAfterNewAddress("RPUSH k early", "PING", "RPUSH k late");
        assertThat(replies.get(0)).startsWith("-NODEDOWN").endsWith("nothing was sent");
        assertThat(replies.subList(1, 3)).containsExactly("+PONG", ":1");
        assertThat(direct.call("LRANGE k 0 -1")).isEqualTo("*1\r\n$4\r\nlate\r\n");
    }

    /** Starts a router whose memory budget is so small that a 300 KB reply triggers backpressure. */
    private TestRouter startSmallRouter(Topology topology) throws IOException {
        EventLoops loops =
                fleet.add(EventLoops.start("small", 1, DescriptorBudget.unlimited(), new MemoryBudget(8 << 20)));
        return fleet.newRouter(topology).withoutWaiting().start((owner, source, options) -> {
            RedisRouter router = new RedisRouter(source, loops, options, FailurePolicy.STAND_IN_LIFE);
            return new TestRouter(owner, new TestListener(router, source, 0, router::close));
        });
    }

    @Test
    void heldCommandResumesWhenTheNextReadIsPostponed() throws Exception {
        Node nodeB = TestFleet.node("b", server.port());
        RecordingSink replies = new RecordingSink();
        try (TestRouter router = startSmallRouter(Topology.of(TestFleet.node("a", silentNode.getLocalPort()), nodeB))) {
            Map<String, String> keyByOwner = new HashMap<>();
            IntStream.range(0, 100).forEach(i -> keyByOwner.put(router.owner("k" + i), "k" + i));
            direct.call("SETRANGE " + keyByOwner.get("b") + " 300000 x");
            FleetLoop loop = router.fleet().controlLoop();
            ClientSession session = loop.eventLoop()
                    .submit(() -> router.redisRouter()
                            .newCommandHandler(loop, ClientPolicy.OPEN)
                            .open(Limits.DEFAULT, replies))
                    .get();
            server.signal("STOP");
            try {
                byte[] pipeline = bytes("SET " + keyByOwner.get("a") + " 1\r\nGET " + keyByOwner.get("b") + "\r\n");
                loop.eventLoop()
                        .submit(() -> session.onData(Unpooled.wrappedBuffer(pipeline)))
                        .get();
                router.serve(router.revision()
                        .then(Topology.of(TestFleet.node("a", server.port()), nodeB)
                                .withEpoch(2)));
            } finally {
                server.signal("CONT");
            }
            await().until(() -> replies.all.size() == 2);
            assertThat(replies.all.get(0)).startsWith("-NODEDOWN");
            assertThat(replies.all.get(1)).startsWith("$300001");
        }
    }

    /** A command with over 512 arguments frees its argument offsets while in flight, so it cannot be routed again. */
    @Test
    void onlyACommandOfFewArgumentsIsRetried() throws Exception {
        assertThat(repliesAfterNewAddress("RPUSH k" + " v".repeat(510))).containsExactly(":510");
        assertThatThrownBy(() -> repliesAfterNewAddress("RPUSH k" + " v".repeat(511)))
                .isInstanceOf(EOFException.class);
        assertThat(direct.call("LLEN k")).isEqualTo(":510\r\n");
    }

    /** Attaches follow-up work to the key x, and records the keys for which a route is requested. */
    private static final class FollowUpPolicy implements KeyPolicy {
        private final CompletableFuture<String> work = new CompletableFuture<>();
        private final List<String> routed = new CopyOnWriteArrayList<>();

        @Override
        public boolean isServedByOwner(RoutingTable table, Node owner, byte[] key, int length) {
            return key[0] != 'x';
        }

        @Override
        public Route route(RoutingTable table, Node owner, byte[] key, Use use) {
            routed.add(new String(key, StandardCharsets.UTF_8));
            return new Route.To(owner, connection -> work);
        }
    }

    private static final class RecordingSink implements ReplySink {
        private final List<String> all = new CopyOnWriteArrayList<>();

        @Override
        public void writeReply(ByteBuf reply) {
            all.add(reply.toString(StandardCharsets.UTF_8).strip());
            reply.release();
        }

        @Override
        public boolean isWritable() {
            return true;
        }

        @Override
        public void setReading(boolean wanted) {}

        @Override
        public void close() {}

        @Override
        public String remoteAddress() {
            return "test";
        }

        @Override
        public String localAddress() {
            return "test";
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void aReplyWaitsForFollowUpWorkAndOtherKeysNeedNoRoute(boolean succeeds) throws Exception {
        FollowUpPolicy policy = new FollowUpPolicy();
        RecordingSink replies = new RecordingSink();
        TestRouter router = fleet.startRouter(server.port());
        FleetLoop loop = router.fleet().controlLoop();
        ClientSession session = loop.eventLoop()
                .submit(() -> new RedisCommands(
                                loop,
                                table -> new StandaloneBackend(
                                        loop,
                                        new RoutePlanner(loop, table, policy, MultiKeyRule.SAME_NODE),
                                        scriptServices(loop),
                                        new ReplicaReader(
                                                loop, router.redisRouter().replicaMonitor(), new ReadMeter()),
                                        node -> false),
                                ClientPolicy.OPEN,
                                new SharedCommandState(
                                        CommandDiscovery.start(loop),
                                        RouterScripts.of(loop),
                                        new ClientRegistry(),
                                        router.fleet().waits(),
                                        KeySampleSink.NONE))
                        .open(Limits.DEFAULT, replies))
                .get();
        loop.eventLoop()
                .execute(() -> session.onData(Unpooled.wrappedBuffer(bytes("INCR a\r\nINCR x\r\nMSET a 7 b 8\r\n"))));
        await().until(() -> direct.call("EXISTS b").equals(":1\r\n")
                && loop.eventLoop().submit(session::unanswered).get() == 1);
        assertThat(replies.all).containsExactly(":1");
        loop.eventLoop()
                .execute(
                        succeeds
                                ? () -> policy.work.complete("")
                                : () -> policy.work.completeExceptionally(new IllegalStateException("no copy")));
        await().until(() -> replies.all.size() == 3);
        assertThat(replies.all)
                .containsExactly(":1", succeeds ? ":1" : "-ERR java.lang.IllegalStateException: no copy", "+OK");
        assertThat(policy.routed).containsExactly("x");
    }

    @Test
    void aHoldLeavesOtherKeysOnTheFastPath() throws Exception {
        TestRouter router = fleet.startRouter(server.port());
        router.serve(
                router.revision().thenCopying(router.topology().plus(TestFleet.node("b", silentNode.getLocalPort()))));
        router.serve(router.revision().thenHolding(Instant.MAX));
        RoutingTable table = router.fleet().table();
        KeyPolicy policy = new HoldPolicy(new ReroutePolicy(Duration.ofSeconds(1), System::nanoTime));
        RoutePlanner planner = new RoutePlanner(router.fleet().controlLoop(), table, policy, MultiKeyRule.SAME_NODE);
        Set<Boolean> fastPathOutcomes = new HashSet<>();
        for (int i = 0; i < 100; i++) {
            Request get = RequestReader.encodeRequest(ByteBufAllocator.DEFAULT, bytes("GET"), bytes("k" + i));
            boolean usesFastPath = planner.singleKeyOwner(
                            Objects.requireNonNull(
                                    router.redisRouter().knownCommands().find(get)),
                            get)
                    != null;
            get.release();
            assertThat(usesFastPath).isEqualTo(!table.moves(bytes("k" + i)));
            fastPathOutcomes.add(usesFastPath);
        }
        // The sample must include both moving and staying keys.
        assertThat(fastPathOutcomes).hasSize(2);
    }

    /** Retries the first two commands together, and then retries the first one again from within its attempt. */
    private static final class RetryingBackend extends StandaloneBackend {
        private final List<Command> attempts = new ArrayList<>();

        RetryingBackend(FleetLoop loop, ReplicaReader replicaReader) {
            super(
                    loop,
                    new RoutePlanner(loop, loop.table(), new FollowUpPolicy(), MultiKeyRule.SAME_NODE),
                    scriptServices(loop),
                    replicaReader,
                    node -> false);
        }

        @Override
        public boolean tryExecute(Command command) {
            attempts.add(command);
            if (attempts.size() == 2) {
                attempts.forEach(RetryingBackend::retry);
            } else if (attempts.size() == 3) {
                retry(command);
            }
            return attempts.size() <= 3 || super.tryExecute(command);
        }

        private static void retry(Command command) {
            command.client().retry(command);
            command.request().release();
        }
    }

    @Test
    void queuedCommandsResumeWhenTheFirstIsRetriedDuringItsAttempt() throws Exception {
        RecordingSink replies = new RecordingSink();
        TestRouter router = fleet.startRouter(server.port());
        FleetLoop loop = router.fleet().controlLoop();
        loop.eventLoop().execute(() -> {
            RetryingBackend backend = new RetryingBackend(
                    loop, new ReplicaReader(loop, router.redisRouter().replicaMonitor(), new ReadMeter()));
            new RedisCommands(
                            loop,
                            table -> backend,
                            ClientPolicy.OPEN,
                            new SharedCommandState(
                                    CommandDiscovery.start(loop),
                                    RouterScripts.of(loop),
                                    new ClientRegistry(),
                                    router.fleet().waits(),
                                    KeySampleSink.NONE))
                    .open(Limits.DEFAULT, replies)
                    .onData(Unpooled.wrappedBuffer(bytes("INCR a\r\nINCR a\r\n")));
        });

        await().untilAsserted(() -> assertThat(replies.all).containsExactly(":1", ":2"));
    }

    private static ScriptServices scriptServices(FleetLoop loop) {
        RouterScripts known = RouterScripts.of(loop);
        return new ScriptServices(
                known,
                new ScriptRegistry(loop, loop.table(), known.cache(), any -> ScriptPolicy.DEFAULT),
                GuardMode.OFF);
    }
}
