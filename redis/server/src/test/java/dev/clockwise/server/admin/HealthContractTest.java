package dev.clockwise.server.admin;

import static dev.clockwise.server.admin.HealthAssertions.Failing.NOTHING;
import static dev.clockwise.server.admin.HealthAssertions.Failing.READS_AND_WRITES;
import static dev.clockwise.server.admin.HealthAssertions.Failing.WRITES;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.placement.RingRule;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ReplicationBootstrap;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.SentinelServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

/** On every backend and after every fault, the reported shares match the probe keys that fail, and an alert fires. */
@Tag("long")
class HealthContractTest {

    private static final String FAST_CHECKS = ", checks: { period: 200ms }";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    enum Backend {
        STANDALONE,
        REPLICATED,
        SENTINEL,
        CLUSTER
    }

    private final List<Integer> ports = new ArrayList<>();
    private final List<AutoCloseable> servers = new ArrayList<>();
    private final List<SentinelServer> sentinels = new ArrayList<>();

    /** Starts three nodes and a router. With Sentinel, the first node is the monitored one. */
    private HealthAssertions start(Backend backend, String fields) throws Exception {
        String topology = backend == Backend.CLUSTER ? startCluster() : startServers(backend);
        HealthAssertions health =
                new HealthAssertions(ServedRouter.start(fleet, topology, FAST_CHECKS + fields), fleet.folder());
        health.awaitHealthy();
        return health;
    }

    private String startCluster() throws Exception {
        LocalCluster cluster =
                fleet.startCluster(3, 0, "--cluster-require-full-coverage", "no", "--cluster-node-timeout", "2000");
        servers.addAll(cluster.primaries());
        cluster.primaries().forEach(server -> ports.add(server.port()));
        return cluster.name();
    }

    private String startServers(Backend backend) throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (String id : List.of("a", "b", "c")) {
            RedisServer server = fleet.startServer();
            servers.add(server);
            ports.add(server.port());
            String address = backend == Backend.SENTINEL && nodes.isEmpty()
                    ? startSentinels(server)
                    : "127.0.0.1:" + server.port();
            nodes.add(Node.of(id).withAddress(address).withZone("zone-" + id).withWeight(1 + nodes.size()));
        }
        Topology topology = Topology.of(RingRule.NATIVE, nodes);
        Revision revision = backend == Backend.REPLICATED
                ? ReplicationBootstrap.initialize(Revision.of(topology.withReplicas(2)))
                : Revision.of(topology);
        return Files.writeString(
                        fleet.folder().resolve("topology.yaml"), TopologyDocument.write(revision, DocumentFormat.YAML))
                .toString();
    }

    private String startSentinels(RedisServer primary) throws Exception {
        List<Integer> sentinelPorts = FreePorts.take(3);
        for (int port : sentinelPorts) {
            sentinels.add(fleet.startSentinel(port, primary));
        }
        return SentinelServer.address(sentinelPorts);
    }

    private String send(int node, String command) throws IOException {
        try (TestClient client = new TestClient(ports.get(node))) {
            String reply = client.call(command);
            assertThat(reply).doesNotStartWith("-");
            return reply;
        }
    }

    @Test
    void fullAndCrashedStandaloneNodesAreReported() throws Exception {
        fullAndCrashedNodesAreReported(Backend.STANDALONE);
    }

    @ParameterizedTest
    @EnumSource(names = "STANDALONE", mode = EnumSource.Mode.EXCLUDE)
    @Tag("exhaustive")
    void fullAndCrashedNodesAreReported(Backend backend) throws Exception {
        HealthAssertions health = start(backend, "");
        send(0, "CONFIG SET maxmemory 1");
        health.awaitFault("node-refuses", WRITES, "KeysUnwritable");
        send(0, "CONFIG SET maxmemory 0");
        health.awaitHealthy();

        servers.get(0).close();
        health.awaitFault("node-down", backend == Backend.REPLICATED ? NOTHING : READS_AND_WRITES, "NodeDown");
        servers.get(1).close();
        health.awaitFault(
                backend == Backend.CLUSTER ? "cluster-down" : "node-down", READS_AND_WRITES, "KeysUnreadable");
    }

    @Test
    void directFlushOfAStandaloneNodeIsReportedWhileAllKeysAreServed() throws Exception {
        HealthAssertions health = start(Backend.STANDALONE, "");
        await().until(() -> send(0, "HVALS clockwise:replication").contains("confirmed"));

        send(0, "FLUSHALL");

        health.awaitFault("data-lost", NOTHING, "DataLost");
        assertThat(health.router().get("/readyz").statusCode()).isEqualTo(200);
        assertThat(health.router().get("/metrics").body())
                .containsPattern("clockwise_node_data_losses_total\\{.*node=\"a\"} 1")
                .containsPattern("clockwise_node_data_losses_total\\{.*node=\"b\"} 0");
    }

    @Test
    void flushedReplicatedNodesAreNotUp() throws Exception {
        HealthAssertions health = start(Backend.REPLICATED, "");
        // Without its file, the router cannot fail the nodes over.
        Files.delete(fleet.folder().resolve("topology.yaml"));
        health.awaitFault("stale-topology", NOTHING, "Degraded");
        send(0, "FLUSHALL");
        health.awaitFault("node-flushed", WRITES, "KeysUnwritable");
        send(1, "FLUSHALL");
        health.awaitFault("no-in-sync-copy", READS_AND_WRITES, "KeysWithoutCopy");
        assertThat(health.router().json("/ready").get("up").asInt()).isEqualTo(1);
    }

    @Test
    void busyAndPausedNodesAreReported() throws Exception {
        HealthAssertions health = start(Backend.STANDALONE, ", timeouts: { reply: 1s }");
        send(0, "CONFIG SET lua-time-limit 1500");
        fleet.add(new TestClient(ports.get(0))).send("EVAL", "while true do end", "0");
        health.awaitFault("node-refuses", READS_AND_WRITES, "KeysUnreadable");
        send(0, "SCRIPT KILL");
        health.awaitHealthy();

        send(0, "CLIENT PAUSE 600000 WRITE");
        await().untilAsserted(() -> assertThat(health.router()
                        .json("/ready")
                        .at("/health/0/problems/0")
                        .toString())
                .contains("node-refuses", "writes are timing out"));
        send(0, "CLIENT UNPAUSE");
        health.awaitHealthy();
    }

    @Test
    void nodeAtMaxclientsStillServesOverOpenConnections() throws Exception {
        HealthAssertions health = start(Backend.STANDALONE, "");
        send(0, "CONFIG SET maxclients 1");
        // The first RESP3 client needs a new connection to the node, which the node refuses.
        try (TestClient resp3Client = health.router().openClient()) {
            resp3Client.call("HELLO 3");
            assertThat(resp3Client.call("DBSIZE")).startsWith("-NODEDOWN");
        }
        health.awaitFault("node-refuses", NOTHING, "Degraded");
    }

    @Test
    void demotedNodeIsRefusingAndNotDown() throws Exception {
        HealthAssertions health = start(Backend.STANDALONE, "");
        send(0, "REPLICAOF 127.0.0.1 " + ports.get(1));
        health.awaitFault("node-refuses", READS_AND_WRITES, "KeysUnreadable");
    }

    @Test
    void missingWriteQuorumFailsOnlyWrites() throws Exception {
        HealthAssertions health = start(Backend.REPLICATED, ", replication: { minInSync: 2 }");
        servers.get(0).close();
        health.awaitFault("write-quorum", WRITES, "KeysUnwritable");
    }

    @Test
    void reroutedKeysAreAvailableUnlessTheFallbackNodeRefusesWrites() throws Exception {
        HealthAssertions health = start(Backend.STANDALONE, ", policy: reroute");
        servers.get(2).close();
        health.awaitFault("node-down", NOTHING, "NodeDown");
        send(0, "CONFIG SET min-replicas-to-write 1");
        health.awaitFault("node-refuses", WRITES, "KeysUnwritable");
    }

    @Test
    void unreachableAndDisagreeingSentinelsAreReported() throws Exception {
        HealthAssertions health = start(Backend.SENTINEL, "");
        sentinels.get(0).close();
        health.awaitFault("sentinel-unreachable", NOTHING, "Degraded");
        fleet.startSentinel(sentinels.get(0).port(), fleet.startServer());
        health.awaitFault("sentinel-disagreement", NOTHING, "Degraded");
    }

    @Test
    void slotsWithoutAnAddressableOwnerAreReported() throws Exception {
        HealthAssertions health = start(Backend.CLUSTER, "");
        String id = send(0, "CLUSTER MYID").lines().toList().get(1);
        servers.get(0).close();
        fleet.add(RedisServer.start(ports.get(0), "--cluster-enabled", "yes"));
        health.awaitFault("uncovered-slots", READS_AND_WRITES, "NodeDown");

        send(1, "CLUSTER FORGET " + id);
        send(2, "CLUSTER FORGET " + id);
        await().until(() -> health.router().json("/ready").get("nodes").asInt() == 2);
        health.awaitFault("uncovered-slots", READS_AND_WRITES, "KeysUnreadable");
    }

    @Test
    void clusterThatAllowsReadsWhenDownIsPartlyReadable() throws Exception {
        HealthAssertions health = start(Backend.CLUSTER, "");
        send(2, "CONFIG SET cluster-allow-reads-when-down yes");
        servers.get(0).close();
        servers.get(1).close();
        health.awaitFault("cluster-down", READS_AND_WRITES, "KeysUnwritable");
        assertThat(health.router().get("/readyz").statusCode()).isEqualTo(200);
    }
}
