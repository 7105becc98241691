package dev.clockwise.router.replication;

import static dev.clockwise.router.testing.ReplicatedFleet.await;
import static dev.clockwise.router.testing.ReplicatedFleet.bulk;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.fleet.ReplicationOptions.Acknowledge;
import dev.clockwise.router.fleet.ReplicationOptions.Reads;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.HistoryEntry;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests failover and resync in a replicated fleet with one router. Fleets are created with a node count and the copies
 * per key. The numbers in {@link ReplicationOptions} are the write quorum (0 for the default) and the size limit of a
 * key in bytes.
 */
class FailoverTest {

    private static final int KEYS = 300;

    @TempDir
    Path folder;

    private static List<String> history(ReplicatedFleet fleet) {
        try (TopologySource source = TopologySource.open(fleet.router.file())) {
            return source.history().stream().map(HistoryEntry::command).toList();
        }
    }

    @Test
    void killedNodeIsFailedOverAndResyncedAfterAnEmptyRestart() throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(folder, 3, 2);
                TestClient client = fleet.router.openClient()) {
            fleet.fill(KEYS, "old");
            String key = fleet.keyStoredOn("w", "b");
            assertThat(client.call("WAIT 1 0")).isEqualTo(":1\r\n");
            fleet.kill("b");
            for (int i = 0; i < KEYS; i++) {
                assertThat(client.call("GET k" + i)).isEqualTo(bulk("old" + i));
            }
            assertThat(client.call("INCR " + key)).isEqualTo(":1\r\n");
            assertThat(client.call("WAIT 1 0")).isEqualTo(":0\r\n");
            assertThat(fleet.member("b").state()).isEqualTo(Member.State.OUT_OF_SYNC);
            assertThat(client.call("KEYS k*")).startsWith("*" + KEYS + "\r\n");
            fleet.fill(KEYS, "new");

            fleet.start("b");
            int writes = 1;
            while (!fleet.member("b").isInSync()) {
                assertThat(client.call("GET " + key)).isEqualTo(bulk("" + writes));
                assertThat(client.call("INCR " + key)).isEqualTo(":" + ++writes + "\r\n");
            }
            assertThat(fleet.callNode("b", "GET " + key)).isEqualTo(bulk("" + writes));
            assertThat(client.call("WAIT 1 0"))
                    .as("the node has the writes of its absence")
                    .isEqualTo(":1\r\n");
            fleet.assertPlaced(KEYS, "new");
            assertThat(history(fleet)).anyMatch(line -> line.contains("by a full resync"));
        }
    }

    @Test
    @Tag("long")
    void aPausedNodeGetsOnlyTheHintedKeysAndNoDeletedKeyReturns() throws Exception {
        // Fail over after two failed health checks. A third would use up most of the write's timeout.
        try (ReplicatedFleet fleet = new ReplicatedFleet(folder, 3, ReplicationOptions.DEFAULT, 2);
                TestClient client = fleet.router.openClient()) {
            fleet.startReplication(topology -> topology.withReplicas(2));
            fleet.fill(KEYS, "old");
            String deletedKey = fleet.keyStoredOn("d", "b");
            String counterKey = fleet.keyStoredOn("c", "a", "b");
            client.call("SET " + deletedKey + " v");
            fleet.server("b").signal("STOP");
            try {
                assertThat(client.call("INCR " + counterKey))
                        .as("a write waits for the failover of its replica")
                        .isEqualTo(":1\r\n");
                assertThat(client.call("DEL " + deletedKey)).isEqualTo(":1\r\n");
                await(() -> Stream.of("a", "c")
                                .mapToLong(fleet.router.router().replicationMeter()::hints)
                                .sum()
                        == 2);
            } finally {
                fleet.server("b").signal("CONT");
            }
            fleet.awaitState("b", Member.State.IN_SYNC);
            assertThat(client.call("GET " + deletedKey)).isEqualTo("$-1\r\n");
            assertThat(fleet.callNode("b", "GET " + counterKey)).isEqualTo(bulk("1"));
            assertThat(history(fleet)).anyMatch(line -> line.contains("got 2 keys by hinted handoff"));
        }
    }

    @Test
    void aStaleConnectionOfARouterDoesNotLetANodeJoin() throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(folder, 2, 2)) {
            String setNamePrefix = "CLIENT SETNAME other/0123abcd,version:";
            long version = fleet.router.router().fleet().table().version();
            try (TestClient liveConnection = fleet.server("a").connect();
                    TestClient staleConnection = fleet.server("b").connect()) {
                // Pose as another router, whose connection to b announces an older version than its connection to a.
                liveConnection.call(setNamePrefix + (version + 100));
                staleConnection.call(setNamePrefix + version);
                fleet.callNode("b", "FLUSHALL");

                await(() -> String.valueOf(
                                fleet.router.router().replicationMeter().problem())
                        .contains("router other/0123abcd has no connection to it"));
                assertThat(fleet.member("b").state()).isEqualTo(Member.State.OUT_OF_SYNC);

                staleConnection.call(setNamePrefix + (version + 100));
                fleet.awaitState("b", Member.State.IN_SYNC);
            }
        }
    }

    @Test
    @Tag("long")
    void lostHintsOrAFlushCauseAFullResync() throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(folder, 3, 2)) {
            fleet.fill(KEYS, "old");
            fleet.server("b").signal("STOP");
            try {
                fleet.awaitState("b", Member.State.OUT_OF_SYNC);
                fleet.fill(KEYS, "new");
                assertThat(fleet.callNode("a", "DEL clockwise:replication:hints"))
                        .isEqualTo(":1\r\n");
            } finally {
                fleet.server("b").signal("CONT");
            }
            fleet.awaitState("b", Member.State.IN_SYNC);
            fleet.assertPlaced(KEYS, "new");

            String incarnation = fleet.member("c").incarnation();
            fleet.callNode("c", "FLUSHALL");
            await(() -> fleet.member("c").isInSync()
                    && !fleet.member("c").incarnation().equals(incarnation));
            fleet.assertPlaced(KEYS, "new");
        }
    }

    @Test
    void aNodeThatRestartsFromAnOldSnapshotLosesItsOldValues(@TempDir Path snapshotDirectory) throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(folder, 2, 2);
                TestClient client = fleet.router.openClient()) {
            fleet.fill(KEYS, "old");
            String deletedKey = fleet.keyStoredOn("d", "b");
            client.call("SET " + deletedKey + " v");
            fleet.snapshot("b", snapshotDirectory);
            client.call("DEL " + deletedKey);
            fleet.fill(KEYS, "new");
            String incarnation = fleet.member("b").incarnation();
            fleet.kill("b");
            fleet.start("b", "--dir", snapshotDirectory.toString());
            assertThat(fleet.callNode("b", "GET " + deletedKey)).isEqualTo(bulk("v"));
            while (!fleet.member("b").isInSync()
                    || fleet.member("b").incarnation().equals(incarnation)) {
                assertThat(client.call("GET " + deletedKey)).isEqualTo("$-1\r\n");
            }
            assertThat(fleet.callNode("b", "GET " + deletedKey)).isEqualTo("$-1\r\n");
            fleet.assertPlaced(KEYS, "new");
        }
    }

    @Test
    void writesAndQuorumReadsFailWithoutAQuorum() throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(
                        folder, 3, 2, new ReplicationOptions(Acknowledge.ALL, 2, Reads.QUORUM, 1 << 20));
                TestClient client = fleet.router.openClient()) {
            String key = fleet.keyStoredOn("k", "a", "b");
            String keyWithQuorum = fleet.keyStoredOn("k", "a", "c");
            fleet.callNode("a", "SET " + key + " unconfirmed");
            assertThat(client.call("GET " + key)).isEqualTo(bulk("unconfirmed"));
            assertThat(fleet.callNode("b", "GET " + key))
                    .as("a quorum read writes back")
                    .isEqualTo(bulk("unconfirmed"));
            fleet.kill("b");
            fleet.awaitState("b", Member.State.OUT_OF_SYNC);
            assertThat(client.call("SET " + key + " v"))
                    .startsWith("-NOREPLICAS 1 of this key's 2 copies are in sync, and a write needs 2");
            assertThat(client.call("GET " + key)).startsWith("-NOREPLICAS");
            assertThat(fleet.callNode("a", "GET " + key)).isEqualTo(bulk("unconfirmed"));
            assertThat(client.call("SET " + keyWithQuorum + " v")).isEqualTo("+OK\r\n");
        }
    }

    @Test
    void primaryAcknowledgmentSkipsReplicasButWaitCommandDoesNot() throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(
                        folder, 2, 2, new ReplicationOptions(Acknowledge.PRIMARY, 0, Reads.PRIMARY, 1 << 20));
                TestClient client = fleet.router.openClient()) {
            String key = fleet.keyStoredOn("k", "a", "b");
            fleet.server("b").signal("STOP");
            try {
                assertThat(client.call("SET " + key + " v")).isEqualTo("+OK\r\n");
                assertThat(client.call("WAIT 1 20")).isEqualTo(":0\r\n");
                assertThat(fleet.member("b").isInSync()).isTrue();
            } finally {
                fleet.server("b").signal("CONT");
            }
            assertThat(client.call("WAIT 1 0")).isEqualTo(":1\r\n");
            assertThat(fleet.callNode("b", "GET " + key)).isEqualTo(bulk("v"));
        }
    }

    @Test
    void rejectedCopyIsRetriedWithoutFailingItsBatch() throws Exception {
        try (ReplicatedFleet fleet = ReplicatedFleet.of(
                        folder, 2, 2, new ReplicationOptions(Acknowledge.ALL, 0, Reads.PRIMARY, 1024));
                TestClient client = fleet.router.openClient()) {
            String hashKey = fleet.keyStoredOn("h", "a");
            String stringKey = fleet.keyStoredOn("t", "a");
            // A hash is copied with RESTORE and a string is not, so the replica rejects only the hash.
            fleet.callNode("b", "ACL SETUSER default -restore");
            client.send(("HSET " + hashKey + " f v\r\nSET " + stringKey + " v\r\n").getBytes(StandardCharsets.UTF_8));
            assertThat(new String(client.read(), StandardCharsets.UTF_8)).startsWith("-OUTCOMEUNKNOWN");
            assertThat(new String(client.read(), StandardCharsets.UTF_8)).isEqualTo("+OK\r\n");
            fleet.callNode("b", "ACL SETUSER default +restore");
            await(() -> fleet.callNode("b", "HGET " + hashKey + " f").equals(bulk("v")));

            assertThat(client.call("SET " + stringKey + " " + "x".repeat(1025))).startsWith("-KEYTOOLARGE");
        }
    }
}
