package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.Checks;
import dev.clockwise.router.fleet.FailurePolicy;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests the reroute policy by suspending and resuming nodes, and checking both replies and stored keys. */
@Tag("long")
@Tag("every-redis")
class RerouteTest {

    private static final String OK = "+OK\r\n";
    private static final String NULL = "$-1\r\n";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final List<RedisServer> servers = new ArrayList<>();

    private TestRouter router;
    private TestClient client;

    @BeforeEach
    void start() throws Exception {
        List<Integer> ports = new ArrayList<>();
        for (int i = 0; i < 3; i++) {
            RedisServer server = fleet.startServer();
            servers.add(server);
            ports.add(server.port());
        }
        router = fleet.newRouter(TestFleet.nodes(ports))
                .timeout(Duration.ofSeconds(1))
                .options(options ->
                        options.withPolicy(FailurePolicy.REROUTE).withChecks(new Checks(Duration.ofMillis(100), 2, 2)))
                .start();
        client = router.openClient();
    }

    private void stopOwner() throws Exception {
        servers.get(0).signal("STOP");
        router.await("a", NodeState.DOWN);
    }

    private void resumeOwner() throws Exception {
        servers.get(0).signal("CONT");
        router.await("a", NodeState.UP);
    }

    private String keyOnNodeA() {
        for (int i = 0; ; i++) {
            if (router.fleet().table().placement().owner("k" + i).id().equals("a")) {
                return "k" + i;
            }
        }
    }

    private int countCopies(String key) throws IOException {
        int copies = 0;
        for (RedisServer server : servers) {
            try (TestClient direct = new TestClient(server.port())) {
                copies += direct.call("EXISTS " + key).equals(":1\r\n") ? 1 : 0;
            }
        }
        return copies;
    }

    /** The owner fails, recovers and fails again. Neither it nor the fallback may serve an outdated value. */
    @Test
    void overwrittenValueIsNeverServed() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        stopOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n2\r\n");
        resumeOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(countCopies(key)).isZero();
        assertThat(client.call("SET " + key + " 3")).isEqualTo(OK);
        stopOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        resumeOwner();
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n3\r\n");
    }

    @Test
    void keyDeletedOnTheFallbackStaysDeletedAfterRecovery() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        stopOwner();
        assertThat(client.call("DEL " + key)).isEqualTo(":0\r\n");
        resumeOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
    }

    @Test
    void nodeIsFlushedIfTooManyKeysWereRerouted() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("MSET " + key + " 1 {" + key + "}untouched 1")).isEqualTo(OK);
        stopOwner();
        String longKeyPrefix = "{" + key + "}" + "k".repeat(1 << 20);
        // 65 key names of 1 MiB exceed the 64 MiB that the router tracks (ReroutedWrites.MAX_BYTES).
        for (int i = 0; i < 65; i++) {
            client.send("DEL", longKeyPrefix + i);
            assertThat(client.read()).asString(StandardCharsets.US_ASCII).isEqualTo(":0\r\n");
        }
        assertThat(client.call("DEL " + key)).isEqualTo(":0\r\n");
        resumeOwner();
        assertThat(client.call("EXISTS " + key + " {" + key + "}untouched")).isEqualTo(":0\r\n");
    }

    @Test
    void keysOnFallbackNodesExpire() throws Exception {
        String key = keyOnNodeA();
        stopOwner();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        long ttlMillis = number(client.call("PTTL " + key));
        assertThat(ttlMillis).isBetween(0L, FailurePolicy.STAND_IN_LIFE.toMillis());
        assertThat(client.call("SET " + key + " 1 PX 100")).isEqualTo(OK);
        // PTTL returns -2 if the key has already expired.
        assertThat(number(client.call("PTTL " + key))).isBetween(-2L, 100L);
        assertThat(client.call("SET " + key + " 1 EX 1000")).isEqualTo(OK);
        assertThat(number(client.call("PTTL " + key))).isBetween(0L, FailurePolicy.STAND_IN_LIFE.toMillis());
        assertThat(client.call("MSET " + key + " 2 x 3 y 4")).isEqualTo(OK);
        assertThat(number(client.call("PTTL " + key))).isBetween(0L, FailurePolicy.STAND_IN_LIFE.toMillis());
    }

    private static long number(String reply) {
        return Long.parseLong(reply.substring(1).trim());
    }

    @Test
    void transactionsAndBlockingCommandsAreNotRerouted() throws Exception {
        String key = keyOnNodeA();
        stopOwner();
        assertThat(client.call("BLPOP " + key + " 1"))
                .startsWith("-NODEDOWN node \"a\" is down, and a transaction or blocking command is not");
        assertThat(client.call("MULTI")).isEqualTo(OK);
        assertThat(client.call("SET " + key + " 1"))
                .startsWith("-NODEDOWN node \"a\" is down, and a transaction or blocking command is not");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
    }

    /** A fallback that is down must not delay the owner's recovery. Its rerouted keys are deleted when it returns. */
    @Test
    @Tag("exhaustive")
    void nodeRecoversWhileItsFallbackIsDown() throws Exception {
        String key = keyOnNodeA();
        stopOwner();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        String fallbackId = fallbackOf(key);
        RedisServer fallback = servers.get(fallbackId.charAt(0) - 'a');
        fallback.signal("STOP");
        router.await(fallbackId, NodeState.DOWN);
        resumeOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
        fallback.signal("CONT");
        router.await(fallbackId, NodeState.UP);
        stopOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        resumeOwner();
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n2\r\n");
    }

    /** Two fallbacks alternate while the owner is down, so each misses the writes sent to the other. */
    @Test
    @Tag("exhaustive")
    void alternatingFallbacksDeleteStaleKeys() throws Exception {
        String key = keyOnNodeA();
        stopOwner();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        String fallbackId = fallbackOf(key);
        RedisServer fallback = servers.get(fallbackId.charAt(0) - 'a');
        for (int turn = 0; turn < 2; turn++) {
            fallback.signal("STOP");
            router.await(fallbackId, NodeState.DOWN);
            assertThat(client.call("GET " + key))
                    .as("another stands in, turn %s", turn)
                    .isEqualTo(NULL);
            assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
            fallback.signal("CONT");
            router.await(fallbackId, NodeState.UP);
            assertThat(client.call("GET " + key))
                    .as("the first stands in again, turn %s", turn)
                    .isEqualTo(NULL);
            assertThat(client.call("SET " + key + " 3")).isEqualTo(OK);
        }
        resumeOwner();
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(countCopies(key)).isZero();
    }

    /** Even with all fallbacks down, a recovering owner serves nothing until its stale keys have been deleted. */
    @Test
    void ownerWithoutAFallbackServesNoStaleValue() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        stopOwner();
        assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
        for (int i = 1; i < 3; i++) {
            servers.get(i).signal("STOP");
        }
        router.await("b", NodeState.DOWN);
        router.await("c", NodeState.DOWN);
        servers.get(0).signal("CONT");
        String reply = client.call("GET " + key);
        while (reply.startsWith("-NODEDOWN")) {
            reply = client.call("GET " + key);
        }
        assertThat(reply).isEqualTo(NULL);
    }

    private String fallbackOf(String key) {
        return router.redisRouter()
                .selectReadNode(router.fleet().table(), key.getBytes(StandardCharsets.US_ASCII))
                .id();
    }

    @Test
    void keysNotWrittenDuringAnOutageSurviveRecovery() throws Exception {
        assertThat(client.call("MSET x 1 y 2 z 3 u 4 v 5")).isEqualTo(OK);
        String valuesBefore = client.call("MGET x y z u v");
        stopOwner();
        resumeOwner();
        assertThat(client.call("MGET x y z u v")).isEqualTo(valuesBefore);
    }
}
