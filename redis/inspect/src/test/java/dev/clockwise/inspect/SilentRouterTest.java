package dev.clockwise.inspect;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.ConnectedRouters.RouterEntry;
import dev.clockwise.inspect.ConnectedRouters.State;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.FixedTopologySource;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Tests the reported state of a router whose connections are open but idle, for example after its host has died. The
 * current topology version is 5, and a connection counts as idle after 15 seconds.
 */
@Tag("long")
class SilentRouterTest {
    private static final String ROUTER = "router/0123abcd";
    private static final Node NODE = Node.of("a").withAddress("127.0.0.1:1");
    private static final Revision REVISION = Revision.of(Topology.of(NODE).withEpoch(5));

    /** Returns an idle presence connection and a shared connection with the given idle time. */
    private static List<ClientEntry> connections(long version, int idleSeconds) {
        Presence presence =
                new Presence(ROUTER, Presence.roleOf(REVISION.topology(), NODE), version, 0, "", true, true);
        return List.of(
                new ClientEntry("id=1 addr=127.0.0.1:2 name=" + presence.toClientName() + " age=900 idle=900"),
                new ClientEntry("id=2 addr=127.0.0.1:3 name=" + ROUTER + ",version:" + version + " age=900 idle="
                        + idleSeconds));
    }

    private static RouterEntry parse(List<ClientEntry> connections) {
        return requireNonNull(
                ConnectedRouters.parse(connections, NODE, REVISION).get(ROUTER));
    }

    @Test
    void routerWithOneActiveConnectionIsCurrent() {
        RouterEntry router = parse(connections(5, 10));

        assertThat(router.state()).isEqualTo(State.CURRENT);
        assertThat(router.canPublish()).isTrue();
    }

    @Test
    void routerWithOnlyIdleConnectionsIsSilentAndNotReliedOnToPublish() {
        RouterEntry router = parse(connections(5, 20));

        assertThat(router.state()).isEqualTo(State.SILENT);
        assertThat(router.version()).isEqualTo(5);
        assertThat(router.canPublish()).isNull();
    }

    @Test
    void silentRouterStillCountsForSafetyChecks() {
        assertThat(parse(connections(4, 20)).state()).isEqualTo(State.BEHIND);
        assertThat(parse(connections(6, 20)).state()).isEqualTo(State.AHEAD);
        assertThat(Presence.parseAll(connections(5, 20))).hasSize(1);
    }

    @Test
    void mismatchWarningsConsiderOnlyActiveRouters() {
        assertThat(Presence.parseActive(connections(4, 10))).isEqualTo(Presence.parseAll(connections(4, 10)));
        assertThat(Presence.parseActive(connections(4, 20))).isEmpty();
    }

    @Test
    void routerWithoutHealthChecksSendsHeartbeats() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "subcommands are counted separately since Redis 7.0");
        // A null period disables health checks.
        try (RedisServer server = RedisServer.start();
                TestClient direct = server.connect();
                Router router = Router.connect(
                        new FixedTopologySource(Topology.of(NODE.withAddress("127.0.0.1:" + server.port()))),
                        FleetOptions.of(NodeOptions.of("quiet")).withChecks(new Checks(null, 3, 3)));
                PresenceAnnouncer announcer = new PresenceAnnouncer(router.fleet(), Duration.ZERO)) {
            announcer.start(Duration.ofMillis(10));

            // Count the CLIENT SETNAME calls, which serve as heartbeats.
            await().until(() ->
                    InfoReply.parse(direct.call("INFO commandstats")).number("cmdstat_client|setname") > 20);
            assertThat(direct.call("INFO commandstats")).doesNotContain("cmdstat_ping");
        }
    }
}
