package dev.clockwise.router.clients;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatNullPointerException;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.hash.HashTag;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.CommandException;
import dev.clockwise.router.Connection;
import dev.clockwise.router.Router;
import dev.clockwise.router.testing.ScriptedNode;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Waits;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.wire.resp.Value;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Collections;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests the in-process {@link Router} API against three servers. */
class JavaClientTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> nodes = new ArrayList<>();

    private StoreSource source;
    private Router router;

    @BeforeEach
    void connect() throws Exception {
        List<Node> topologyNodes = new ArrayList<>();
        for (char id = 'a'; id < 'd'; id++) {
            RedisServer node = fleet.startServer();
            nodes.add(node);
            topologyNodes.add(TestFleet.node(String.valueOf(id), node.port()));
        }
        Path file = fleet.folder().resolve("topology.yaml");
        Topology topology = Topology.of(RingRule.NATIVE.withTag(HashTag.BRACES), topologyNodes);
        Files.writeString(file, TopologyDocument.write(topology, DocumentFormat.YAML));
        source = TopologySource.open(file);
        router = Router.connect(source, TestFleet.routerOptions("test"));
    }

    @AfterEach
    void close() {
        router.close();
        source.close();
    }

    private static byte[] bytes(String text) {
        return text.getBytes(UTF_8);
    }

    @Test
    void typedMethodsReadAndWriteKeys() {
        assertThat(router.get("k").join()).isEmpty();
        router.set("k", "välue").join();
        assertThat(router.get("k").join()).contains("välue");
        assertThat(router.exists(bytes("k")).join()).isTrue();
        assertThat(router.setIfAbsent(bytes("k"), bytes("other")).join()).isFalse();
        assertThat(router.delete("k").join()).isTrue();
        assertThat(router.delete("k").join()).isFalse();
        assertThat(router.setIfAbsent(bytes("k"), bytes("other")).join()).isTrue();
        assertThat(router.add(bytes("n"), 5).join()).isEqualTo(5);
        assertThat(router.add(bytes("n"), -7).join()).isEqualTo(-2);
    }

    @Test
    void aRecursiveReplyArrivesAndDisturbsNoOtherCall() {
        router.set("k", "v").join();
        var nestedReply = router.send("EVAL", "local a = {} a[1] = a return a", "1", "k");
        var queuedReply = router.get("k");
        assertThat(nestedReply.join().toString()).startsWith("[".repeat(1000)).contains("reached lua stack limit");
        assertThat(queuedReply.join()).contains("v");
    }

    @Test
    void keysOfSeveralNodesAreReadAndWrittenTogether() {
        IdentityHashMap<byte[], byte[]> values = new IdentityHashMap<>();
        List<byte[]> keys = new ArrayList<>();
        for (int i = 0; i < 100; i++) {
            keys.add(bytes("key" + i));
            values.put(keys.get(i), bytes("value" + i));
        }
        router.setAll(values).join();
        keys.add(bytes("none"));
        List<Optional<byte[]>> storedValues = router.getAll(keys).join();
        assertThat(storedValues).hasSize(101);
        assertThat(storedValues.get(100)).isEmpty();
        for (int i = 0; i < 100; i++) {
            assertThat(storedValues.get(i))
                    .hasValueSatisfying(value -> assertThat(value).isNotEmpty());
            assertThat(new String(storedValues.get(i).orElseThrow(), UTF_8)).isEqualTo("value" + i);
        }
        assertThat(router.getAll(List.of()).join()).isEmpty();
        router.setAll(Map.of()).join();
    }

    @Test
    void keysExpire() {
        router.set(bytes("short"), bytes("1"), Duration.ofMillis(30)).join();
        router.set("long", "1").join();
        assertThat(router.expire(bytes("long"), Duration.ofMillis(30)).join()).isTrue();
        assertThat(router.expire(bytes("none"), Duration.ofMillis(30)).join()).isFalse();
        await().untilAsserted(() -> {
            assertThat(router.get("short").join()).isEmpty();
            assertThat(router.get("long").join()).isEmpty();
        });
    }

    @Test
    void manyCommandsOnOneKeyRunInOrder() {
        CompletableFuture<Value> lastReply = CompletableFuture.completedFuture(null);
        for (int i = 0; i < 20_000; i++) {
            lastReply = router.send("RPUSH", "list", "" + i);
        }
        assertThat(lastReply.join()).isEqualTo(new Value.Number(20_000));
        Value.Values list =
                (Value.Values) router.send("LRANGE", "list", "0", "-1").join();
        for (int i = 0; i < 20_000; i++) {
            assertThat(list.values().get(i)).hasToString("" + i);
        }
    }

    @Test
    void commandExceptionReportsTheErrorCode() {
        router.set("k", "text").join();
        assertThatThrownBy(() -> router.add(bytes("k"), 1).join())
                .isInstanceOf(CompletionException.class)
                .cause()
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.code()).isEqualTo("ERR"))
                .hasMessage("ERR value is not an integer or out of range");
        assertThatThrownBy(() ->
                        router.send("SINTER", "a", "b", "c", "d", "e", "f").join())
                .cause()
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.code()).isEqualTo("CROSSNODE"));
        assertThatThrownBy(() -> router.send("MULTI").join()).hasMessageContaining("use connection()");
        assertThatThrownBy(() -> router.send(new byte[0][])).isInstanceOf(IllegalArgumentException.class);

        nodes.forEach(RedisServer::close);
        await().untilAsserted(() -> assertThatThrownBy(() -> router.get("k").join())
                .cause()
                .isInstanceOfSatisfying(
                        CommandException.class, e -> assertThat(e.code()).isEqualTo("NODEDOWN")));
    }

    @Test
    void dedicatedConnectionSupportsTransactionsAndWatch() {
        try (Connection dedicatedConnection = router.connection();
                Connection otherConnection = router.connection()) {
            CompletableFuture<Value> unused = dedicatedConnection.send("MULTI");
            dedicatedConnection.send("INCR", "{t}a").join();
            dedicatedConnection.send("INCR", "{t}b").join();
            assertThat(router.get("{t}a").join()).isEmpty();
            assertThat(dedicatedConnection.send("EXEC").join()).hasToString("[1, 1]");
            otherConnection.send("WATCH", "{t}a").join();
            router.set("{t}a", "9").join();
            otherConnection.send("MULTI").join();
            otherConnection.send("GET", "{t}a").join();
            assertThat(otherConnection.send("EXEC").join()).isEqualTo(new Value.Nothing());
            assertThat(unused.join()).hasToString("OK");
        }
    }

    @Test
    void commandCanceledWhileQueuedIsNotSent() throws Exception {
        CountDownLatch unblock = new CountDownLatch(1);
        try (Connection dedicatedConnection = router.connection()) {
            router.fleet().controlLoop().eventLoop().execute(() -> blockUntil(unblock));
            CompletableFuture<Value> queuedReply = dedicatedConnection.send("SET", "k", "2");
            assertThat(queuedReply.cancel(false)).isTrue();
            unblock.countDown();
            assertThat(dedicatedConnection.send("PING").join()).hasToString("PONG");
            assertThat(router.get("k").join()).isEmpty();
        }
    }

    /** Keeps the router's thread busy. */
    private static void blockUntil(CountDownLatch latch) {
        try {
            latch.await();
        } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
        }
    }

    @Test
    void commandsFailAfterClose() {
        Connection dedicatedConnection = router.connection();
        dedicatedConnection.send("PING").join();
        dedicatedConnection.close();
        assertThatThrownBy(() -> dedicatedConnection.send("PING").join()).hasMessageContaining("CLOSED");
        router.close();
        assertThatThrownBy(() -> router.get("k").join()).hasMessageContaining("CLOSED");
    }

    @Test
    @Tag("long")
    void closeFailsPendingCommands() throws Exception {
        try (ScriptedNode silentNode = new ScriptedNode((connection, command) -> switch (command.get(0)) {
            case "SET" -> null;
            case "GET" -> "$-1\r\n";
            default -> "+OK\r\n";
        })) {
            Path file = fleet.folder().resolve("silent.yaml");
            Topology topology = Topology.of(RingRule.NATIVE, List.of(TestFleet.node("s", silentNode.port())));
            Files.writeString(file, TopologyDocument.write(topology, DocumentFormat.YAML));
            try (StoreSource silentSource = TopologySource.open(file)) {
                CompletableFuture<Void> pendingSet;
                try (Router closingRouter = Router.connect(silentSource)) {
                    pendingSet = closingRouter.set("k", "1");
                    await().until(() -> silentNode.asked().stream().anyMatch(line -> line.endsWith("SET k 1")));
                }
                assertThatThrownBy(pendingSet::join).hasMessageContaining("CLOSED");
            }
        }
    }

    /** A caller must not be able to close, reconfigure or block the connection that all callers share. */
    @ParameterizedTest
    @ValueSource(
            strings = {
                "QUIT",
                "RESET",
                "HELLO 2",
                "HELLO 3 SETNAME me",
                "AUTH secret",
                "client setname me",
                "MULTI",
                "BLPOP l 0",
                "XREAD BLOCK 0 STREAMS s $",
                "XREADGROUP GROUP g me COUNT 1 BLOCK 0 STREAMS s >"
            })
    void statefulCommandIsRejectedOnTheSharedConnection(String command) {
        assertThatThrownBy(() -> router.send(command.split(" ", -1)).join()).hasMessageContaining("use connection()");
        assertThat(router.get("k").join()).isEmpty();
        assertThat(router.send("HGETALL", "k").join()).hasToString("[]");
    }

    @Test
    void oversizedCommandFailsWithoutAffectingOthers() {
        // The limit is 2^20 arguments. These keys and the command name exceed it by two.
        List<byte[]> keys = Collections.nCopies((1 << 20) + 1, bytes("k"));
        assertThatThrownBy(() -> router.getAll(keys).join())
                .hasMessageContaining("a command may have at most 1048576 arguments (was 1048578)");
        // Nine parts of 60 MiB exceed the request limit of about 512 MiB.
        byte[] part = new byte[60 << 20];
        assertThatThrownBy(() -> router.send(bytes("APPEND"), part, part, part, part, part, part, part, part, part)
                        .join())
                .hasMessageContaining("nothing was sent");
        assertThat(router.get("k").join()).isEmpty();
    }

    @Test
    @SuppressWarnings("NullAway") // passes null deliberately
    @Tag("long")
    void invalidArgumentsDoNotLeakPendingRequests() {
        byte[] nullKey = null;
        // Make one call more than InProcessClient.MAX_PENDING_REQUESTS, so that a leak would reach that limit.
        for (int i = 0; i <= 1 << 16; i++) {
            assertThatNullPointerException().isThrownBy(() -> router.get(nullKey));
        }
        assertThat(router.get("k").join()).isEmpty();
    }

    /** Every future must complete, whether its command was submitted before or after the close. */
    @Test
    @Tag("long")
    void commandsThatRaceWithCloseComplete() throws Exception {
        for (int round = 0; round < 100; round++) {
            Connection dedicatedConnection = router.connection();
            CountDownLatch unblock = new CountDownLatch(1);
            router.fleet().controlLoop().eventLoop().execute(() -> blockUntil(unblock));
            Queue<CompletableFuture<Value>> calls = new ConcurrentLinkedQueue<>();
            CountDownLatch firstCallSent = new CountDownLatch(1);
            Thread caller = new Thread(() -> {
                for (int i = 0; i < 500; i++) {
                    calls.add(dedicatedConnection.send("PING"));
                    firstCallSent.countDown();
                }
            });
            caller.start();
            firstCallSent.await();
            dedicatedConnection.close();
            unblock.countDown();
            caller.join();
            for (CompletableFuture<Value> call : calls) {
                assertThatThrownBy(() -> call.get(Waits.TIMEOUT_MILLIS, TimeUnit.MILLISECONDS))
                        .hasMessageContaining("CLOSED");
            }
        }
    }
}
