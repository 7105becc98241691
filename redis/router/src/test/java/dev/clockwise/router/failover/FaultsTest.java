package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.testing.Load;
import dev.clockwise.router.testing.LoadRules;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Injects faults into one of three real servers while clients pipeline commands. Checks that every command gets its own
 * reply in time, that errors name the faulty node, and that other nodes keep serving. Acknowledged writes must be
 * applied exactly once, unsent writes never, and service must resume after the fault. The faulty node is a, which the
 * router reaches through a proxy.
 */
@Tag("long")
class FaultsTest {

    private static final int CLIENTS = 5;
    private static final Duration REPLY_TIMEOUT = Duration.ofSeconds(1);
    private static final List<String> ONE_OF_EACH_KIND =
            List.of("refusing", "mute", "too slow", "reset amid a reply", "stalled amid a reply", "answering HTTP");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private RedisServer serverA;
    private RedisServer serverB;
    private RedisServer serverC;
    private FaultProxy proxy;
    private TestRouter router;

    @BeforeEach
    void start() throws Exception {
        serverA = fleet.startServer();
        serverB = fleet.startServer();
        serverC = fleet.startServer();
        proxy = fleet.add(FaultProxy.start(serverA.port()));
        router = fleet.newRouter(proxy.port(), serverB.port(), serverC.port())
                .timeout(REPLY_TIMEOUT)
                .start();
    }

    private LoadRules rules(boolean mayLoseData) {
        return new LoadRules(router.fleet(), Set.of("a"), mayLoseData);
    }

    /** Injects or clears a fault. */
    private interface FaultAction {
        void run() throws IOException, InterruptedException;
    }

    private void assertRecoversUnderLoad(
            String name, boolean mayLoseData, FaultAction injectFault, FaultAction clearFault) throws Exception {
        try (Load load = Load.start(router, rules(mayLoseData), CLIENTS)) {
            load.served();
            injectFault.run();
            // Keep the fault until each client has completed three more batches.
            load.answered(3);
            long clearedAtNanos = System.nanoTime();
            clearFault.run();
            load.served();
            Duration recoveryTime = Duration.ofNanos(System.nanoTime() - clearedAtNanos);
            load.answered(2);
            System.out.println(name + ": serving again after " + recoveryTime.toMillis() + " ms; " + load.audit());
        }
    }

    /** Returns whether every node is up, so that no key is rerouted. */
    private boolean allAreUp() {
        return router.fleet().statuses().stream().allMatch(status -> status.state() == NodeState.UP);
    }

    static Stream<Arguments> faults() {
        return Stream.of(
                Arguments.of("refusing", NetworkFault.REFUSING),
                Arguments.of("deaf", NetworkFault.STALLED),
                Arguments.of("swallowing", NetworkFault.DROP_REQUESTS),
                Arguments.of("mute", NetworkFault.DROP_REPLIES),
                Arguments.of("half closed", NetworkFault.HALF_CLOSED),
                Arguments.of("a little slow", NetworkFault.slow(Duration.ofMillis(10), 1_000_000)),
                Arguments.of("too slow", NetworkFault.slow(REPLY_TIMEOUT, 1_000_000)),
                Arguments.of("a thin line", NetworkFault.slow(Duration.ZERO, 3_000)),
                Arguments.of("reset amid a reply", NetworkFault.resetAfter(1_007)),
                Arguments.of("reset early", NetworkFault.resetAfter(3)),
                Arguments.of("stalled amid a reply", NetworkFault.stallAfter(1_007)),
                Arguments.of("answering HTTP", garbage("HTTP/1.1 400 Bad Request\r\n\r\n")),
                Arguments.of("answering lengths", garbage("$-7\r\n*99999999999\r\n")),
                Arguments.of("answering bytes", garbage("\0\1\2\377\r\r\n\n")));
    }

    static Stream<Arguments> faultsOfEachKind() {
        return faults().filter(fault -> ONE_OF_EACH_KIND.contains(fault.get()[0]));
    }

    static Stream<Arguments> similarFaults() {
        return faults().filter(fault -> !ONE_OF_EACH_KIND.contains(fault.get()[0]));
    }

    static Stream<Arguments> plainFaults() {
        return faultsOfEachKind().limit(2);
    }

    static Stream<Arguments> faultsOfOtherKinds() {
        return faultsOfEachKind().skip(2);
    }

    private static NetworkFault garbage(String bytes) {
        return NetworkFault.garbage(bytes.getBytes(StandardCharsets.ISO_8859_1));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faultsOfEachKind")
    void routerRecoversFromNetworkFaults(String name, NetworkFault fault) throws Exception {
        assertRecoversUnderLoad(name, false, () -> proxy.setFault(fault), () -> proxy.setFault(NetworkFault.NONE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("similarFaults")
    @Tag("exhaustive")
    void routerRecoversFromFurtherNetworkFaults(String name, NetworkFault fault) throws Exception {
        routerRecoversFromNetworkFaults(name, fault);
    }

    /** With rerouting, the faulty node's keys may lose acknowledged writes. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("plainFaults")
    void reroutingRouterRecoversFromNetworkFaults(String name, NetworkFault fault) throws Exception {
        router.close();
        router = fleet.newRouter(proxy.port(), serverB.port(), serverC.port())
                .timeout(REPLY_TIMEOUT)
                .options(options ->
                        options.withPolicy(FailurePolicy.REROUTE).withChecks(new Checks(Duration.ofMillis(100), 2, 2)))
                .start();
        assertRecoversUnderLoad(name + ", rerouted", true, () -> proxy.setFault(fault), () -> {
            proxy.setFault(NetworkFault.NONE);
            await("all nodes up").until(this::allAreUp);
        });
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("faultsOfOtherKinds")
    @Tag("exhaustive")
    void reroutingRouterRecoversFromFurtherFaults(String name, NetworkFault fault) throws Exception {
        reroutingRouterRecoversFromNetworkFaults(name, fault);
    }

    @Test
    void routerRecoversFromAKilledNode() throws Exception {
        assertRecoversUnderLoad("killed", true, () -> serverA.close(), () -> {
            serverA = fleet.startServer();
            proxy.setTarget(serverA.port());
        });
    }

    @Test
    void routerRecoversFromASuspendedNode() throws Exception {
        assertRecoversUnderLoad("stopped", false, () -> serverA.signal("STOP"), () -> serverA.signal("CONT"));
    }

    @Test
    void routerRecoversFromRepeatedConnectionLoss() throws Exception {
        assertRecoversUnderLoad(
                "lost ten times",
                false,
                () -> {
                    for (int i = 0; i < 10; i++) {
                        proxy.resetAll();
                    }
                },
                () -> proxy.setFault(NetworkFault.NONE));
    }

    /** The node may already have popped an element, so the router reports an unknown outcome and the client retries. */
    @Test
    void blockedClientIsClosedWhenItsNodeIsLost() throws Exception {
        String key = keyOf("a");
        try (TestClient blockedClient = router.openClient();
                TestClient producer = router.openClient()) {
            blockedClient.send(TestClient.request(TestClient.splitArguments("BLPOP " + key + " 0")));
            await().until(() -> blockedClients() == 1);
            proxy.resetAll();
            assertThat(blockedClient.isClosed()).isTrue();
            TestClient reconnected = router.openClient();
            reconnected.send(TestClient.request(TestClient.splitArguments("BLPOP " + key + " 0")));
            await().until(() -> blockedClients() == 1);
            await().until(() -> producer.call("RPUSH " + key + " v").startsWith(":"));
            assertThat(text(reconnected.read())).isEqualTo("*2\r\n$2\r\n" + key + "\r\n$1\r\nv\r\n");
        }
    }

    /** Returns the number of blocked clients on the first server. */
    private int blockedClients() throws IOException {
        try (TestClient direct = new TestClient(serverA.port())) {
            return Integer.parseInt(
                    direct.call("INFO clients").split("blocked_clients:", -1)[1].split("\r\n", -1)[0]);
        }
    }

    private String keyOf(String node) {
        for (int i = 0; ; i++) {
            if (router.fleet().table().placement().owner("k" + i).id().equals(node)) {
                return "k" + i;
            }
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** The node becomes reachable after the client has received the error. The transaction must not run late. */
    @Test
    void transactionWithAFailedCommandIsNotExecuted() throws Exception {
        String key = keyOf("a");
        try (TestClient client = router.openClient()) {
            proxy.setFault(NetworkFault.STALLED);
            assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
            assertThat(client.call("SET " + key + " 1")).isEqualTo("+QUEUED\r\n");
            assertThat(client.call("RPUSH {" + key + "}l v")).isEqualTo("+QUEUED\r\n");
            assertThat(client.call("EXEC")).startsWith("-EXECABORT ").contains("node \"a\"");
            proxy.setFault(NetworkFault.NONE);
            await().until(() -> client.call("EXISTS " + key + " {" + key + "}l"), ":0\r\n"::equals);
            assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
            assertThat(client.call("SET " + key + " 2")).isEqualTo("+QUEUED\r\n");
            assertThat(client.call("EXEC")).isEqualTo("*1\r\n+OK\r\n");
        }
    }
}
