package dev.clockwise.router.internal.replication;

import static dev.clockwise.testkit.TestClient.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.ReadProbe;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests the optimization that replicates the value of a SET without reading it back from the primary. It may be used
 * only if the primary still has that value.
 */
class SetReadBackTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void unconditionalSetsAreNotReadBack() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(2, 2);
        TestClient client = router.openClient();
        String replica = router.holders("k").get(1);
        client.call("SET k first");
        fleet.callAllNodes("CONFIG RESETSTAT");
        for (String setCommand : List.of("SET k v ex 900", "SET k v PX 900000", "SETEX k 900 v", "PSETEX k 900000 v")) {
            assertThat(client.call(setCommand)).isEqualTo("+OK\r\n");
            assertThat(fleet.callNode(replica, "GET k") + fleet.callNode(replica, "TTL k"))
                    .matches("(?s).*v\r\n:(8..|900)\r\n");
            client.call("SET k plain");
            assertThat(fleet.callNode(replica, "GET k") + fleet.callNode(replica, "TTL k"))
                    .isEqualTo(bulk("plain") + ":-1\r\n");
        }
        // Reading a value back would run MGET on the primary.
        assertThat(ReadProbe.calls(fleet.server(router.holders("k").get(0)).port(), "mget"))
                .isZero();
    }

    @Test
    void aRejectedOrSupersededValueIsNotCopied() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(2, 2);
        TestClient client = router.openClient();
        for (String secondCommand :
                List.of("SET k b EX 0", "SET k b PX x", "SET k b NX", "SET k b NX GET", "APPEND k b", "DEL k")) {
            ReadProbe.pipeline(client, "SET k a", secondCommand);
            client.read();
            client.read();
            assertThat(fleet.callNode("a", "GET k"))
                    .as(secondCommand)
                    .isEqualTo(fleet.callNode("b", "GET k"))
                    .isNotEqualTo(bulk("b"));
        }
    }

    @Test
    void valueIsReadBackIfAnotherRouterReplicatedAfterTheSet() throws Exception {
        Assumptions.assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        ReplicatedRouter router = fleet.startReplicated(2, 2);
        TestClient client = router.openClient();
        // The function stands for another router: its write is not declared, and it advances the sequence number.
        client.ask(
                "FUNCTION",
                "LOAD",
                "#!lua name=other\nredis.register_function('overtake', function() redis.call('SET', 'k', 'newer') return redis.call('HINCRBY', 'clockwise:replication', 'number', 1) end)");
        client.call("SET k first");
        ReadProbe.pipeline(client, "SET k older", "FCALL overtake 1 {k}other");
        client.read();
        client.read();
        assertThat(List.of(fleet.callNode("a", "GET k"), fleet.callNode("b", "GET k")))
                .containsOnly(bulk("newer"));
    }
}
