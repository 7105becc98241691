package dev.clockwise.router.internal.cluster;

import static dev.clockwise.router.internal.cluster.Slots.ask;
import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.router.testing.Warnings;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** The router keeps following its own cluster, and no other. The key {@code b} belongs to the first primary. */
@Tag("long")
class ClusterDiscoveryTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private LocalCluster startCluster(int primaries, int replicasEach) throws Exception {
        return fleet.startCluster(
                primaries, replicasEach, "--cluster-require-full-coverage", "no", "--cluster-node-timeout", "2000");
    }

    private TestRouter startRouter(String name) throws IOException {
        Warnings.take();
        return fleet.newClusterRouter(name).start();
    }

    /** Restarts a server without its data and its {@code nodes.conf}. */
    private LocalRedis restartEmpty(LocalRedis server) throws Exception {
        server.close();
        return fleet.add(LocalRedis.start(server.port(), "--cluster-enabled", "yes"));
    }

    private static void takeAllSlots(LocalRedis server) throws IOException {
        for (int firstSlot = 0; firstSlot < ClusterView.SLOTS; firstSlot += 4096) {
            String slots = IntStream.range(firstSlot, firstSlot + 4096)
                    .mapToObj(Integer::toString)
                    .collect(Collectors.joining(" "));
            assertThat(ask(server, "CLUSTER ADDSLOTS " + slots)).startsWith("+OK");
        }
        until(() -> ask(server, "CLUSTER INFO").contains("cluster_state:ok"));
    }

    private static void signal(String name, List<LocalRedis> servers) throws Exception {
        for (LocalRedis server : servers) {
            assertThat(new ProcessBuilder(
                                    "sh",
                                    "-c",
                                    "kill -" + name + " " + server.process().pid())
                            .start()
                            .waitFor())
                    .isZero();
        }
    }

    @Test
    void failoverIsFollowedWhileAReplicaHasNoAddress() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 1, "--cluster-node-timeout", "4000");
        restartEmpty(cluster.replicas().get(1));
        for (LocalRedis primary : cluster.primaries()) {
            until(() -> ask(primary, "CLUSTER NODES").contains("noaddr"));
        }
        TestRouter router = startRouter(cluster.name());
        cluster.primaries().get(0).close();
        until(() -> router.owner("b").endsWith(":" + cluster.replicas().get(0).port()));
        TestClient client = router.openClient();
        until(() -> client.call("SET b 1").startsWith("+OK"));
    }

    @Test
    void primaryWithoutAnAddressKeepsItsSlotsAndIsDown() throws Exception {
        LocalCluster cluster = startCluster(3, 0);
        restartEmpty(cluster.primaries().get(0));
        for (LocalRedis primary : cluster.primaries().subList(1, 3)) {
            until(() -> ask(primary, "CLUSTER NODES").contains("noaddr"));
        }
        TestRouter router = startRouter(cluster.name());
        TestClient client = router.openClient();
        assertThat(router.owner("b")).startsWith("noaddr-");
        assertThat(client.call("GET b")).startsWith("-NODEDOWN").contains("no address");
        assertThat(client.call("DBSIZE")).startsWith("-NODEDOWN");
        assertThat(client.call("SET a 1")).startsWith("+OK");
    }

    @Test
    void formerSeedDoesNotLeadToAnotherClusterDuringAnOutage() throws Exception {
        LocalCluster cluster = startCluster(1, 1);
        LocalRedis formerSeed = cluster.replicas().get(0);
        TestRouter router = startRouter(cluster.name() + ",127.0.0.1:" + formerSeed.port());
        TestClient client = router.openClient();
        client.call("SET b own");
        ask(
                cluster.primaries().get(0),
                "CLUSTER FORGET "
                        + ask(formerSeed, "CLUSTER MYID").lines().toList().get(1));
        ask(formerSeed, "CLUSTER RESET");
        takeAllSlots(formerSeed);

        signal("STOP", cluster.primaries());
        until(() -> String.valueOf(router.fleet().storeAway()).contains("another cluster")
                || router.owner("b").endsWith(":" + formerSeed.port()));
        assertThat(router.owner("b")).doesNotEndWith(":" + formerSeed.port());
        Warnings.await("another cluster", ":" + formerSeed.port());

        signal("CONT", cluster.primaries());
        router.awaitReply("GET b", TestClient.bulk("own"));
        until(() -> router.fleet().storeAway() == null);
    }

    @Test
    void nodeOfAnotherClusterAtAMembersAddressGetsNoWrites() throws Exception {
        LocalCluster cluster = startCluster(3, 0);
        TestClient client = startRouter(cluster.name()).openClient();
        signal("STOP", cluster.primaries().subList(1, 3));
        LocalRedis foreignServer = restartEmpty(cluster.primaries().get(0));
        takeAllSlots(foreignServer);
        // Retry until the router has reached the server. A wrongly accepted write then fails the assertion below.
        until(() -> {
            String reply = client.call("SET b 1");
            boolean serverRejected = reply.contains("not a member of this cluster");
            boolean writeAccepted = reply.startsWith("+OK");
            return serverRejected || writeAccepted;
        });
        assertThat(ask(foreignServer, "DBSIZE")).isEqualTo(":0\r\n");
    }

    @Test
    void survivorIsFollowedAfterHalfOfTheOwnersAreForgotten() throws Exception {
        LocalCluster cluster = startCluster(2, 0);
        TestRouter router = startRouter(cluster.name());
        LocalRedis survivor = cluster.primaries().get(1);
        String lostId =
                ask(cluster.primaries().get(0), "CLUSTER MYID").lines().toList().get(1);
        cluster.primaries().get(0).close();
        ask(survivor, "CLUSTER FORGET " + lostId);
        until(() ->
                router.fleet().table().active().size() == 1 || router.fleet().storeAway() != null);
        assertThat(router.fleet().storeAway()).isNull();
    }

    @Test
    void foreignNodeThatIsLoadingGetsNoConnection() throws Exception {
        LocalCluster cluster = startCluster(3, 0);
        TestClient client = startRouter(cluster.name()).openClient();
        // Loading 100 keys at 30 ms each keeps the server in the LOADING state for three seconds.
        String[] options = {
            "--cluster-enabled",
            "yes",
            "--dir",
            fleet.folder().toString(),
            "--rdbcompression",
            "no",
            "--key-load-delay",
            "30000",
            "--loading-process-events-interval-bytes",
            "1024"
        };
        try (LocalRedis snapshotWriter = LocalRedis.start(options)) {
            takeAllSlots(snapshotWriter);
            for (int i = 0; i < 100; i++) {
                ask(snapshotWriter, "SETRANGE k" + i + " 2000 x");
            }
            ask(snapshotWriter, "SAVE");
        }
        signal("STOP", cluster.primaries().subList(1, 3));
        cluster.primaries().get(0).close();
        LocalRedis foreignServer =
                fleet.add(LocalRedis.start(cluster.primaries().get(0).port(), options));
        until(() -> client.call("SET b 1").matches("(?s)\\+OK.*|.*not a member of this cluster.*"));
        assertThat(ask(foreignServer, "DBSIZE")).isEqualTo(":100\r\n");
    }

    @Test
    void clusterRebuiltInPlaceIsAdoptedWithAWarning() throws Exception {
        LocalCluster cluster = startCluster(1, 0);
        TestRouter router = startRouter(cluster.name());
        LocalRedis rebuiltServer = restartEmpty(cluster.primaries().get(0));
        takeAllSlots(rebuiltServer);
        router.awaitReply("SET b new", "+OK");
        assertThat(ask(rebuiltServer, "GET b")).contains("new");
        Warnings.await("was rebuilt");
    }

    @Test
    void newRouterChoosesTheClusterOfMostSeedsAndRefusesATie() throws Exception {
        LocalCluster foreignCluster = startCluster(1, 0);
        String foreignUri = foreignCluster.name();
        LocalCluster ownCluster = startCluster(2, 0);
        String firstPrimaryAddress =
                "127.0.0.1:" + ownCluster.primaries().get(0).port();
        assertThat(startRouter(ownCluster.name().replace("cluster://", foreignUri + ","))
                        .owner("b"))
                .isEqualTo(firstPrimaryAddress);
        Warnings.await("another cluster");
        assertThatThrownBy(() -> ClusterSource.open(foreignUri + "," + firstPrimaryAddress))
                .hasMessageContaining("different clusters");

        ClusterSource source = fleet.add(ClusterSource.open(ownCluster.name().replace("cluster://", foreignUri + ",")));
        assertThat(source.foreignSeeds()).hasSize(1);
        foreignCluster.close();
        until(() -> source.foreignSeeds().isEmpty());
    }

    @Test
    void nodesAreReachedAtThePreferredEndpoint() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        LocalCluster cluster = startCluster(1, 0);
        LocalRedis node = cluster.primaries().get(0);
        // Nothing listens at the announced address, as behind NAT.
        ask(
                node,
                "CONFIG SET cluster-announce-ip 127.0.0.2 cluster-announce-hostname localhost cluster-preferred-endpoint-type hostname");
        TestRouter router = startRouter(cluster.name());
        TestClient client = router.openClient();
        assertThat(router.owner("b")).isEqualTo("localhost:" + node.port());
        assertThat(client.call("SET b 1")).startsWith("+OK");

        ask(node, "CONFIG SET cluster-preferred-endpoint-type unknown-endpoint");
        assertThat(startRouter(cluster.name()).owner("b")).isEqualTo("127.0.0.1:" + node.port());

        ask(node, "CONFIG SET cluster-announce-ip 127.0.0.1 cluster-preferred-endpoint-type ip");
        until(() -> router.owner("b").equals("127.0.0.1:" + node.port()));
    }
}
