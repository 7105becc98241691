package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.topology.document.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Nine servers in three zones and two routers on etcd lose one zone after another, under checked traffic. */
@Tag("long")
class ZoneTrialTest {
    private static final int ZONES = 3;

    private final List<Integer> ports = FreePorts.take(2);

    /** Something that is done to one node. */
    private interface NodeAction {
        void apply(int node) throws Exception;
    }

    @Test
    void twoReplicasServeEveryKeyThroughTheLossOfAZone() throws Exception {
        run(2);
    }

    @Test
    @Tag("exhaustive")
    void threeReplicasServeEveryKeyThroughTheLossOfAZone() throws Exception {
        run(3);
    }

    private void run(int replicas) throws Exception {
        try (Site site = new Site()) {
            try {
                run(site, replicas);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(site.toString(), e);
            }
        }
    }

    private void run(Site site, int replicas) throws Exception {
        ReplicatedServers servers = new ReplicatedServers(site, RedisServer.version(), 3 * ZONES, ZONES);
        List<Program> routers = new ArrayList<>();
        for (int port : ports) {
            routers.add(
                    site.startRouter("router-" + routers.size(), port, servers.store, ReplicatedServers.ROUTER_SETTINGS)
                            .program());
        }
        for (Program router : routers) {
            router.awaitLine("serving");
        }
        Ledger ledger = new Ledger(ports);
        try (ledger) {
            ledger.start();
            site.startMove(servers.store, "--replicas", "" + replicas, "--patience", "5", "--no-save")
                    .awaitSuccess();
            ledger.awaitWrites(ports);
            loseZone(servers, ledger, 0, servers::kill, servers::restartEmpty);
            loseZone(
                    servers,
                    ledger,
                    1,
                    node -> site.servers.get(node).signal("STOP"),
                    node -> site.servers.get(node).signal("CONT"));
            loseZone(
                    servers,
                    ledger,
                    2,
                    node -> servers.proxies.get(node).setFault(NetworkFault.STALLED),
                    node -> servers.proxies.get(node).setFault(NetworkFault.NONE));
        }
        ledger.verify(ports.get(0));
        Program.until("equal copies", () -> servers.differences().isEmpty());
    }

    private void loseZone(ReplicatedServers servers, Ledger ledger, int zone, NodeAction fail, NodeAction bringBack)
            throws Exception {
        List<Integer> nodes = List.of(zone, zone + ZONES, zone + 2 * ZONES);
        for (int node : nodes) {
            fail.apply(node);
        }
        nodes.forEach(node -> servers.awaitState(node, Member.State.OUT_OF_SYNC));
        ledger.awaitWrites(ports);
        long errors = ledger.errors();
        ledger.awaitWrites(ports);
        assertThat(ledger.errors())
                .as("errors while zone %d is out of sync", zone)
                .isEqualTo(errors);
        for (int node : nodes) {
            bringBack.apply(node);
        }
        servers.awaitAllInSync();
        ledger.awaitWrites(ports);
    }
}
