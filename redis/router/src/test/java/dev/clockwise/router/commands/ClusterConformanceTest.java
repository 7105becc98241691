package dev.clockwise.router.commands;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.TestFleet;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterAll;

/** The same comparison over a real Redis Cluster. */
class ClusterConformanceTest extends RouterConformanceTest {

    private @Nullable LocalCluster cluster;

    @Override
    TestFleet fleet(Path folder) throws Exception {
        cluster = LocalCluster.start(3, 0, "--cluster-node-timeout", "60000");
        return TestFleet.ofCluster(folder, cluster.name(), null);
    }

    @Override
    String refusal() {
        return "-CROSSSLOT keys of";
    }

    @Override
    int cases() {
        return 4;
    }

    @AfterAll
    void closeCluster() {
        if (cluster != null) {
            cluster.close();
        }
    }
}
