package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Member;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Two routers read from replicas through a crash, a resync and a move, while clients check every read. */
@Tag("long")
class ReplicaReadTrialTest {
    private static final String SETTINGS = ", readPolicy: { from: replica }";
    private static final Duration MAX_LAG = Duration.ofSeconds(2);

    private final List<Integer> ports = FreePorts.take(2);

    private void startRouters(Site site, String topology) throws Exception {
        for (int port : ports) {
            site.startRouter("router-" + port, port, topology, SETTINGS)
                    .program()
                    .awaitLine("serving");
        }
    }

    private static String call(int port, String command) throws IOException {
        try (TestClient client = new TestClient(port)) {
            return client.call(command);
        }
    }

    private void awaitReadsAt(int port, Ledger ledger) throws IOException {
        call(port, "CONFIG RESETSTAT");
        Program.until(
                "reads at port " + port, () -> call(port, "INFO commandstats").contains("cmdstat_get:"));
        ledger.awaitWrites(ports);
    }

    @Test
    void ringReplicasReturnEveryAcknowledgedWrite() throws Exception {
        try (Site site = new Site()) {
            ReplicatedServers servers = new ReplicatedServers(site, RedisServer.version(), 4, 2);
            startRouters(site, servers.store);
            Ledger ledger = new Ledger(ports).withCheckedReads(Duration.ZERO);
            try (ledger) {
                ledger.start();
                site.startMove(servers.store, "--replicas", "2", "--no-save").awaitSuccess();
                ledger.awaitWrites(ports);
                servers.kill(1);
                servers.awaitState(1, Member.State.OUT_OF_SYNC);
                ledger.awaitWrites(ports);
                servers.restartEmpty(1);
                servers.awaitAllInSync();
                awaitReadsAt(site.servers.get(1).port(), ledger);
                site.startMove(servers.store, "--remove", "n3", "--no-save").awaitSuccess();
                ledger.awaitWrites(ports);
            }
            ledger.verify(ports.get(0));
        }
    }

    @Test
    void redisReplicasStayWithinTheLagLimit() throws Exception {
        try (Site site = new Site()) {
            List<Integer> primaries = site.startServers(RedisServer.version(), "--repl-diskless-sync-delay", "0");
            RedisServer replica = startReplica(site, 0, primaries.get(0));
            RedisServer targetReplica = startReplica(site, 0, primaries.get(4));
            String topology = site.file("topology.yaml").toString();
            site.publish(topology, primaries);
            startRouters(site, topology);
            Ledger ledger = new Ledger(ports).withCheckedReads(MAX_LAG).withoutTransactions();
            try (ledger) {
                ledger.start();
                awaitReadsAt(replica.port(), ledger);
                replica.close();
                ledger.awaitWrites(ports);
                awaitReadsAt(
                        startReplica(site, replica.port(), primaries.get(0)).port(), ledger);
                site.startMove(topology, 5, "--no-save").awaitSuccess();
                awaitReadsAt(targetReplica.port(), ledger);
            }
            assertThat(ledger.errors()).isZero();
            Thread.sleep(MAX_LAG.toMillis());
            ledger.verify(ports.get(0));
        }
    }

    private static RedisServer startReplica(Site site, int port, int primaryPort) throws Exception {
        return site.own(RedisServer.start(port, "--replicaof", "127.0.0.1", "" + primaryPort));
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @ValueSource(strings = {"default", "redis8", "valkey"})
    void clusterReplicasStayWithinTheLagLimit(String server) throws Exception {
        RedisBinary binary = switch (server) {
            case "redis8" -> OtherServers.redis8();
            case "valkey" -> OtherServers.valkey();
            default -> RedisServer.version();
        };
        try (Site site = new Site()) {
            LocalCluster cluster = site.own(LocalCluster.start(binary, 3, 1, "--cluster-node-timeout", "15000"));
            LocalRedis replica = cluster.replicas().get(0);
            startRouters(site, cluster.name());
            Ledger ledger = new Ledger(ports).withCheckedReads(MAX_LAG).withoutTransactions();
            try (ledger) {
                ledger.start();
                awaitReadsAt(replica.port(), ledger);
                site.startMove(
                                cluster.name(),
                                "--add",
                                "127.0.0.1:" + cluster.startSpare().port())
                        .awaitSuccess();
                awaitReadsAt(replica.port(), ledger);
                replica.close();
                ledger.awaitWrites(ports);
            }
            assertThat(ledger.errors()).isZero();
            Thread.sleep(MAX_LAG.toMillis());
            ledger.verify(ports.get(0));
        }
    }
}
