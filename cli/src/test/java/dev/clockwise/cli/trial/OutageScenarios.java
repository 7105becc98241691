package dev.clockwise.cli.trial;

import static dev.clockwise.testkit.Waits.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.testing.MonitoredPrimary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * The events of {@link OutageTrialTest}. Each method starts its servers, routers and applications, and returns once the event
 * is over. Call only one of them on an instance.
 *
 * <p>Routers have their default settings. The applications' keys are unsharded, and a second node has only sharded keys.
 */
final class OutageScenarios {
    private static final String QUEUES = "queues";
    private static final String CACHE = "cache";

    final OutageWorkload workload;

    private final TestFleet fleet;
    private final Deployment deployment;
    private final List<OutageFramework> frameworks;
    private final Duration downtime;

    OutageScenarios(TestFleet fleet, List<OutageFramework> frameworks, Duration downtime) throws IOException {
        this.fleet = fleet;
        this.frameworks = frameworks;
        this.downtime = downtime;
        deployment = fleet.add(new Deployment());
        workload = fleet.add(new OutageWorkload());
    }

    void restartDirectRedis() throws Exception {
        startNode(QUEUES);
        workload.start(frameworks, deployment, fleet.server(QUEUES).port());
        crash(QUEUES);
        restart(QUEUES);
    }

    void restartServer() throws Exception {
        startRouterAndWorkload(writeTopology(startNode(QUEUES)));
        crash(QUEUES);
        restart(QUEUES);
    }

    /** The replicas have all writes when the primary crashes, because Sentinel may lose the others by design. */
    void failOverWithSentinel() throws Exception {
        MonitoredPrimary group = new MonitoredPrimary(fleet, (int) downtime.toMillis() * 3 / 4);
        startRouterAndWorkload(writeTopology(group.node(QUEUES)));
        RedisServer primary = group.servers.get(0);
        workload.runWhileIdle(primary, () -> {
            group.servers.subList(1, 3).forEach(replica -> MonitoredPrimary.awaitStream(primary, replica));
            primary.close();
        });
        group.awaitSuccessor(primary);
    }

    /** The applications must work on the other copy, and also after their node has rejoined. */
    void failOverWithReplication() throws Exception {
        Path topology = writeTopology(startNode(QUEUES));
        int port = startRouter(topology);
        deployment.startMove(topology.toString(), "--replicas=2").awaitSuccess();
        workload.start(frameworks, deployment, port);
        crash(QUEUES);
        until(() -> !isInSync(topology));
        workload.awaitOutcomes();
        restart(QUEUES);
        until(() -> isInSync(topology));
    }

    /** This is a planned change, so it does not wait for idle workers. A second round exposes more races with a job. */
    void restartRouters() throws Exception {
        BalancedRouters routers = new BalancedRouters(deployment, writeTopology(startNode(QUEUES)));
        workload.start(frameworks, deployment, routers.port);
        for (int round = 0; round < 2; round++) {
            routers.restartInTurn();
        }
    }

    /** The applications must work during the outage too, and may notice no error. */
    void restartCacheNode() throws Exception {
        int port = startRouterAndWorkload(writeTopology(startNode(QUEUES)));
        fleet.kill(CACHE);
        Thread.sleep(downtime.toMillis());
        workload.awaitOutcomes();
        restart(CACHE);
        until(() -> {
            try (TestClient client = new TestClient(port)) {
                return client.call("DBSIZE").startsWith(":");
            }
        });
        workload.awaitOutcomes();
        assertThat(workload.enqueueErrors()).as("%s", workload).isEmpty();
    }

    private void crash(String node) throws InterruptedException {
        workload.runWhileIdle(fleet.server(node), () -> fleet.kill(node));
        Thread.sleep(downtime.toMillis());
    }

    private Node startNode(String id) throws IOException, InterruptedException {
        return fleet.startNode(id, persistence(id));
    }

    private void restart(String node) throws IOException, InterruptedException {
        fleet.restart(node, persistence(node));
    }

    /** Without a background fsync, Redis writes each command to the file before it replies. */
    private String[] persistence(String node) throws IOException {
        Path directory = Files.createDirectories(deployment.file(node));
        return new String[] {"--dir", directory.toString(), "--appendonly", "yes", "--appendfsync", "no"};
    }

    /** Starts the cache node, and writes a topology like that of {@code clockwise assess}. */
    private Path writeTopology(Node queues) throws IOException, InterruptedException {
        return Files.writeString(deployment.file("topology.yaml"), """
                clockwise: 1
                placement: { type: slots, tag: "{}", shardPrefixes: ["cache:"], followTags: true, unshardedNode: %s }
                nodes:
                  - { id: %1$s, address: "%s" }
                  - { id: %s, address: "%s" }
                """.formatted(
                        QUEUES, queues.address(), CACHE, startNode(CACHE).address()));
    }

    private int startRouter(Path topology) throws IOException, InterruptedException {
        Deployment.Router router = deployment.startRouter("router", FreePorts.take(), topology.toString(), "");
        router.process().awaitLine("serving");
        return router.port();
    }

    private int startRouterAndWorkload(Path topology) throws Exception {
        int port = startRouter(topology);
        workload.start(frameworks, deployment, port);
        return port;
    }

    private static boolean isInSync(Path topology) {
        return TopologyDocument.readRevision(topology)
                .replication()
                .orElseThrow()
                .notInSync()
                .isEmpty();
    }

    /** Describes the applications that have not survived, and the routers. */
    @Override
    public String toString() {
        return workload.toString() + deployment;
    }
}
