package dev.clockwise.router.failover;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.internal.connection.NodeConnection;
import dev.clockwise.router.internal.connection.RedisProtocol;
import dev.clockwise.router.internal.fleet.FleetEvents;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.internal.liveness.FailurePolicy;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.liveness.NodeStatus;
import dev.clockwise.router.internal.node.NodeAddress;
import dev.clockwise.router.testing.GatedRouterTestBase;
import dev.clockwise.topology.TopologySource;
import io.netty.channel.ConnectTimeoutException;
import java.io.IOException;
import java.net.ConnectException;
import java.net.NoRouteToHostException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests how the connections of two event loops determine a node's state, on a virtual clock. */
class NodeRecoveryTest extends GatedRouterTestBase {
    private static final String REFUSED_IN_GERMAN = "Verbindungsaufbau abgelehnt";

    private final List<NodeConnection> connections = new ArrayList<>();
    private final List<Long> failingWhenUp = new ArrayList<>();
    private int port;

    @Override
    protected int loopCount() {
        return 2;
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeIsReadmittedOnlyAfterEveryConnectionHasReconnected(boolean healthChecks) throws Exception {
        start(healthChecks);
        for (int outage = 0; outage < 5; outage++) {
            failNode(new ConnectException(REFUSED_IN_GERMAN));
            network.allowConnects(0, port);
            network.allowConnects(1, port);
            network.idle(Duration.ofSeconds(4));
        }

        assertThat(failingWhenUp).hasSize(5).containsOnly(0L);
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void nodeStaysEjectedWhileOneLoopCannotConnect(boolean healthChecks) throws Exception {
        start(healthChecks);
        failNode(new ConnectException(REFUSED_IN_GERMAN));
        network.allowConnects(0, port);
        network.idle(Duration.ofSeconds(4));
        int attempts = network.failedConnects();
        network.idle(Duration.ofSeconds(10));

        assertThat(status().state()).isEqualTo(NodeState.DOWN);
        assertThat(failingWhenUp).isEmpty();
        assertThat(network.failedConnects() - attempts)
                .as("two connections, at most once a second")
                .isLessThanOrEqualTo(20);
        assertThat(router.fleet().controlLoop().connectFailure(status().node())).isNotNull();

        network.allowConnects(1, port);
        network.idle(Duration.ofSeconds(4));
        assertThat(failingWhenUp).containsExactly(0L);
        assertThat(newClient().roundTrips("SET key value;")).isOne();
    }

    @Test
    void connectionsOfOtherLoopsDoNotHastenAnEjection() throws Exception {
        start(true);
        connections.get(2).abort(); // leaves the control loop with one connection, which fails once
        network.failConnects(0, port, new ConnectException(REFUSED_IN_GERMAN));
        network.breakConnections(false);
        for (int i = 0; i < 10; i++) {
            network.roundTrip();
        }
        assertThat(connections.get(1).isReady()).isTrue();
        assertThat(status().state()).isEqualTo(NodeState.SUSPECT);
    }

    @Test
    void refusalIsRecognizedByItsTypeAndNotByItsMessage() throws Exception {
        start(false);
        failNode(new ConnectException(REFUSED_IN_GERMAN));
        assertThat(status().why()).isEqualTo("Connection refused");

        for (IOException other :
                List.of(new ConnectTimeoutException("timeout"), new NoRouteToHostException("no route"))) {
            failNode(other);
            assertThat(status().why()).isEqualTo(other.getMessage());
        }
    }

    private void start(boolean healthChecks) throws Exception {
        TopologySource source = startServers(1);
        FleetEvents recorder = new FleetEvents() {
            @Override
            public void onNode(Node node, NodeState oldState, NodeState newState, String reason) {
                if (newState == NodeState.UP) {
                    failingWhenUp.add(
                            connections.stream().filter(NodeConnection::isDown).count());
                }
            }
        };
        startRouter(
                source,
                OPTIONS.withPolicy(FailurePolicy.REROUTE)
                        .withChecks(new Checks(healthChecks ? Checks.SHORTEST : null, 3, 2))
                        .plus(recorder),
                null);
        Node node = status().node();
        port = NodeAddress.of(node).port();
        for (RedisProtocol protocol : List.of(RedisProtocol.RESP2, RedisProtocol.RESP3)) {
            router.fleet()
                    .loops()
                    .forEach(loop -> connections.add(loop.connections().shared(node, protocol)));
        }
        connections.forEach(NodeConnection::connect);
        network.idle(Duration.ofSeconds(1));
    }

    /** Fails all connections until their reconnect delays have reached the maximum. */
    private void failNode(IOException error) throws IOException {
        network.failConnects(0, port, error);
        network.failConnects(1, port, error);
        network.breakConnections(false);
        network.idle(Duration.ofSeconds(10));
        assertThat(status().state()).isEqualTo(NodeState.DOWN);
    }

    private NodeStatus status() {
        return router.fleet().statuses().get(0);
    }
}
