package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.topology.document.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A rolling upgrade of a replicated fleet from a past release to this code, under checked traffic. */
@Tag("long")
class UpgradeTrialTest {

    private final List<Integer> ports = FreePorts.take(4);
    private final List<Integer> oldPorts = ports.subList(0, 2);
    private final List<Integer> newPorts = ports.subList(2, 4);

    @Test
    void rollingUpgradeWithNodeCrashesLosesNoAcknowledgedWrite() throws Exception {
        upgradeFrom(BaselineRelease.command(), true);
    }

    @Test
    @Tag("exhaustive")
    void rollingUpgradeFromTheFirstReleasePostponesFailoversThatItCannotFollow() throws Exception {
        upgradeFrom(BaselineRelease.commandOfFirstRelease(), false);
    }

    private void upgradeFrom(List<String> baseline, boolean readsOutageRecords) throws Exception {
        try (Site site = new Site()) {
            try {
                upgrade(site, baseline, readsOutageRecords);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(site.toString(), e);
            }
        }
    }

    private void upgrade(Site site, List<String> baseline, boolean readsOutageRecords) throws Exception {
        ReplicatedServers servers = new ReplicatedServers(site, RedisServer.version());
        Ledger ledger = new Ledger(ports);
        try (ledger) {
            List<Program> oldRouters = startRouters(site, servers, baseline, oldPorts);
            ledger.start();
            ledger.awaitWrites(oldPorts);
            List<String> move = Program.with(baseline, "move", "-t", servers.store, "--yes", "--no-save");
            site.start("old-move", Program.with(move, "--replicas", "2", "--patience", "5"))
                    .awaitSuccess();
            ledger.awaitWrites(oldPorts);

            // Both versions write the same keys, and take part in a failover and a refill.
            List<Program> newRouters = startRouters(site, servers, Site.clockwise(), newPorts);
            ledger.awaitWrites(ports);
            crash(servers, 0);
            ledger.awaitWrites(ports);
            servers.restartEmpty(0);
            servers.awaitAllInSync();

            // The second failover leaves keys without an in-sync copy, which needs an outage record.
            site.servers.get(3).signal("STOP");
            servers.awaitState(3, Member.State.OUT_OF_SYNC);
            site.servers.get(4).signal("STOP");
            if (readsOutageRecords) {
                servers.awaitState(4, Member.State.OUT_OF_SYNC);
                ledger.awaitWrites(ports);
            } else {
                Program.until(
                        "a log line about the old routers",
                        () -> newRouters.get(0).toString().contains("runs an older release: upgrade or stop it"));
                assertThat(servers.member(4).isInSync()).isTrue();
            }

            for (Program router : oldRouters) {
                router.signal("TERM");
                Program.until("the exit of " + router.name(), () -> !router.isAlive());
            }
            servers.awaitState(4, Member.State.OUT_OF_SYNC);
            site.servers.get(3).signal("CONT");
            site.servers.get(4).signal("CONT");
            servers.awaitAllInSync();
            ledger.awaitWrites(newPorts);
            crash(servers, 1);
            ledger.awaitWrites(newPorts);
        }
        ledger.verify(newPorts.get(0));

        servers.restartEmpty(1);
        servers.awaitAllInSync();
        assertThat(servers.differences()).isEmpty();
        ledger.verify(newPorts.get(1));
    }

    private static List<Program> startRouters(
            Site site, ReplicatedServers servers, List<String> command, List<Integer> ports) throws Exception {
        List<Program> routers = new ArrayList<>();
        for (int port : ports) {
            routers.add(
                    site.startRouter(command, "router-" + port, port, servers.store, ReplicatedServers.ROUTER_SETTINGS)
                            .program());
        }
        for (Program router : routers) {
            router.awaitLine("serving");
        }
        return routers;
    }

    private static void crash(ReplicatedServers servers, int node) {
        servers.kill(node);
        servers.awaitState(node, Member.State.OUT_OF_SYNC);
    }
}
