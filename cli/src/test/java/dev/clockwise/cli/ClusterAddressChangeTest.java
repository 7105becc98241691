package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.Node;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.Router;
import dev.clockwise.router.cluster.ClusterSource;
import dev.clockwise.router.health.HealthCause;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import java.io.IOException;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A cluster member gets a new IP address, or a seed leaves the cluster. */
@Tag("long")
@ExtendWith(StateFolder.class)
class ClusterAddressChangeTest {
    private static final String NEW_IP = "127.0.0.2";

    @RegisterExtension
    private final Resources resources = new Resources();

    @TempDir
    private Path folder = Path.of("");

    private static String ask(String host, LocalRedis server, String command) throws IOException {
        try (TestClient client = new TestClient(new Socket(host, server.port()))) {
            return client.call(command);
        }
    }

    private static String setting(LocalRedis server, String name) throws IOException {
        return ask(LocalRedis.HOST, server, "CONFIG GET " + name)
                .lines()
                .toList()
                .get(4);
    }

    private static String address(LocalRedis server) {
        return LocalRedis.HOST + ":" + server.port();
    }

    @Test
    void memberThatStillReportsItsOldIpIsUsedAtItsNewOne() throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "it needs bind-source-addr");
        LocalCluster cluster = resources.add(LocalCluster.start(2, 0));
        LocalRedis moved = cluster.primaries().get(0);
        LocalRedis peer = cluster.primaries().get(1);
        String newAddress = NEW_IP + ":" + moved.port();
        ClusterSource running = resources.add(ClusterSource.open(cluster.name()));
        Files.copy(Path.of(setting(moved, "dir"), "nodes.conf"), folder.resolve("nodes.conf"));
        String busPort = setting(moved, "cluster-port");
        moved.close();
        resources.add(LocalRedis.start(
                moved.port(),
                "--cluster-enabled",
                "yes",
                "--cluster-port",
                busPort,
                "--dir",
                folder.toString(),
                "--bind",
                NEW_IP,
                "--bind-source-addr",
                NEW_IP));
        await().until(() -> ask(NEW_IP, moved, "CLUSTER INFO").contains("cluster_state:ok"));
        await().until(() -> running.current().topology().node(newAddress).isPresent());

        assertThat(await().until(() -> running.view().self(), self -> self.port() == moved.port())
                        .server())
                .isEqualTo(newAddress);
        String uri = "cluster://" + newAddress;
        assertThat(resources.add(ClusterSource.open(uri)).current().topology().nodes())
                .map(Node::id)
                .containsExactlyInAnyOrder(newAddress, address(peer));
        assertThat(CommandRun.expecting(1, "check -t " + uri).text()).doesNotContain(address(moved));
        CommandRun.expecting(0, "move --yes --force -t " + uri + " --weight " + newAddress + "=1.001");
    }

    @Test
    void removingTheOnlySeedUpdatesTheStoredUri() throws Exception {
        LocalCluster cluster = resources.add(LocalCluster.start(1, 0));
        String seed = address(cluster.startSpare());
        String other = address(cluster.primaries().get(0));
        CommandRun.expecting(0, "move --yes --force -t " + cluster.name() + " --add " + seed + "=0.001");
        Path file = Files.writeString(
                folder.resolve("t.yaml"),
                "clockwise: 1\nnodes: [{ id: c, address: 'cluster://" + seed + "?wait=5s' }]\n");
        Router stored = resources.add(Router.connect(resources.add(TopologySource.open(file))));
        Router direct = resources.add(Router.connect(resources.add(ClusterSource.open("cluster://" + seed))));
        stored.set("b", "kept").join();
        assertThat(hasStaleSeeds(direct)).isFalse();
        assertThat(CommandRun.expecting(1, "move -t cluster://" + seed + " --remove " + seed)
                        .err())
                .contains("no seed", other);

        CommandRun.expecting(0, "move --yes --force -t " + file + " --remove " + seed);

        assertThat(file).content().contains("cluster://" + other + "?wait=5s");
        await().untilAsserted(() ->
                assertThat(hasStaleSeeds(direct)).as("%s", direct.health()).isTrue());
        await().until(() -> !hasStaleSeeds(stored));
        Router restarted = resources.add(Router.connect(resources.add(TopologySource.open(file))));
        assertThat(restarted.get("b").join()).asString().contains("kept");
        assertThat(stored.get("b").join()).asString().contains("kept");
        assertThat(CommandRun.expecting(1, "move --reverse -t " + file).text()).contains(seed);
    }

    private static boolean hasStaleSeeds(Router router) {
        return router.health().problems().stream().anyMatch(problem -> problem.cause() == HealthCause.STALE_SEEDS);
    }
}
