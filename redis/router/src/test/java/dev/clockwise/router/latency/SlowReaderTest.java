package dev.clockwise.router.latency;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.internal.liveness.NodeState;
import dev.clockwise.router.internal.membership.Membership;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests slow clients with the default timeouts and health checks, and the memory of a 256 MiB heap. */
@Tag("long")
@Tag("cpu-bound")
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
                .filteredOn(reply -> reply.contains(LARGE_REPLY))
                .hasSize(count);
        assertThat(router.clients().meter().lostReplyCount()).isZero();
    }

    @Test
    void stalledClientDelaysNobodyAndKeepsItsReplies() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        int connections = network.openedConnections();
        GatedClient stalled = startSlowReader(120);
        assertThat(newClient().roundTrips("INCR n;")).isOne();
        assertThat(stalled.spooledBytes()).isGreaterThan(80_000_000);
        network.idle(Duration.ofSeconds(40));
        assertThat(router.fleet().statuses()).allMatch(status -> status.state() == NodeState.UP);
        assertReceivesAll(stalled, 120);
        assertThat(network.spool().usedBytes()).isZero();
        assertThat(network.openedConnections()).isEqualTo(connections);
    }

    @Test
    void clientThatKeepsUpNeverUsesTheSpool() throws Exception {
        startRouter(startServers(3), DEFAULTS, null);
        GatedClient client = newClient();
        client.roundTrips(repeat(24, "SETRANGE large# 999999 x;"));
        client.roundTrips(repeat(24, "GETEX large#;")); // the window adapts to the size of the replies
        client.roundTrips(repeat(24, "GETEX large#;").repeat(6));
        assertThat(network.spool().writtenBytes()).isZero();
    }

    @Test
    void readsAreRepeatedInsteadOfSpooled() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient client = newClient();
        client.roundTrips("SETRANGE large 999999 x;");
        client.stopReading();
        client.send(repeat(120, "GET large;"));
        network.idle(Duration.ofSeconds(10));
        assertReceivesAll(client, 120);
        assertThat(network.spool().writtenBytes()).isZero();
    }

    @Test
    void spooledRepliesCountTowardTheWindow() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient slow = startSlowReader(120);
        network.idle(Duration.ofSeconds(1));
        slow.read(60_000_000); // everything that was in memory
        slow.send("INCR n;");
        network.idle(Duration.ofSeconds(1));
        assertThat(direct.call("EXISTS n")).isEqualTo(":0\r\n");
        slow.resumeReading();
        assertThat(slow.replies()).containsExactly(":1");
    }

    @Test
    void stalledClientsGiveUpTheirMemory() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        List<GatedClient> stalled = List.of(startSlowReader(30), startSlowReader(30), startSlowReader(30));
        network.idle(Duration.ofSeconds(1));
        long half = network.memory().maxSpareBytes() / 2;
        assertThat(network.memory().spareBytes()).isLessThan(half);
        network.idle(Duration.ofSeconds(6));
        assertThat(network.memory().spareBytes()).isGreaterThanOrEqualTo(half);
        for (GatedClient client : stalled) {
            assertReceivesAll(client, 30);
        }
    }

    @Test
    void fullSpoolDisconnectsStalledClientsBeforeLargerOnes() throws Exception {
        spoolOptions = requireNonNull(spoolOptions).withMaxBytes(128 << 20);
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient stalled = startSlowReader(70);
        GatedClient large = startSlowReader(100);
        readSlowly(large, 6);
        assertThat(large.spooledBytes()).isGreaterThan(stalled.spooledBytes());
        assertThat(stalled.isConnected()).isTrue();
        Warnings.take();

        GatedClient last = startSlowReader(65);
        network.idle(Duration.ofMillis(500));
        assertThat(stalled.isConnected()).isFalse();
        Warnings.await("disconnecting client 1 at test", "in the spool, which is full (128 MiB)");
        assertThat(router.clients().meter().evictionCount()).isOne();
        assertThat(router.clients().meter().lostReplyCount()).isEqualTo(71);
        assertThat(large.isConnected()).isTrue();
        assertThat(last.isConnected()).isTrue();
    }

    @Test
    void smallSpoolDoesNotDisconnectAClientThatFitsInMemory() throws Exception {
        spoolOptions = requireNonNull(spoolOptions).withMaxBytes(8 << 20);
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient client = startSlowReader(60);
        network.idle(Duration.ofSeconds(10));
        assertReceivesAll(client, 60);
    }

    @Test
    void hungClientDoesNotKeepALargePipelineInMemory() throws Exception {
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient hung = startSlowReader(30);
        network.idle(Duration.ofSeconds(1));
        hung.send(repeat(40, "SET k " + "v".repeat(1_000_000) + ";"));
        network.idle(Duration.ofSeconds(9));
        assertThat(hung.isConnected()).isTrue();
        network.idle(Duration.ofSeconds(2));
        assertThat(hung.isConnected()).isFalse();
    }

    @Test
    void withoutASpoolAClientIsDisconnectedWhenItsMemoryIsUsedUp() throws Exception {
        spoolOptions = null;
        startRouter(startServers(1), DEFAULTS, null);
        GatedClient fits = startSlowReader(60);
        network.idle(Duration.ofSeconds(20));
        assertReceivesAll(fits, 60);

        GatedClient tooLarge = startSlowReader(120);
        assertThat(newClient().roundTrips("GET large;INCR n;")).isOne();
        assertThat(tooLarge.isConnected()).isFalse();
        Warnings.await("disconnecting client 2 at test", "the spool is off");
        assertThat(router.clients().meter().lostReplyCount()).isEqualTo(121);
    }

    /** The replies of the other nodes wait in the reply queue, or as parts of a reply that is merged. */
    @ParameterizedTest
    @ValueSource(strings = {"GETEX large#;", "MGET large# {b}small;INCR n;", "MULTI;GETEX large#;INCR {b}n;EXEC;"})
    void repliesBehindAHungNodeAreSpooled(String commands) throws Exception {
        startRouter(startServers(3), DEFAULTS, null);
        GatedClient other = newClient();
        other.roundTrips(repeat(120, "SETRANGE large# 999999 x;") + repeat(10, "MULTI;INCR k#;EXEC;"));
        String hungNode = router.fleet().table().placement().owner("b").id();
        network.suspend(fleet.server(hungNode).port());
        List<GatedClient> clients = List.of(newClient(), newClient(), newClient());
        clients.forEach(client -> client.send(repeat(120, commands)));
        network.idle(Duration.ofSeconds(3));
        assertThat(network.spool().usedBytes()).isGreaterThan(100_000_000);
        network.resume(fleet.server(hungNode).port());
        for (GatedClient client : clients) {
            assertReceivesAll(client, 120);
        }
    }

    @Test
    void stalledClientCostsNeitherTheReadLeaseNorAReplicatedWrite() throws Exception {
        fleet.startReplicated(2, 2);
        startRouter(TopologySource.open(fleet.topologyFile().toString()), DEFAULTS, null);
        Files.delete(fleet.topologyFile()); // only the servers can renew the lease
        GatedClient stalled = startSlowReader(120);
        newClient().roundTrips(repeat(20, "SETRANGE {large}# 999999 x;"));
        for (int i = 0; i < 15; i++) {
            network.idle(Duration.ofSeconds(1));
            Membership membership =
                    requireNonNull(router.fleet().controlLoop().table().membership());
            assertThat(membership.isIsolated()).isFalse();
            assertThat(membership.isHealthy()).isTrue();
        }
        assertThat(stalled.spooledBytes()).isPositive();
        assertReceivesAll(stalled, 120);
    }

    @Test
    void repliesBehindReplicationGatesAreSpooled() throws Exception {
        fleet.startReplicated(2, 2);
        startRouter(TopologySource.open(fleet.topologyFile().toString()), DEFAULTS, null);
        GatedClient client = newClient();
        client.roundTrips(repeat(120, "SETRANGE {a}# 999999 x;"));
        String replica = router.fleet().table().placement().owner("a").id().equals("a") ? "b" : "a";
        network.suspend(fleet.server(replica).port());
        client = newClient();
        client.send(repeat(120, "GETDEL {a}#;"));
        network.idle(Duration.ofMillis(500));
        assertThat(client.spooledBytes()).isGreaterThan(80_000_000);
        network.resume(fleet.server(replica).port());
        assertReceivesAll(client, 120);
    }

    @ParameterizedTest
    @ValueSource(ints = {1, 4})
    void repliesThatWaitForReplicationAreDelivered(int megabytes) throws Exception {
        fleet.startReplicated(2, 2);
        ReplicationOptions replication = new ReplicationOptions(
                ReplicationOptions.Acknowledge.ALL,
                0,
                ReplicationOptions.Reads.PRIMARY,
                megabytes << 20,
                LostKeys.FAIL,
                null);
        startRouter(TopologySource.open(fleet.topologyFile().toString()), DEFAULTS.withReplication(replication), null);
        GatedClient client = newClient();
        client.roundTrips("SETRANGE large " + (megabytes * 1_000_000 - 1) + " x;");
        client.send(repeat(120 / megabytes, "INCR n#;GET large;"));
        assertThat(client.replies())
                .filteredOn(reply -> reply.startsWith("$" + megabytes + "000000 "))
                .hasSize(120 / megabytes);
    }
}
