package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.testkit.FreePorts;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** How commands describe a topology document that refers to a Redis Cluster. */
class ClusterDocumentTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final FleetOperator operator = new FleetOperator(fleet);

    @Test
    @Tag("long")
    void replicatedFleetReachesAClusterByFollowingTheAdvice() throws Exception {
        operator.startNodes(2, 1);
        LocalCluster cluster = fleet.startCluster(2, 0);
        operator.run(0, "move --replicas 2 --yes --force");
        String move = "move " + fleet.topologyFile() + " " + cluster.name() + " --yes --force";
        String advice = "move -t " + fleet.topologyFile() + " --replicas 1";
        for (String option : List.of("", " --replicas 1", " --replicas 2")) {
            assertThat(CommandRun.expecting(2, move + option).err()).contains("first run clockwise " + advice + ";");
        }

        CommandRun.expecting(0, advice + " --yes");
        assertThat(CommandRun.expecting(0, move).text()).contains("Moved 200 keys");

        assertThat(CommandRun.expecting(0, "plan " + fleet.topologyFile() + " " + cluster.name())
                        .text())
                .contains("No key moves");
        Path page = fleet.folder().resolve("plan.html");
        CommandRun.expecting(0, "plan " + fleet.topologyFile() + " " + fleet.topologyFile() + " --html " + page);
        assertThat(page)
                .content()
                .contains("127.0.0.1:" + cluster.primaries().get(1).port())
                .doesNotContain("cluster://");
    }

    @Test
    void storedVersionsAreDescribedAsAClusterWithoutReachingIt() throws Exception {
        String uri = "cluster://127.0.0.1:" + FreePorts.take();
        Path ring =
                Files.writeString(fleet.folder().resolve("old.yaml"), "clockwise: 1\nnodes: [{ id: a }, { id: b }]\n");
        Path draft = Files.writeString(
                fleet.folder().resolve("next.yaml"),
                "clockwise: 1\nversion: 2\nnodes: [{ id: cluster, address: '" + uri.replace("//", "//:secret@")
                        + "' }]\n");
        Path file = Files.copy(ring, fleet.folder().resolve("t.yaml"));
        CommandRun.expecting(0, "topology apply " + draft + " --force -t " + file);

        for (String command : List.of(
                "topology show -t " + file,
                "topology history -t " + file,
                "topology history -t " + draft,
                "topology diff 1 2 -t " + file,
                "plan " + ring + " " + file,
                "plan " + file + " " + ring)) {
            assertThat(CommandRun.of(command.split(" ", -1)).text())
                    .as(command)
                    .contains("Redis Cluster", uri)
                    .doesNotContain("1 node", "placement ring", "cluster joined", "cluster left", "touched", "secret");
            CommandRun json = CommandRun.of((command + " --json").split(" ", -1));
            assertThat(json.json().findValuesAsString("cluster")).as(command).contains(uri);
            assertThat(json.text()).doesNotContain("secret");
        }
        assertThat(CommandRun.expecting(2, "recover -t " + file).err())
                .contains("Redis Cluster")
                .doesNotContain("--replicas");
        assertThat(CommandRun.expecting(2, "adopt " + file).err()).contains("Redis Cluster");
    }

    @Test
    void routerThatHasNotReachedItsClusterReportsTheClusterBackend() throws Exception {
        Files.writeString(
                fleet.folder().resolve("t.yaml"),
                "clockwise: 1\nnodes: [{ id: cluster, address: 'cluster://127.0.0.1:" + FreePorts.take() + "' }]\n");
        try (ServedRouter router = ServedRouter.start(fleet, "t.yaml", "")) {
            CommandRun status =
                    CommandRun.of("status", "--admin=" + router.admin().url());
            assertThat(status.text()).as(status.err()).contains("(cluster, version 1)");
        }
    }
}
