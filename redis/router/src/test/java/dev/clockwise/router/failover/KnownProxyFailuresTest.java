package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Topology;
import dev.clockwise.router.testing.Load;
import dev.clockwise.router.testing.LoadRules;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Reproduces known production failures of Redis proxies and clients. Each of the three nodes is behind a fault proxy,
 * so it keeps its data while unreachable.
 */
@Tag("long")
class KnownProxyFailuresTest {

    private static final List<NetworkFault> OUTAGE_FAULTS =
            List.of(NetworkFault.REFUSING, NetworkFault.DROP_REQUESTS, NetworkFault.STALLED);

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> nodes = new ArrayList<>();
    private final List<FaultProxy> proxies = new ArrayList<>();
    private TestRouter router;
    private TestClient client;

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            nodes.add(fleet.startServer());
            ports.add(startProxy(i).port());
        }
        router = fleet.startRouter(TestFleet.nodes(ports));
        client = router.openClient();
    }

    private void restartRouterWithShortTimeout() throws IOException {
        router.close();
        router = fleet.newRouter(router.topology())
                .timeout(Duration.ofSeconds(1))
                .start();
        client = router.openClient();
    }

    /** Starts another proxy for a node, which gives the node a new address. */
    private FaultProxy startProxy(int node) throws IOException {
        FaultProxy proxy = fleet.add(FaultProxy.start(nodes.get(node).port()));
        proxies.add(proxy);
        return proxy;
    }

    private String keyOf(String node) {
        for (int i = 0; ; i++) {
            String key = "k" + i;
            if (router.fleet().table().placement().owner(key).id().equals(node)) {
                return key;
            }
        }
    }

    private String awaitSuccess(String line) {
        return await().pollInterval(Duration.ofMillis(10))
                .until(() -> client.call(line), reply -> !reply.startsWith("-"));
    }

    private void assertAbsentFromOtherNodes(String key) throws IOException {
        for (int i = 1; i < 3; i++) {
            try (TestClient node = nodes.get(i).connect()) {
                assertThat(node.call("EXISTS " + key)).isEqualTo(":0\r\n");
            }
        }
    }

    /** Proxies that eject a failed server write its keys elsewhere, and serve those stale values in the next outage. */
    @Test
    void keysOfAnUnreachableOwnerAreNotRerouted() throws Exception {
        restartRouterWithShortTimeout();
        String key = keyOf("a");
        String nodeDescription = "node \"a\" at 127.0.0.1:" + proxies.get(0).port();
        for (NetworkFault fault : OUTAGE_FAULTS) {
            assertThat(client.call("SET " + key + " 1")).isEqualTo("+OK\r\n");
            proxies.get(0).setFault(fault);
            assertThat(client.call("GET " + key)).startsWith("-").contains(nodeDescription);
            String writeReply = client.call("SET " + key + " 2");
            assertThat(writeReply).startsWith("-").contains(nodeDescription);
            assertAbsentFromOtherNodes(key);
            proxies.get(0).setFault(NetworkFault.NONE);
            // A stalled write may still arrive. That is allowed only if its outcome was reported as unknown.
            assertThat(awaitSuccess("GET " + key))
                    .isIn("$1\r\n1\r\n", writeReply.startsWith("-OUTCOME") ? "$1\r\n2\r\n" : "");
            assertThat(client.call("SET " + key + " 3")).isEqualTo("+OK\r\n");
            proxies.get(0).setFault(fault);
            assertThat(client.call("GET " + key)).startsWith("-").contains(nodeDescription);
            assertAbsentFromOtherNodes(key);
            proxies.get(0).setFault(NetworkFault.NONE);
            assertThat(awaitSuccess("GET " + key)).isEqualTo("$1\r\n3\r\n");
        }
    }

    /** Guards against an MGET that gets no reply when one node is down, and against crashes on unbalanced hash tags. */
    @Test
    void mgetFailsOnlyIfItHasAKeyOfTheDeadNode() throws Exception {
        restartRouterWithShortTimeout();
        String keyOnA = keyOf("a");
        String keyOnB = keyOf("b");
        String keyOnC = keyOf("c");
        client.call(
                "MSET " + keyOnA + " A " + keyOnB + " B " + keyOnC + " C {" + keyOnA + "}x AX {" + keyOnB + "}x BX");
        for (NetworkFault fault : OUTAGE_FAULTS) {
            proxies.get(0).setFault(fault);
            String reply = client.call("MGET "
                    + String.join(
                            " ",
                            keyOnB,
                            keyOnA,
                            keyOnC,
                            "{" + keyOnA + "}x",
                            "{" + keyOnB + "}x",
                            "{" + keyOnA,
                            "}{",
                            keyOnB,
                            keyOnA));
            assertThat(reply).startsWith("-").contains("node \"a\"");
            assertThat(client.call("MGET " + keyOnB + " " + keyOnC)).isEqualTo("*2\r\n$1\r\nB\r\n$1\r\nC\r\n");
            assertThat(client.call("EXISTS " + keyOnA + " " + keyOnB))
                    .startsWith("-")
                    .contains("node \"a\"");
            assertThat(client.call("EXISTS " + keyOnB + " " + keyOnC)).isEqualTo(":2\r\n");
            assertThat(client.call("MSET " + keyOnB + " B " + keyOnA + " A"))
                    .startsWith("-")
                    .contains("node \"a\"");
            proxies.get(0).setFault(NetworkFault.NONE);
            assertThat(awaitSuccess("GET " + keyOnA)).isEqualTo("$1\r\nA\r\n");
        }
    }

    /** Guards against resolving server addresses only once, at startup. */
    @Test
    void everyNodeMovesToAnotherPortUnderLoad() throws Exception {
        LoadRules rules = new LoadRules(router.fleet(), Set.of("a", "b", "c"), false);
        try (Load load = Load.start(router, rules, 4)) {
            load.served();
            for (FaultProxy oldProxy : List.copyOf(proxies)) {
                oldProxy.close();
            }
            load.answered(2);
            Topology nextTopology = router.topology();
            for (int i = 0; i < 3; i++) {
                nextTopology = nextTopology.with(TestFleet.node(
                        Character.toString('a' + i), startProxy(i).port()));
            }
            router.serve(nextTopology);
            Duration recoveryTime = load.served();
            load.answered(2);
            System.out.println("all moved: serving again after " + recoveryTime.toMillis() + " ms; " + load.audit());
        }
        assertThat(client.call("PING")).isEqualTo("+PONG\r\n");
    }

    /** The old address stays reachable, so in-flight commands complete there. */
    @Test
    void changingANodesAddressLosesNoWrites() throws Exception {
        LoadRules rules = new LoadRules(router.fleet(), Set.of(), false);
        try (Load load = Load.start(router, rules, 4)) {
            load.served();
            for (int i = 0; i < 5; i++) {
                router.serve(
                        router.topology().with(TestFleet.node("a", startProxy(0).port())));
                load.answered(1);
            }
            System.out.println("five times another way: " + load.audit());
        }
    }

    /** The old connection is stalled. A client's second command must not overtake its first on the new connection. */
    @ParameterizedTest
    @ValueSource(strings = {"APPEND %s 2", "MSET %s 2", "EVAL redis.call('append',KEYS[1],2) 1 %s"})
    void commandOnTheNewConnectionWaitsForThoseOnTheOldOne(String secondCommand) throws Exception {

        String key = keyOf("a");
        String markerKey = keyOf("b");
        assertThat(client.call("DEL " + key)).isEqualTo(":0\r\n");
        try (TestClient directToA = nodes.get(0).connect();
                TestClient directToB = nodes.get(1).connect()) {
            proxies.get(0).setFault(NetworkFault.STALLED);
            client.send("APPEND", key, "1");
            client.send("SET", markerKey, "the first command has left");
            await().until(() -> directToB.call("EXISTS " + markerKey).equals(":1\r\n"));
            router.serve(
                    router.topology().with(TestFleet.node("a", startProxy(0).port())));

            long requestsBefore = router.requests();
            client.send(TestClient.request(TestClient.splitArguments(secondCommand.replace("%s", key))));
            await().until(() -> router.requests() > requestsBefore);
            router.awaitRepliesFrom("a");
            assertThat(directToA.call("EXISTS " + key))
                    .as("the second command stays behind")
                    .isEqualTo(":0\r\n");

            proxies.get(0).setFault(NetworkFault.NONE);
            assertThat(client.readNumber()).isEqualTo(1);
            assertThat(client.read()).asString().isEqualTo("+OK\r\n");
            assertThat(client.read()).asString().doesNotStartWith("-");
            assertThat(directToA.call("GET " + key)).endsWith("2\r\n");
        }
    }
}
