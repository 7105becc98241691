package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests the reroute policy by suspending and resuming nodes, and checking both replies and stored keys. The clock is virtual. */
@Tag("every-redis")
class RerouteTest extends GatedRouterTestBase {

    private static final String OK = "+OK\r\n";
    private static final String NULL = "$-1\r\n";

    private GatedClient client;

    @Override
    protected int loopCount() {
        return 2;
    }

    @BeforeEach
    void start() throws Exception {
        startRouter(startServers(3), FleetOptions.of(NodeOptions.of("gated")).withPolicy(FailurePolicy.REROUTE), null);
        client = newClient();
    }

    private void suspend(String id) throws IOException {
        network.suspend(fleet.server(id).port());
        awaitState(id, NodeState.DOWN);
    }

    private void resume(String id) throws IOException {
        network.resume(fleet.server(id).port());
        awaitState(id, NodeState.UP);
    }

    private void awaitState(String id, NodeState state) throws IOException {
        network.idleUntil(() -> router.fleet().statuses().stream()
                .anyMatch(status -> status.node().id().equals(id) && status.state() == state));
    }

    private String keyOnNodeA() {
        for (int i = 0; ; i++) {
            if (router.fleet().table().placement().owner("k" + i).id().equals("a")) {
                return "k" + i;
            }
        }
    }

    private long countCopies(String key) {
        return fleet.runningNodes().stream()
                .filter(id -> fleet.callNode(id, "EXISTS " + key).equals(":1\r\n"))
                .count();
    }

    /** The owner fails, recovers and fails again. Neither it nor the fallback may serve an outdated value. */
    @Test
    void overwrittenValueIsNeverServed() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        suspend("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n2\r\n");
        resume("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(countCopies(key)).isZero();
        assertThat(client.call("SET " + key + " 3")).isEqualTo(OK);
        suspend("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        resume("a");
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n3\r\n");
    }

    @Test
    void keyDeletedOnTheFallbackStaysDeletedAfterRecovery() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        suspend("a");
        assertThat(client.call("DEL " + key)).isEqualTo(":0\r\n");
        resume("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
    }

    @Test
    @Tag("long")
    void nodeIsFlushedIfTooManyKeysWereRerouted() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("MSET " + key + " 1 {" + key + "}untouched 1")).isEqualTo(OK);
        suspend("a");
        String longKeyPrefix = "{" + key + "}" + "k".repeat(1 << 20);
        // 65 key names of 1 MiB exceed the 64 MiB that the router tracks (ReroutedWrites.MAX_BYTES).
        for (int i = 0; i < 65; i++) {
            assertThat(client.call("DEL " + longKeyPrefix + i)).isEqualTo(":0\r\n");
        }
        assertThat(client.call("DEL " + key)).isEqualTo(":0\r\n");
        resume("a");
        assertThat(client.call("EXISTS " + key + " {" + key + "}untouched")).isEqualTo(":0\r\n");
    }

    @Test
    void keysOnFallbackNodesExpire() throws Exception {
        String key = keyOnNodeA();
        suspend("a");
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
        suspend("a");
        assertThat(client.call("BLPOP " + key + " 1"))
                .startsWith("-NODEDOWN node \"a\" is down, and a transaction or blocking command is not");
        assertThat(client.call("MULTI")).isEqualTo(OK);
        assertThat(client.call("SET " + key + " 1"))
                .startsWith("-NODEDOWN node \"a\" is down, and a transaction or blocking command is not");
        assertThat(client.call("EXEC")).startsWith("-EXECABORT");
    }

    /** A fallback that is down must not delay the owner's recovery. Its rerouted keys are deleted when it returns. */
    @Test
    void nodeRecoversWhileItsFallbackIsDown() throws Exception {
        String key = keyOnNodeA();
        suspend("a");
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        String fallbackId = fallbackOf(key);
        suspend(fallbackId);
        resume("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
        resume(fallbackId);
        suspend("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        resume("a");
        assertThat(client.call("GET " + key)).isEqualTo("$1\r\n2\r\n");
    }

    /** Two fallbacks alternate while the owner is down, so each misses the writes sent to the other. */
    @Test
    void alternatingFallbacksDeleteStaleKeys() throws Exception {
        String key = keyOnNodeA();
        suspend("a");
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        String fallbackId = fallbackOf(key);
        for (int turn = 0; turn < 2; turn++) {
            suspend(fallbackId);
            assertThat(client.call("GET " + key))
                    .as("another stands in, turn %s", turn)
                    .isEqualTo(NULL);
            assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
            resume(fallbackId);
            assertThat(client.call("GET " + key))
                    .as("the first stands in again, turn %s", turn)
                    .isEqualTo(NULL);
            assertThat(client.call("SET " + key + " 3")).isEqualTo(OK);
        }
        resume("a");
        assertThat(client.call("GET " + key)).isEqualTo(NULL);
        assertThat(countCopies(key)).isZero();
    }

    /** Even with all fallbacks down, a recovering owner serves nothing until its stale keys have been deleted. */
    @Test
    void ownerWithoutAFallbackServesNoStaleValue() throws Exception {
        String key = keyOnNodeA();
        assertThat(client.call("SET " + key + " 1")).isEqualTo(OK);
        suspend("a");
        assertThat(client.call("SET " + key + " 2")).isEqualTo(OK);
        suspend("b");
        suspend("c");
        network.resume(fleet.server("a").port());
        String reply = client.call("GET " + key);
        while (reply.startsWith("-NODEDOWN")) {
            network.idle(Duration.ofMillis(50));
            reply = client.call("GET " + key);
        }
        assertThat(reply).isEqualTo(NULL);
    }

    private String fallbackOf(String key) {
        return router.selectReadNode(router.fleet().table(), key.getBytes(StandardCharsets.US_ASCII))
                .id();
    }

    @Test
    void keysNotWrittenDuringAnOutageSurviveRecovery() throws Exception {
        assertThat(client.call("MSET x 1 y 2 z 3 u 4 v 5")).isEqualTo(OK);
        String valuesBefore = client.call("MGET x y z u v");
        suspend("a");
        resume("a");
        assertThat(client.call("MGET x y z u v")).isEqualTo(valuesBefore);
    }
}
