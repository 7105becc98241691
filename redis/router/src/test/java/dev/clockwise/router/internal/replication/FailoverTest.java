package dev.clockwise.router.internal.replication;

import static dev.clockwise.testkit.TestClient.bulk;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.ReplicationOptions.Acknowledge;
import dev.clockwise.router.fleet.ReplicationOptions.LostKeys;
import dev.clockwise.router.fleet.ReplicationOptions.Reads;
import dev.clockwise.router.internal.liveness.Checks;
import dev.clockwise.router.testing.ReplicatedRouter;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.internal.HistoryEntry;
import dev.clockwise.topology.internal.document.Member;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests failover and resync in a replicated fleet with one router. Fleets are created with a node count and the copies
 * per key. The numbers in {@link ReplicationOptions} are the write quorum (0 for the default) and the size limit of a
 * key in bytes.
 */
class FailoverTest {

    private static final int KEYS = 300;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private List<String> history() {
        try (TopologySource source = TopologySource.open(fleet.topologyFile())) {
            return source.history().stream().map(HistoryEntry::command).toList();
        }
    }

    @Test
    void killedNodeIsFailedOverAndResyncedAfterAnEmptyRestart() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(3, 2);
        TestClient client = router.openClient();
        router.fill(KEYS, "old");
        String key = router.keyStoredOn("w", "b");
        assertThat(client.call("WAIT 1 0")).isEqualTo(":1\r\n");
        fleet.kill("b");
        for (int i = 0; i < KEYS; i++) {
            assertThat(client.call("GET k" + i)).isEqualTo(bulk("old" + i));
        }
        assertThat(client.call("INCR " + key)).isEqualTo(":1\r\n");
        assertThat(client.call("WAIT 1 0")).isEqualTo(":0\r\n");
        assertThat(router.member("b").state()).isEqualTo(Member.State.OUT_OF_SYNC);
        assertThat(client.call("KEYS k*")).startsWith("*" + KEYS + "\r\n");
        router.fill(KEYS, "new");

        fleet.restart("b");
        int writes = 1;
        while (!router.member("b").isInSync()) {
            assertThat(client.call("GET " + key)).isEqualTo(bulk("" + writes));
            assertThat(client.call("INCR " + key)).isEqualTo(":" + ++writes + "\r\n");
        }
        assertThat(fleet.callNode("b", "GET " + key)).isEqualTo(bulk("" + writes));
        assertThat(client.call("WAIT 1 0"))
                .as("the node has the writes of its absence")
                .isEqualTo(":1\r\n");
        router.assertPlaced(KEYS, "new");
        assertThat(history()).anyMatch(line -> line.contains("by a full resync"));
    }

    @Test
    @Tag("long")
    void aPausedNodeGetsOnlyTheHintedKeysAndNoDeletedKeyReturns() throws Exception {
        // Fail over after two failed health checks. A third would use up most of the write's timeout.
        ReplicatedRouter router = fleet.newRouter(fleet.startNodes(3))
                .timeout(Duration.ofSeconds(2))
                .options(options -> options.withChecks(new Checks(Checks.SHORTEST, 2, 2)))
                .startReplicated(1);
        TestClient client = router.openClient();
        router.startReplication(topology -> topology.withReplicas(2));
        router.fill(KEYS, "old");
        String deletedKey = router.keyStoredOn("d", "b");
        String counterKey = router.keyStoredOn("c", "a", "b");
        client.call("SET " + deletedKey + " v");
        fleet.server("b").signal("STOP");
        try {
            assertThat(client.call("INCR " + counterKey))
                    .as("a write waits for the failover of its replica")
                    .isEqualTo(":1\r\n");
            assertThat(client.call("DEL " + deletedKey)).isEqualTo(":1\r\n");
            until(() -> Stream.of("a", "c")
                            .mapToLong(router.redisRouter().replicationMeter()::hints)
                            .sum()
                    == 2);
        } finally {
            fleet.server("b").signal("CONT");
        }
        router.awaitState("b", Member.State.IN_SYNC);
        assertThat(client.call("GET " + deletedKey)).isEqualTo("$-1\r\n");
        assertThat(fleet.callNode("b", "GET " + counterKey)).isEqualTo(bulk("1"));
        assertThat(history()).anyMatch(line -> line.contains("got 2 keys by hinted handoff"));
    }

    @Test
    @Tag("long")
    void aStaleConnectionOfARouterDoesNotLetANodeJoin() throws Exception {
        ReplicatedRouter router = fleet.startReplicated(2, 2);
        String setNamePrefix = "CLIENT SETNAME other/0123abcd,version:";
        long version = router.fleet().table().version();
        try (TestClient liveConnection = fleet.server("a").connect();
                TestClient staleConnection = fleet.server("b").connect()) {
            // Pose as another router, whose connection to b announces an older version than its connection to a.
            liveConnection.call(setNamePrefix + (version + 100));
            staleConnection.call(setNamePrefix + version);
            fleet.callNode("b", "FLUSHALL");

            until(() -> String.valueOf(router.redisRouter().replicationMeter().problem())
                    .contains("router other/0123abcd has no connection to it"));
            assertThat(router.member("b").state()).isEqualTo(Member.State.OUT_OF_SYNC);

            staleConnection.call(setNamePrefix + (version + 100));
            router.awaitState("b", Member.State.IN_SYNC);
        }
    }

    @Test
    @Tag("long")
    void lostHintsOrAFlushCauseAFullResync() throws Exception {
        ReplicatedRouter router = fleet.newRouter(fleet.startNodes(3))
                .timeout(Duration.ofSeconds(2))
                .startReplicated(2);
        router.fill(KEYS, "old");
        fleet.server("b").signal("STOP");
        try {
            router.awaitState("b", Member.State.OUT_OF_SYNC);
            router.fill(KEYS, "new");
            assertThat(fleet.callNode("a", "DEL clockwise:replication:hints")).isEqualTo(":1\r\n");
        } finally {
            fleet.server("b").signal("CONT");
        }
        router.awaitState("b", Member.State.IN_SYNC);
        router.assertPlaced(KEYS, "new");

        String incarnation = router.member("c").incarnation();
        fleet.callNode("c", "FLUSHALL");
        until(() -> router.member("c").isInSync()
                && !router.member("c").incarnation().equals(incarnation));
        router.assertPlaced(KEYS, "new");
    }

    @Test
    @Tag("long")
    void aNodeThatRestartsFromAnOldSnapshotLosesItsOldValues(@TempDir Path snapshotDirectory) throws Exception {
        ReplicatedRouter router = fleet.startReplicated(2, 2);
        TestClient client = router.openClient();
        router.fill(KEYS, "old");
        String deletedKey = router.keyStoredOn("d", "b");
        client.call("SET " + deletedKey + " v");
        fleet.snapshot("b", snapshotDirectory);
        client.call("DEL " + deletedKey);
        router.fill(KEYS, "new");
        String incarnation = router.member("b").incarnation();
        fleet.kill("b");
        fleet.restart("b", "--dir", snapshotDirectory.toString());
        assertThat(fleet.callNode("b", "GET " + deletedKey)).isEqualTo(bulk("v"));
        while (!router.member("b").isInSync()
                || router.member("b").incarnation().equals(incarnation)) {
            assertThat(client.call("GET " + deletedKey)).isEqualTo("$-1\r\n");
        }
        assertThat(fleet.callNode("b", "GET " + deletedKey)).isEqualTo("$-1\r\n");
        router.assertPlaced(KEYS, "new");
    }

    @Test
    @Tag("long")
    void writesAndQuorumReadsFailWithoutAQuorum() throws Exception {
        ReplicatedRouter router = fleet.newRouter(fleet.startNodes(3))
                .options(options -> options.withReplication(
                        new ReplicationOptions(Acknowledge.ALL, 2, Reads.QUORUM, 1 << 20, LostKeys.FAIL, null)))
                .startReplicated(2);
        TestClient client = router.openClient();
        String key = router.keyStoredOn("k", "a", "b");
        String keyWithQuorum = router.keyStoredOn("k", "a", "c");
        fleet.callNode("a", "SET " + key + " unconfirmed");
        assertThat(client.call("GET " + key)).isEqualTo(bulk("unconfirmed"));
        assertThat(fleet.callNode("b", "GET " + key))
                .as("a quorum read writes back")
                .isEqualTo(bulk("unconfirmed"));
        fleet.kill("b");
        router.awaitState("b", Member.State.OUT_OF_SYNC);
        assertThat(client.call("SET " + key + " v"))
                .startsWith("-NOREPLICAS 1 of this key's 2 copies are in sync, and a write needs 2");
        assertThat(client.call("GET " + key)).startsWith("-NOREPLICAS");
        assertThat(fleet.callNode("a", "GET " + key)).isEqualTo(bulk("unconfirmed"));
        assertThat(client.call("SET " + keyWithQuorum + " v")).isEqualTo("+OK\r\n");
    }

    @Test
    @Tag("long")
    void primaryAcknowledgmentSkipsReplicasButWaitCommandDoesNot() throws Exception {
        ReplicatedRouter router = fleet.newRouter(fleet.startNodes(2))
                .options(options -> options.withReplication(
                        new ReplicationOptions(Acknowledge.PRIMARY, 0, Reads.PRIMARY, 1 << 20, LostKeys.FAIL, null)))
                .startReplicated(2);
        TestClient client = router.openClient();
        String key = router.keyStoredOn("k", "a", "b");
        fleet.server("b").signal("STOP");
        try {
            assertThat(client.call("SET " + key + " v")).isEqualTo("+OK\r\n");
            assertThat(client.call("WAIT 1 20")).isEqualTo(":0\r\n");
            assertThat(router.member("b").isInSync()).isTrue();
        } finally {
            fleet.server("b").signal("CONT");
        }
        assertThat(client.call("WAIT 1 0")).isEqualTo(":1\r\n");
        assertThat(fleet.callNode("b", "GET " + key)).isEqualTo(bulk("v"));
    }

    @Test
    @Tag("long")
    void rejectedCopyIsRetriedWithoutFailingItsBatch() throws Exception {
        ReplicatedRouter router = fleet.newRouter(fleet.startNodes(2))
                .options(options -> options.withReplication(
                        new ReplicationOptions(Acknowledge.ALL, 0, Reads.PRIMARY, 1024, LostKeys.FAIL, null)))
                .startReplicated(2);
        TestClient client = router.openClient();
        String hashKey = router.keyStoredOn("h", "a");
        String stringKey = router.keyStoredOn("t", "a");
        // A hash is copied with RESTORE and a string is not, so the replica rejects only the hash.
        fleet.callNode("b", "ACL SETUSER default -restore");
        client.send(("HSET " + hashKey + " f v\r\nSET " + stringKey + " v\r\n").getBytes(StandardCharsets.UTF_8));
        assertThat(new String(client.read(), StandardCharsets.UTF_8)).startsWith("-OUTCOMEUNKNOWN");
        assertThat(new String(client.read(), StandardCharsets.UTF_8)).isEqualTo("+OK\r\n");
        fleet.callNode("b", "ACL SETUSER default +restore");
        until(() -> fleet.callNode("b", "HGET " + hashKey + " f").equals(bulk("v")));

        assertThat(client.call("SET " + stringKey + " " + "x".repeat(1025))).startsWith("-KEYTOOLARGE");
    }
}
