package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.internal.text.Runbook;
import java.io.IOException;
import java.nio.file.Files;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Restarts three servers with append-only files, two routers and ZooKeeper. */
@Tag("exhaustive")
class RestartEverythingRunbookTest {
    private static final List<String> NODES = List.of("a", "b", "c");

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final Ensemble zooKeeper = fleet.add(Ensemble.start("zk", 1));
    private final String store = zooKeeper.storeUri("/site");
    private final RunbookRun runbook = new RunbookRun(Runbook.RESTART_EVERYTHING, fleet.folder()).set("STORE", store);
    private List<ServedRouter> routers = List.of();

    RestartEverythingRunbookTest() throws Exception {}

    @ParameterizedTest
    @ValueSource(ints = {1, 2})
    void plannedRestartKeepsEveryKey(int replicas) throws Exception {
        startFleet(replicas);
        runbook.awaitNext();
        routers.forEach(ServedRouter::close);
        runbook.runNext();
        zooKeeper.kill(0);

        zooKeeper.restart(0);
        zooKeeper.awaitLeader();
        restart(NODES);
        if (replicas == 1) {
            runbook.skipNext("recover");
        } else {
            runbook.runNext();
        }
        startRouters();
        finishAndCheckEveryKey();
    }

    @ParameterizedTest
    @ValueSource(ints = {2, 3})
    void statusLeadsToTheRunbookAfterACrash(int crashedCount) throws Exception {
        startFleet(2);
        runbook.awaitNext();
        runbook.skipNext("SHUTDOWN");
        List<String> crashed = NODES.subList(0, crashedCount);
        for (String id : crashed) {
            fleet.server(id).signal("STOP");
        }
        for (String id : crashed) {
            fleet.server(id).signal("KILL");
        }
        eventually(() -> assertThat(status()).contains("No in-sync copy"));
        String whileDown = status();

        restart(crashed);
        eventually(() -> assertThat(status()).contains("A recovery shows"));
        String afterRestart = status();
        String recovery = runbook.runNext();
        assertThat(recovery).doesNotContain("another fleet", "DEL ", "restarting the recovery");
        assertThat(whileDown).contains(Runbook.RESTART_EVERYTHING.toString());
        assertThat(afterRestart).contains(Runbook.RESTART_EVERYTHING.toString()).doesNotContain("flushed, in-sync");
        finishAndCheckEveryKey();
    }

    private void startFleet(int replicas) throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (String id : NODES) {
            nodes.add(fleet.startNode(id, persistence(id)));
        }
        fleet.writeTopology(Revision.of(TestFleet.ring(nodes)));
        CommandRun.expecting(0, "topology apply " + fleet.topologyFile() + " -t " + store);
        startRouters();
        TestClient client = routers.get(0).openClient();
        for (String key : FleetOperator.keys().toList()) {
            client.ask("SET", key, "value of " + key);
        }
        if (replicas > 1) {
            CommandRun.expecting(0, "move --yes --replicas " + replicas + " -t " + store);
        }
    }

    private String[] persistence(String id) throws IOException {
        return new String[] {
            "--appendonly",
            "yes",
            "--dir",
            Files.createDirectories(fleet.folder().resolve(id)).toString()
        };
    }

    private void restart(List<String> ids) throws Exception {
        for (String id : ids) {
            fleet.restart(id, persistence(id));
        }
    }

    private void startRouters() throws IOException {
        routers = List.of(ServedRouter.start(fleet, store, ""), ServedRouter.start(fleet, store, ""));
        runbook.setAdmins(admins());
    }

    private String admins() {
        return routers.stream().map(router -> router.admin().url()).collect(Collectors.joining(","));
    }

    private String status() {
        return CommandRun.expecting(1, "status --admin " + admins()).text();
    }

    private void finishAndCheckEveryKey() throws IOException {
        runbook.awaitNext();
        runbook.assertFinished();
        for (ServedRouter router : routers) {
            TestClient client = router.openClient();
            for (String key : FleetOperator.keys().toList()) {
                assertThat(client.ask("GET", key)).endsWith("\nvalue of " + key + "\r\n");
            }
        }
    }
}
