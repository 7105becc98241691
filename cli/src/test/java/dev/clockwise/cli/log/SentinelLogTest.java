package dev.clockwise.cli.log;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.cluster.ClusterNodes;
import dev.clockwise.router.Router;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.SentinelServer;
import dev.clockwise.topology.TopologySource;
import java.io.ByteArrayOutputStream;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Tests that a router logs a warning if it could miss the start of a Sentinel failover. */
@Tag("long")
class SentinelLogTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void warnsIfASentinelIsDownOrNotConfigured() throws Exception {
        List<Integer> ports = FreePorts.take(3);
        int livePort = ports.get(0);
        int deadPort = ports.get(1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        fleet.startSentinel(
                livePort,
                fleet.startServer(),
                SentinelServer.knownSentinel(deadPort),
                SentinelServer.knownSentinel(ports.get(2)));
        try (Logs logs = Logs.start(new PrintStream(out, true, UTF_8), LogFormat.TEXT, System::nanoTime)) {
            Path topology = Files.writeString(
                    fleet.topologyFile(),
                    "clockwise: 1\nnodes: [{ id: a, address: 'redis-sentinel://127.0.0.1:" + livePort + ",127.0.0.1:"
                            + deadPort + "/shop' }]");
            try (TopologySource source = TopologySource.open(topology);
                    Router router = Router.connect(source, TestFleet.routerOptions("test"))) {
                assertThat(router.send("INCR", "n").join()).hasToString("1");
                for (String warning : List.of(
                        "3 Sentinels monitor shop, but its address lists 2",
                        "a Sentinel of shop cannot be queried, so a failover can lose writes: 127.0.0.1:" + deadPort)) {
                    ClusterNodes.until(warning, () -> {
                        logs.flush();
                        return out.toString(UTF_8).contains(warning);
                    });
                }
            }
        }
    }
}
