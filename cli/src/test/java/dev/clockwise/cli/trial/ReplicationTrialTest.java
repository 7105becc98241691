package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.topology.document.Member;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Five servers and two routers on etcd, under one fault after another, while clients keep what was acknowledged. */
@Tag("long")
class ReplicationTrialTest {

    @Test
    void twoReplicasLoseNoAcknowledgedWrite() throws Exception {
        run(RedisServer.version(), 2);
    }

    @Tag("exhaustive")
    @ParameterizedTest
    @CsvSource({"usual,3", "bundled,2", "bundled,3", "redis8,2", "redis8,3", "valkey,2", "valkey,3"})
    void noAcknowledgedWriteIsLostOnAnyServerVersion(String server, int replicas) throws Exception {
        run(
                switch (server) {
                    case "bundled" -> RedisBinary.bundled();
                    case "redis8" -> OtherServers.redis8();
                    case "valkey" -> OtherServers.valkey();
                    default -> RedisServer.version();
                },
                replicas);
    }

    private static void run(RedisBinary binary, int replicas) throws Exception {
        try (Site site = new Site()) {
            try {
                new Trial(site, binary, replicas).run();
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(site.toString(), e);
            }
        }
    }

    private static final class Trial {

        private final Site site;
        private final ReplicatedServers servers;
        private final int replicas;
        private final List<Program> routers = new ArrayList<>();
        private final List<Integer> ports = FreePorts.take(2);

        Trial(Site site, RedisBinary binary, int replicas) throws Exception {
            this.site = site;
            this.servers = new ReplicatedServers(site, binary);
            this.replicas = replicas;
        }

        void run() throws Exception {
            for (int port : ports) {
                routers.add(site.startRouter(
                                "router-" + routers.size(), port, servers.store, ReplicatedServers.ROUTER_SETTINGS)
                        .program());
            }
            for (Program router : routers) {
                router.awaitLine("serving");
            }
            Ledger ledger = new Ledger(ports);
            try (ledger) {
                ledger.start();
                ledger.awaitWrites(ports);
                site.startMove(servers.store, "--replicas", "" + replicas, "--patience", "5", "--no-save")
                        .awaitSuccess();
                failNodes(ledger);
                loseStore(ledger);
            }
            ledger.verify(ports.get(0));
            Program.until("equal copies", () -> servers.differences().isEmpty());

            // A router that dies leaves its open writes at their primaries only. An audit copies them.
            try (ledger) {
                ledger.start();
                ledger.awaitWrites(ports);
                servers.kill(0);
                servers.awaitState(0, Member.State.OUT_OF_SYNC);
                servers.restartEmpty(0);
                routers.get(0).kill();
                servers.awaitAllInSync();
                ledger.awaitWrites(ports.subList(1, 2));
            }
            site.startClockwise("audit", "-t", servers.store, "--repair", "--yes")
                    .awaitSuccess();
            assertThat(servers.differences()).isEmpty();
            ledger.verify(ports.get(1));
        }

        private void failNodes(Ledger ledger) throws Exception {
            ledger.awaitWrites(ports);
            List<Integer> dead = IntStream.range(1, replicas).boxed().toList();
            dead.forEach(servers::kill);
            dead.forEach(node -> servers.awaitState(node, Member.State.OUT_OF_SYNC));
            ledger.awaitWrites(ports);
            for (int node : dead) {
                servers.restartEmpty(node);
            }
            servers.awaitAllInSync();

            site.servers.get(3).signal("STOP");
            servers.awaitState(3, Member.State.OUT_OF_SYNC);
            ledger.awaitWrites(ports);
            site.servers.get(3).signal("CONT");
            servers.awaitAllInSync();

            servers.proxies.get(4).isolateClient("router-1");
            servers.awaitState(4, Member.State.OUT_OF_SYNC);
            ledger.awaitWrites(ports);
            assertThat(servers.member(4).state()).isEqualTo(Member.State.OUT_OF_SYNC);
            servers.proxies.get(4).setFault(NetworkFault.NONE);
            servers.awaitAllInSync();
        }

        /** Writes go on without the store. A node that dies meanwhile is failed over when the store is back. */
        private void loseStore(Ledger ledger) throws Exception {
            ledger.awaitWrites(ports);
            servers.etcd.kill(0);
            ledger.awaitWrites(ports);
            servers.kill(2);
            servers.restartEmpty(2);
            String lost = servers.member(2).incarnation();
            servers.etcd.restart(0);
            Program.until(
                    "a new incarnation", () -> !servers.member(2).incarnation().equals(lost));
            servers.awaitAllInSync();
            ledger.awaitWrites(ports);
        }
    }
}
