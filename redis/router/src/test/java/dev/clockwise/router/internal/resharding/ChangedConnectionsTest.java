package dev.clockwise.router.internal.resharding;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.difference.internal.Change;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetLoop;
import dev.clockwise.router.internal.io.Futures;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.wire.internal.reply.ClientName;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Tests how node connections are opened and closed when the topology changes. */
@Tag("long")
class ChangedConnectionsTest extends OnTwoServers {

    private static final Checks NO_CHECKS = new Checks(null, 3, 3);

    @Test
    void aFencedNodeIsConnectedAsSoonAsTheNewerTopologyArrives() throws Exception {

        router = fleet.newRouter(firstPort)
                .options(ChangedConnectionsTest::withAnHourBetweenConnects)
                .start();
        List<TestClient> clients = new ArrayList<>();
        // Cover RESP2 and RESP3 on each of the two event loops.
        for (int protocolVersion : new int[] {2, 2, 3, 3}) {
            TestClient client = client();
            clients.add(client);
            assertThat(client.call("HELLO " + protocolVersion)).contains("proto");
            assertThat(client.call("SET k 1")).isEqualTo(OK);
        }
        first.call("CLIENT SETNAME " + ClientName.MOVER_PREFIX
                + 1); // pose as a mover, or a health check may reset the fence
        setFence(first, 7);
        assertThat(first.call("CLIENT KILL TYPE normal")).startsWith(":");
        for (TestClient client : clients) {
            eventually(() -> assertThat(client.call("GET k")).contains("fenced"));
        }
        router.serve(router.topology().withEpoch(7));
        for (TestClient client : clients) {
            eventually(() -> assertThat(client.call("SET k 1")).isEqualTo(OK));
        }
    }

    private static FleetOptions withAnHourBetweenConnects(FleetOptions options) {
        NodeOptions defaults = options.nodes();
        Duration hour = Duration.ofHours(1);
        NodeOptions nodes = new NodeOptions(
                defaults.name(),
                defaults.replyTimeout(),
                defaults.replyTimeout(),
                hour,
                hour,
                defaults.waiting(),
                defaults.limits(),
                null,
                defaults.credentials());
        return new FleetOptions(
                nodes, options.policy(), NO_CHECKS, options.events(), options.replication(), options.readPolicy());
    }

    /** The reply arrives slowly but continuously, so the connection never looks idle. */
    @Test
    void noConnectionStaysAtARemovedNodeWhoseLastReplyIsLate() throws Exception {
        FaultProxy network = fleet.add(FaultProxy.start(firstPort));
        router = fleet.newRouter(network.port())
                .timeout(Duration.ofSeconds(1))
                .options(options -> options.withChecks(NO_CHECKS))
                .start();
        TestClient client = client();
        assertThat(client.call("SET k " + "v".repeat(150_000))).isEqualTo(OK);
        // At 100,000 bytes per second, the reply takes 1.5 s. That exceeds the reply timeout, but is not silence.
        network.setFault(NetworkFault.slow(Duration.ZERO, 100_000));
        send(client, "GETDEL k");
        eventually(() -> assertThat(first.call("EXISTS k")).isEqualTo(":0\r\n"));
        apply(Change.NODE_LEAVES);
        assertThat(reply(client)).startsWith("$150000");
        // Only this test's direct connection remains.
        eventually(() -> assertThat(count(first, "connected_clients")).isOne());
    }

    /** The OS reuses the file descriptor of a closed socket. The new socket must not receive the old one's events. */
    @Test
    void aConnectionOpensWhileAnotherClosesWithAnUnreadReply() throws Exception {
        router = fleet.startRouter(firstPort);
        FleetLoop loop = router.fleet().controlLoop();
        Node node = router.topology().nodes().get(0);
        CompletableFuture<Void> pongs = CompletableFuture.completedFuture(loop)
                .thenComposeAsync(
                        unused -> {
                            NodeConnection firstConnection =
                                    loop.connections().openExclusive(node, RedisProtocol.RESP2);
                            NodeConnection secondConnection =
                                    loop.connections().openExclusive(node, RedisProtocol.RESP2);
                            return firstConnection
                                    .client()
                                    .execute("BLPOP", "list", "0")
                                    .applyToEither(
                                            secondConnection.client().execute("BLPOP", "list", "0"), element -> element)
                                    .thenCompose(element -> {
                                        (firstConnection.pendingCount() > 0 ? firstConnection : secondConnection)
                                                .abort();
                                        return Futures.allOf(IntStream.range(0, 20)
                                                .mapToObj(i -> loop.connections()
                                                        .openExclusive(node, RedisProtocol.RESP2)
                                                        .client()
                                                        .execute("PING"))
                                                .toList());
                                    });
                        },
                        loop.eventLoop());
        awaitBlocked(first, 2);
        // Push from the event loop thread, so that the loop sees both replies in the same poll.
        assertThat(loop.eventLoop()
                        .submit(() -> first.call("RPUSH list 1 2") + first.call("PING"))
                        .get())
                .startsWith(":2");
        assertThat(pongs).succeedsWithin(Waits.TIMEOUT);
    }
}
