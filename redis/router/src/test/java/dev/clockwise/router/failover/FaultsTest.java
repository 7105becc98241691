package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.testing.Load;
import dev.clockwise.router.testing.LoadRules;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.Arguments;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Three real servers, one of which something happens to while clients pipeline commands: whatever it is, no reply goes
 * astray, each command is answered in its time, errors name the node, keys of the others are served, what was
 * acknowledged is there, what was not sent is not, nothing is done twice, and all is served again when it is over.
 */
@Timeout(120)
@Tag("long")
class FaultsTest {

    private static final int CLIENTS = 5;
    private static final Duration BOUND = Load.BOUND;
    private static final Duration REPLY_TIMEOUT = Duration.ofMillis(400);
    private static final List<String> ONE_OF_EACH_KIND =
            List.of("refusing", "mute", "too slow", "reset amid a reply", "stalled amid a reply", "answering HTTP");

    @TempDir
    private Path folder = Path.of("");

    private RedisServer first;
    private RedisServer second;
    private RedisServer third;
    private FaultProxy proxy;
    private TestFleet fleet;

    @BeforeEach
    void start() throws Exception {
        first = RedisServer.start();
        second = RedisServer.start();
        third = RedisServer.start();
        proxy = FaultProxy.start(first.port());
        fleet = TestFleet.of(folder, List.of(proxy.port(), second.port(), third.port()), REPLY_TIMEOUT);
    }

    @AfterEach
    void close() throws Exception {
        for (AutoCloseable each : new AutoCloseable[] {fleet, proxy, first, second, third}) {
            if (each != null) {
                each.close();
            }
        }
    }

    private LoadRules rules(boolean forgetful) {
        return new LoadRules(fleet.router().fleet(), Set.of("a"), forgetful);
    }

    /** A step of a test. */
    private interface Act {
        void run() throws IOException, InterruptedException;
    }

    private void check(String name, boolean forgetful, Act begin, Act end) throws Exception {
        try (Load load = Load.start(fleet, rules(forgetful), CLIENTS)) {
            load.served();
            begin.run();
            load.answered(3);
            long over = System.nanoTime();
            end.run();
            load.served();
            Duration again = Duration.ofNanos(System.nanoTime() - over);
            load.answered(2);
            System.out.println(name + ": serving again after " + again.toMillis() + " ms; " + load.audit());
        }
    }

    /** By themselves: no other node stands in for one. */
    private boolean allAreUp() {
        return fleet.router().fleet().statuses().stream().allMatch(status -> status.state() == NodeState.UP);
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
        check(name, false, () -> proxy.setFault(fault), () -> proxy.setFault(NetworkFault.NONE));
    }

    @ParameterizedTest(name = "{0}")
    @MethodSource("similarFaults")
    @Tag("exhaustive")
    void routerRecoversFromFurtherNetworkFaults(String name, NetworkFault fault) throws Exception {
        routerRecoversFromNetworkFaults(name, fault);
    }

    /** Others stand in: values may be forgotten, but none comes back that a later one has replaced. */
    @ParameterizedTest(name = "{0}")
    @MethodSource("plainFaults")
    void reroutingRouterRecoversFromNetworkFaults(String name, NetworkFault fault) throws Exception {
        fleet.close();
        fleet = TestFleet.of(
                folder,
                List.of(proxy.port(), second.port(), third.port()),
                REPLY_TIMEOUT,
                options ->
                        options.withPolicy(FailurePolicy.REROUTE).withChecks(new Checks(Duration.ofMillis(100), 2, 2)));
        check(name + ", rerouted", true, () -> proxy.setFault(fault), () -> {
            proxy.setFault(NetworkFault.NONE);
            await("all nodes up").atMost(BOUND).until(this::allAreUp);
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
        check("killed", true, () -> first.close(), () -> {
            first = RedisServer.start();
            proxy.setTarget(first.port());
        });
    }

    @Test
    void routerRecoversFromASuspendedNode() throws Exception {
        check("stopped", false, () -> first.signal("STOP"), () -> first.signal("CONT"));
    }

    @Test
    void routerRecoversFromRepeatedConnectionLoss() throws Exception {
        check(
                "lost ten times",
                false,
                () -> {
                    for (int i = 0; i < 10; i++) {
                        proxy.resetAll();
                    }
                },
                () -> proxy.setFault(NetworkFault.NONE));
    }

    /** An element for a client that waits may be gone with its node: the client gets an error, and is served when it asks again. */
    @Test
    void blockedClientGetsAnErrorWhenItsNodeIsLost() throws Exception {
        String key = keyOf("a");
        try (TestClient waiting = fleet.talk();
                TestClient other = fleet.talk()) {
            waiting.send(TestClient.request(TestClient.splitArguments("BLPOP " + key + " 0")));
            await().atMost(BOUND).until(() -> blocked() == 1);
            proxy.resetAll();
            assertThat(text(waiting.read())).startsWith("-OUTCOMEUNKNOWN node \"a\" at ");
            waiting.send(TestClient.request(TestClient.splitArguments("BLPOP " + key + " 0")));
            await().atMost(BOUND).until(() -> blocked() == 1);
            await().atMost(BOUND).until(() -> other.call("RPUSH " + key + " v").startsWith(":"));
            assertThat(text(waiting.read())).isEqualTo("*2\r\n$2\r\n" + key + "\r\n$1\r\nv\r\n");
        }
    }

    /** How many clients wait at the first server. */
    private int blocked() throws IOException {
        try (TestClient direct = new TestClient(first.port())) {
            return Integer.parseInt(
                    direct.call("INFO clients").split("blocked_clients:", -1)[1].split("\r\n", -1)[0]);
        }
    }

    private String keyOf(String node) {
        for (int i = 0; ; i++) {
            if (fleet.router().fleet().table().placement().owner("k" + i).id().equals(node)) {
                return "k" + i;
            }
        }
    }

    private static String text(byte[] bytes) {
        return new String(bytes, StandardCharsets.ISO_8859_1);
    }

    /** The node begins to hear after the client was informed of the failure: nothing must be done late. */
    @Test
    void transactionWithAFailedCommandIsNotExecuted() throws Exception {
        String key = keyOf("a");
        try (TestClient client = fleet.talk()) {
            proxy.setFault(NetworkFault.STALLED);
            assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
            assertThat(client.call("SET " + key + " 1")).isEqualTo("+QUEUED\r\n");
            assertThat(client.call("RPUSH {" + key + "}l v")).isEqualTo("+QUEUED\r\n");
            assertThat(client.call("EXEC")).startsWith("-EXECABORT ").contains("node \"a\"");
            proxy.setFault(NetworkFault.NONE);
            await().atMost(BOUND).until(() -> client.call("EXISTS " + key + " {" + key + "}l"), ":0\r\n"::equals);
            assertThat(client.call("MULTI")).isEqualTo("+OK\r\n");
            assertThat(client.call("SET " + key + " 2")).isEqualTo("+QUEUED\r\n");
            assertThat(client.call("EXEC")).isEqualTo("*1\r\n+OK\r\n");
        }
    }
}
