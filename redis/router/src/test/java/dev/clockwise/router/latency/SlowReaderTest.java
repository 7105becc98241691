package dev.clockwise.router.latency;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.Membership;
import dev.clockwise.router.fleet.NodeState;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests paused node connections with the default timeouts and health checks, and the memory of a 256 MiB heap. */
@Tag("long")
class SlowReaderTest extends GatedRouterTestBase {

    private static final FleetOptions DEFAULTS = FleetOptions.of(NodeOptions.of("gated"));
    private static final String LARGE_REPLY = "$1000000 ";

    /** Sends reads of 1 MB that a final write keeps the router from repeating. */
    private GatedClient startSlowReader(int count) throws IOException {
        GatedClient client = newClient();
        client.roundTrips("SETRANGE large 999999 x;");
        client.stopReading();
        client.send(repeat(count, "GET large;") + "INCR {large}done;");
        return client;
    }

    /** Reads 1 MB per second. */
    private void readSlowly(GatedClient client, int seconds) throws IOException {
        for (int i = 0; i < 2 * seconds; i++) {
            network.idle(Duration.ofMillis(500));
            client.read(500_000);
        }
    }

    private void assertReceivesAll(GatedClient client, int count) throws IOException {
        client.resumeReading();
        assertThat(client.replies())
                .noneMatch(reply -> reply.startsWith("-"))
                .filteredOn(reply -> reply.startsWith(LARGE_REPLY))
                .hasSize(count);
        assertThat(router.clients().meter().lostReplyCount()).isZero();
    }

    @Test
    void pauseLongerThanAllTimeoutsCausesNoError() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        int connections = network.openedConnections();
        GatedClient slow = startSlowReader(120);
        GatedClient other = newClient();
        other.send("INCR n;MULTI;INCR n;EXEC;GET n;"); // the first transaction waits for a probe
        for (int i = 0; i < 50; i++) {
            network.idle(Duration.ofMillis(500));
            slow.read(1); // too little for another reply, so the connection stays silent
            assertThat(router.fleet().statuses()).allMatch(status -> status.state() == NodeState.UP);
        }
        assertThat(network.hasPausedConnection()).isTrue();
        assertReceivesAll(slow, 120);
        assertThat(other.replies()).containsExactly(":1", "+OK", "+QUEUED", "*1 :2", "$1 2");
        assertThat(network.openedConnections()).isEqualTo(connections);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void clientIsDisconnectedIfItStallsOrTakesTooLong(boolean reads) throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient slow = startSlowReader(150);
        GatedClient other = newClient();
        other.send(repeat(20, "SET k " + "v".repeat(1_000_000) + ";"));
        if (reads) {
            readSlowly(slow, 29);
        }
        network.idle(Duration.ofMillis(500));
        assertThat(router.clients().meter().evictionCount()).isZero();
        assertThat(OnTwoServers.count(direct, "cmdstat_set"))
                .as("requests that the router must keep")
                .isLessThan(10);
        if (reads) {
            slow.read(1);
            readSlowly(slow, 2);
        } else {
            network.idle(Duration.ofSeconds(1));
        }
        assertThat(router.clients().meter().evictionCount()).isOne();
        assertThat(router.clients().meter().lostReplyCount()).isPositive();
        assertThat(other.replies()).containsOnly("+OK");
    }

    @Test
    void stalledClientKeepsRepliesThatFitInMemory() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient stalled = startSlowReader(55);
        assertThat(newClient().call("INCR n")).isEqualTo(":1\r\n");
        network.idle(Duration.ofSeconds(5));
        assertReceivesAll(stalled, 55);
    }

    @Test
    void stalledClientCostsOthersNoRepliesAndGivesUpItsMemory() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        startSlowReader(62);
        network.idle(Duration.ofSeconds(2));
        GatedClient late = startSlowReader(15);
        network.idle(Duration.ofSeconds(2));
        assertReceivesAll(late, 15);
        network.idle(Duration.ofSeconds(10));
        assertThat(router.clients().all()).hasSize(1);
    }

    @Test
    void readThatWaitedBehindAPauseIsRetriedOnANewConnection() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient slow = startSlowReader(60);
        GatedClient other = newClient();
        other.send("GET k;");
        readSlowly(slow, 7);
        network.breakConnections(false);
        assertThat(other.replies()).containsExactly("$-1");
    }

    @Test
    void clientsThatShareSeveralNodesDoNotDeadlock() throws Exception {
        startRouter(startServers(3), DEFAULTS, null);
        newClient().roundTrips(repeat(120, "SETRANGE large# 999999 x;"));
        network.suspend(fleet.server("b").port());
        List<GatedClient> clients = List.of(newClient(), newClient(), newClient());
        clients.forEach(client -> client.send(repeat(120, "GETEX large#;")));
        network.idle(Duration.ofSeconds(3));
        assertThat(network.hasPausedConnection()).isTrue();
        network.resume(fleet.server("b").port());
        for (GatedClient client : clients) {
            assertReceivesAll(client, 120);
        }
    }

    @Test
    void pauseCostsNeitherTheReadLeaseNorAReplicatedWrite() throws Exception {
        fleet.startReplicated(2, 2);
        startRouter(TopologySource.open(fleet.topologyFile().toString()), DEFAULTS, null);
        Files.delete(fleet.topologyFile()); // only the servers can renew the lease
        GatedClient slow = startSlowReader(120);
        GatedClient writer = newClient();
        writer.send(repeat(20, "SETRANGE {large}# 999999 x;")); // too much for one batch, so some keys are read again
        for (int i = 0; i < 15; i++) {
            readSlowly(slow, 1);
            Membership membership =
                    requireNonNull(router.fleet().controlLoop().table().membership());
            assertThat(membership.isIsolated()).isFalse();
            assertThat(membership.isHealthy()).isTrue();
        }
        assertThat(network.hasPausedConnection()).isTrue();
        assertReceivesAll(slow, 120);
        assertThat(writer.replies()).containsOnly(":1000000");
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void repliesThatWaitForReplicationFitInMemory(int megabytes) throws Exception {
        fleet.startReplicated(2, 2);
        ReplicationOptions replication = new ReplicationOptions(
                ReplicationOptions.Acknowledge.ALL, 0, ReplicationOptions.Reads.PRIMARY, megabytes << 20);
        startRouter(TopologySource.open(fleet.topologyFile().toString()), DEFAULTS.withReplication(replication), null);
        GatedClient client = newClient();
        client.roundTrips("SETRANGE large " + (megabytes * 1_000_000 - 1) + " x;");
        client.send(repeat(120 / megabytes, "INCR n#;GET large;"));
        assertThat(client.replies())
                .filteredOn(reply -> reply.startsWith("$" + megabytes + "000000 "))
                .hasSize(120 / megabytes);
    }
}
