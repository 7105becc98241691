package dev.clockwise.router.identity;

import static dev.clockwise.router.testing.ReplicatedFleet.await;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.fleet.ReplicationOptions;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.router.testing.ReplicatedFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.Member;
import dev.clockwise.topology.document.Revision;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests which servers are resynced and which are rejected as foreign, with three nodes and two copies per key. */
@Tag("long")
class ReplicatedIdentityTest {

    private static final int KEYS = 100;

    @TempDir
    Path folder;

    private ReplicatedFleet fleet;
    private Path snapshotDirectory;

    @BeforeEach
    void startFleet() throws Exception {
        snapshotDirectory = Files.createDirectory(folder.resolve("snapshot"));
        fleet = ReplicatedFleet.of(folder, 3, 2);
        fleet.fill(KEYS, "v");
    }

    @AfterEach
    void stopFleet() {
        fleet.close();
    }

    @Test
    void unrelatedServerIsLeftUntouchedUntilItIsEmpty() throws Exception {
        try (RedisServer foreignServer = RedisServer.start("--dir", snapshotDirectory.toString());
                TestClient client = foreignServer.connect()) {
            for (int i = 0; i < 500; i++) {
                client.call("SET foreign" + i + " x");
            }
            client.call("SAVE");
        }
        restartFromSnapshot("a");

        assertRejected("a", "not known to belong to this fleet");
        assertThat(fleet.callNode("a", "DBSIZE")).isEqualTo(":500\r\n");

        fleet.callNode("a", "FLUSHALL");
        fleet.awaitAllInSync();
        fleet.assertPlaced(KEYS, "v");
    }

    @Test
    void serverOfAnotherFleetWithTheSameNodeIdsIsLeftUntouched() throws Exception {
        try (ReplicatedFleet otherFleet = ReplicatedFleet.of(Files.createDirectory(folder.resolve("other")), 3, 2)) {
            otherFleet.fill(KEYS, "other");
            otherFleet.snapshot("a", snapshotDirectory);
        }
        restartFromSnapshot("a");

        assertRejected("a", "not known to belong to this fleet");
    }

    @Test
    void backupOfAnotherNodeIsRejectedAndNamed() throws Exception {
        fleet.snapshot("b", snapshotDirectory);
        restartFromSnapshot("a");

        assertRejected("a", "has the data of node \"b\"");
    }

    @Test
    void ownBackupFromBeforeAnEarlierRestartRejoins() throws Exception {
        fleet.snapshot("a", snapshotDirectory);
        stop("a");
        fleet.start("a");
        fleet.awaitAllInSync();
        fleet.fill(KEYS, "new");

        restartFromSnapshot("a");

        fleet.awaitAllInSync();
        fleet.assertPlaced(KEYS, "new");
    }

    @Test
    void markedSnapshotFromBeforeReplicationRejoins() throws Exception {
        fleet.close();
        fleet = new ReplicatedFleet(Files.createDirectory(folder.resolve("other")), 3, ReplicationOptions.DEFAULT);
        fleet.fill(KEYS, "old");
        fleet.snapshot("a", snapshotDirectory);
        fleet.startReplication(topology -> topology.withReplicas(2));
        fleet.fill(KEYS, "new");

        restartFromSnapshot("a");

        fleet.awaitAllInSync();
        fleet.assertPlaced(KEYS, "new");
    }

    /** This is the state after lagging DNS has led one node to the new, empty server of another. */
    @Test
    void runningServerWhoseNodeIsInSyncElsewhereIsReused() throws Exception {
        try (RedisServer formerServerOfA = fleet.server("a")) {
            String incarnation = fleet.member("a").incarnation();
            changeAddress(fleet.startElsewhere("a"));
            await(() -> !fleet.member("a").incarnation().equals(incarnation));
            fleet.awaitAllInSync();
            stop("b");
            fleet.fill(KEYS, "new");

            changeAddress(Node.of("b").withAddress("redis://127.0.0.1:" + formerServerOfA.port()));

            fleet.awaitAllInSync();
            try (TestClient client = formerServerOfA.connect()) {
                assertThat(client.call("GET " + fleet.keyStoredOn("k", "b", "a")))
                        .contains("new");
            }
        }
    }

    private void changeAddress(Node node) throws Exception {
        Revision currentRevision = fleet.router.revision();
        Topology changedTopology = currentRevision.topology().with(node);
        fleet.router.serve(currentRevision.then(changedTopology));
    }

    private void stop(String id) {
        fleet.kill(id);
        fleet.awaitState(id, Member.State.OUT_OF_SYNC);
    }

    private void restartFromSnapshot(String id) throws Exception {
        stop(id);
        fleet.start(id, "--dir", snapshotDirectory.toString());
    }

    /** Checks that a new router reports the server, and that repeated connections have written nothing to it. */
    private void assertRejected(String id, String reason) throws IOException {
        try (TopologySource source = TopologySource.open(fleet.router.file());
                Router router = Router.connect(source);
                TestClient direct = fleet.server(id).connect()) {
            await(() -> fleet.member(id).isInSync()
                    || !router.health().problems(HealthCause.WRONG_SERVER).isEmpty());
            assertThat(router.health().problems(HealthCause.WRONG_SERVER))
                    .singleElement()
                    .satisfies(problem -> assertThat(problem.detail()).contains(reason));
            // Wait until the server has accepted at least ten connections.
            await(() -> direct.call("INFO stats").matches("(?s).*total_connections_received:\\d\\d.*"));
            assertThat(direct.call("INFO persistence")).contains("rdb_changes_since_last_save:0");
            assertThat(fleet.member(id).state()).isEqualTo(Member.State.OUT_OF_SYNC);
        }
    }
}
