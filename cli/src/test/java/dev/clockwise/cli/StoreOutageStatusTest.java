package dev.clockwise.cli;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.Ensemble;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Routers do not use a restarted server while the store is down. The advice must name the store, not the server. */
@Tag("long")
class StoreOutageStatusTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void restartedServersWaitForZooKeeper() throws Exception {
        restartServersDuringOutage("zk");
    }

    @Test
    @Tag("exhaustive")
    void restartedServersWaitForEtcd() throws Exception {
        restartServersDuringOutage("etcd");
    }

    private void restartServersDuringOutage(String kind) throws Exception {
        new FleetOperator(fleet).startNodes(2, 1);
        Ensemble ensemble = fleet.add(Ensemble.start(kind, 1));
        String store = ensemble.storeUri("/site");
        CommandRun.expecting(0, "topology apply " + fleet.topologyFile() + " -t " + store);
        ServedRouter router = ServedRouter.start(fleet, store, "");
        String status = "status --admin " + router.admin().url();
        eventually(() -> CommandRun.expecting(0, status));

        ensemble.kill(0);
        for (String id : List.of("a", "b")) {
            fleet.kill(id);
            // Routers do not report the lost data of a server that may evict any key.
            fleet.restart(id, "--maxmemory", "1gb", "--maxmemory-policy", "allkeys-lru");
        }

        String title = "2 nodes are waiting for the topology store. 100.0 % of keys fail.";
        eventually(() -> assertThat(CommandRun.expecting(1, status).text())
                .contains(title, "Start the store")
                .doesNotContain("paused or unreachable", "are down", "outdated"));
        JsonNode view = router.json("/status").at("/clusters/0");
        assertThat(view.at("/headlines/0/title").asString()).isEqualTo(title);
        assertThat(view.at("/health/problems").findValuesAsString("cause")).containsOnly("stale-topology");

        ensemble.restart(0);
        eventually(() -> CommandRun.expecting(0, status));
        assertThat(router.openClient().call("SET k v")).isEqualTo("+OK\r\n");
    }
}
