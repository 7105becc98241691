package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.internal.document.Member;
import dev.clockwise.wire.internal.reply.ClientEntry;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/**
 * Performs a rolling upgrade of a replicated fleet from the last release to this build, while clients write and nodes
 * fail.
 */
@Tag("long")
class UpgradeTrialTest {

    private final List<Integer> ports = FreePorts.take(4);
    private final List<Integer> oldPorts = ports.subList(0, 2);
    private final List<Integer> newPorts = ports.subList(2, 4);
    private final List<Integer> adminPorts = FreePorts.take(4);

    @Test
    void rollingUpgradeWithNodeCrashesLosesNoAcknowledgedWrite() throws Exception {
        List<String> baseline = BaselineRelease.command();
        try (Deployment deployment = new Deployment()) {
            try {
                upgrade(deployment, baseline);
            } catch (AssertionError | RuntimeException e) {
                throw new AssertionError(deployment.toString(), e);
            }
        }
    }

    private void upgrade(Deployment deployment, List<String> baseline) throws Exception {
        ReplicatedServers servers = new ReplicatedServers(deployment, RedisServer.version());
        DurabilityWorkload workload = new DurabilityWorkload(ports).withScripts();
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
            ChildProcess.waitUntil("an old router to compare its topology", () -> hasOldRouterCompared(deployment));
            assertStatusReadsEveryRouter(deployment);
            assertScriptsAreShared(deployment, oldPorts.get(0), newPorts.get(0));
            assertScriptsAreShared(deployment, newPorts.get(0), oldPorts.get(0));
            crashAndAwaitFailover(servers, 0);
            workload.awaitWrites(ports);
            servers.restartEmpty(0);
            servers.awaitAllInSync();

            // The second failover leaves keys without an in-sync copy, which needs an outage record.
            deployment.servers.get(3).signal("STOP");
            servers.awaitState(3, Member.State.OUT_OF_SYNC);
            deployment.servers.get(4).signal("STOP");
            servers.awaitState(4, Member.State.OUT_OF_SYNC);
            workload.awaitWrites(ports);

            for (ChildProcess router : oldRouters) {
                router.signal("TERM");
                ChildProcess.waitUntil("the exit of " + router.name(), () -> !router.isAlive());
            }
            assertThat(Stream.concat(oldRouters.stream(), newRouters.stream())
                            .flatMap(router -> router.output().stream()))
                    .as("warnings about a topology mismatch")
                    .noneMatch(line -> line.contains("clients may miss each other's writes"));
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

    private List<ChildProcess> startRouters(
            Deployment deployment, ReplicatedServers servers, List<String> command, List<Integer> listeners)
            throws Exception {
        List<ChildProcess> routers = new ArrayList<>();
        for (int port : listeners) {
            routers.add(deployment
                    .startRouter(
                            command,
                            "router-" + port,
                            port,
                            servers.topologyUri,
                            ReplicatedServers.ROUTER_SETTINGS,
                            "{ address: \"127.0.0.1:" + adminPorts.get(ports.indexOf(port)) + "\" }")
                    .process());
        }
        for (ChildProcess router : routers) {
            router.awaitLine("serving");
        }
        return routers;
    }

    /** Returns whether an old router has listed the clients of a server since a new router connected to it. */
    private boolean hasOldRouterCompared(Deployment deployment) throws IOException {
        for (RedisServer server : deployment.servers) {
            try (TestClient direct = server.connect()) {
                List<ClientEntry> clients = ClientEntry.parseList(direct.call("CLIENT LIST"));
                long newRouterAge = presenceConnections(clients, newPorts)
                        .mapToLong(client -> client.number("age"))
                        .max()
                        .orElse(0);
                if (presenceConnections(clients, oldPorts)
                        .anyMatch(client -> client.line().matches(".* cmd=client(\\|list)? .*")
                                && client.number("idle") < newRouterAge)) {
                    return true;
                }
            }
        }
        return false;
    }

    private static Stream<ClientEntry> presenceConnections(List<ClientEntry> clients, List<Integer> listeners) {
        return clients.stream()
                .filter(client -> listeners.stream()
                        .anyMatch(port -> client.name().owner().matches(".*router-" + port + "\\b.*,serves:.*")));
    }

    /** A script that is loaded through one router runs through the other, which replicates its undeclared key. */
    private static void assertScriptsAreShared(Deployment deployment, int loaderPort, int callerPort)
            throws IOException {
        String key = "{shared}" + loaderPort;
        try (TestClient loader = RespCalls.connect(loaderPort);
                TestClient caller = RespCalls.connect(callerPort)) {
            String sha = RespCalls.flatten(loader.call("SCRIPT LOAD return(redis.call('INCR','" + key + "'))"))
                    .get(0);
            for (int call = 1; call <= 5; call++) {
                assertThat(caller.call("EVALSHA " + sha + " 1 {shared}")).isEqualTo(":" + call + "\r\n");
            }
        }
        assertThat(deployment.servers)
                .filteredOn(server -> server.call("GET " + key).equals(TestClient.bulk("5")))
                .hasSize(2);
    }

    private void assertStatusReadsEveryRouter(Deployment deployment) throws Exception {
        List<String> urls =
                adminPorts.stream().map(port -> "http://127.0.0.1:" + port).toList();
        ChildProcess status = deployment.startClockwise("status", "--admin", String.join(",", urls));
        status.awaitSuccess();
        assertThat(status.output())
                .filteredOn(line -> line.startsWith("HEALTHY"))
                .hasSameSizeAs(urls);
    }

    private static void crashAndAwaitFailover(ReplicatedServers servers, int node) {
        servers.kill(node);
        servers.awaitState(node, Member.State.OUT_OF_SYNC);
    }
}
