package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.topology.document.Member;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Performs a rolling upgrade of a replicated fleet from a past release to this build, while clients write and nodes
 * fail.
 */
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
    void rollingUpgradeFromRelease12LosesNoAcknowledgedWrite() throws Exception {
        upgradeFrom(BaselineRelease.commandOfRelease12(), true);
    }

    @Test
    @Tag("exhaustive")
    void rollingUpgradeFromRelease11LosesNoAcknowledgedWrite() throws Exception {
        upgradeFrom(BaselineRelease.commandOfRelease11(), true);
    }

    @Test
    @Tag("exhaustive")
    void rollingUpgradeFromTheFirstReleasePostponesFailoversThatItCannotFollow() throws Exception {
        upgradeFrom(BaselineRelease.commandOfFirstRelease(), false);
    }

    private void upgradeFrom(List<String> baseline, boolean readsOutageRecords) throws Exception {
        try (Deployment deployment = new Deployment()) {
            try {
                upgrade(deployment, baseline, readsOutageRecords);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(deployment.toString(), e);
            }
        }
    }

    private void upgrade(Deployment deployment, List<String> baseline, boolean readsOutageRecords) throws Exception {
        ReplicatedServers servers = new ReplicatedServers(deployment, RedisServer.version());
        DurabilityWorkload workload = new DurabilityWorkload(ports);
        try (workload) {
            List<ChildProcess> oldRouters = startRouters(deployment, servers, baseline, oldPorts);
            workload.start();
            workload.awaitWrites(oldPorts);
            List<String> move =
                    ChildProcess.withArguments(baseline, "move", "-t", servers.topologyUri, "--yes", "--no-save");
            deployment
                    .startProcess("old-move", ChildProcess.withArguments(move, "--replicas", "2", "--patience", "5"))
                    .awaitSuccess();
            workload.awaitWrites(oldPorts);

            // Both versions write the same keys, and take part in a failover and a resync.
            List<ChildProcess> newRouters = startRouters(deployment, servers, Deployment.clockwiseCommand(), newPorts);
            workload.awaitWrites(ports);
            crashAndAwaitFailover(servers, 0);
            workload.awaitWrites(ports);
            servers.restartEmpty(0);
            servers.awaitAllInSync();

            // The second failover leaves keys without an in-sync copy, which needs an outage record.
            deployment.servers.get(3).signal("STOP");
            servers.awaitState(3, Member.State.OUT_OF_SYNC);
            deployment.servers.get(4).signal("STOP");
            if (readsOutageRecords) {
                servers.awaitState(4, Member.State.OUT_OF_SYNC);
                workload.awaitWrites(ports);
            } else {
                ChildProcess.waitUntil(
                        "a log line about the old routers",
                        () -> newRouters.get(0).toString().contains("runs an older release: upgrade or stop it"));
                assertThat(servers.member(4).isInSync()).isTrue();
            }

            for (ChildProcess router : oldRouters) {
                router.signal("TERM");
                ChildProcess.waitUntil("the exit of " + router.name(), () -> !router.isAlive());
            }
            servers.awaitState(4, Member.State.OUT_OF_SYNC);
            deployment.servers.get(3).signal("CONT");
            deployment.servers.get(4).signal("CONT");
            servers.awaitAllInSync();
            workload.awaitWrites(newPorts);
            crashAndAwaitFailover(servers, 1);
            workload.awaitWrites(newPorts);
        }
        workload.verify(newPorts.get(0));

        servers.restartEmpty(1);
        servers.awaitAllInSync();
        assertThat(servers.inconsistentKeys()).isEmpty();
        workload.verify(newPorts.get(1));
    }

    private static List<ChildProcess> startRouters(
            Deployment deployment, ReplicatedServers servers, List<String> command, List<Integer> ports)
            throws Exception {
        List<ChildProcess> routers = new ArrayList<>();
        for (int port : ports) {
            routers.add(deployment
                    .startRouter(
                            command, "router-" + port, port, servers.topologyUri, ReplicatedServers.ROUTER_SETTINGS)
                    .process());
        }
        for (ChildProcess router : routers) {
            router.awaitLine("serving");
        }
        return routers;
    }

    private static void crashAndAwaitFailover(ReplicatedServers servers, int node) {
        servers.kill(node);
        servers.awaitState(node, Member.State.OUT_OF_SYNC);
    }
}
