package dev.clockwise.router.conformance;

import static org.awaitility.Awaitility.await;

import dev.clockwise.local.LocalCluster;
import dev.clockwise.local.LocalRedis;
import dev.clockwise.router.testing.TestRouter;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** Runs the conformance suite on a real Redis Cluster. */
class ClusterConformanceTest extends CommandConformance {

    private static final Pattern PUBLISH_COUNTER =
            Pattern.compile("cluster_stats_messages_publish_(sent|received):(\\d+)");

    private final List<TestClient> servers = new ArrayList<>();

    @Override
    TestRouter startRouter() throws Exception {
        LocalCluster cluster = fleet.startCluster(3, 0);
        for (LocalRedis primary : cluster.primaries()) {
            servers.add(fleet.add(new TestClient(primary.port())));
        }
        return fleet.newClusterRouter(cluster.name()).start();
    }

    @Override
    String refusal() {
        return "-CROSSSLOT keys of";
    }

    @Override
    int cases() {
        return 4;
    }

    /** A message that is still on the cluster bus would reach a client that subscribes after it was published. */
    @Override
    void awaitPropagation() {
        await().pollInSameThread().pollDelay(Duration.ZERO).until(() -> messagesOnBus() == 0);
    }

    private long messagesOnBus() throws IOException {
        long messages = 0;
        for (TestClient server : servers) {
            Matcher counter = PUBLISH_COUNTER.matcher(server.call("CLUSTER INFO"));
            while (counter.find()) {
                long count = Long.parseLong(counter.group(2));
                messages += counter.group(1).equals("sent") ? count : -count;
            }
        }
        return messages;
    }
}
