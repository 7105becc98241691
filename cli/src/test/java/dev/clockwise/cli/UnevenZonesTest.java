package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import java.nio.file.Files;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/** A live fleet with one node in one zone and four in another. */
@Tag("long")
class UnevenZonesTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void moveAndTheAdminApiReportStoredCopies() throws Exception {
        StringBuilder text = new StringBuilder("clockwise: 1\nnodes:\n");
        for (int i = 0; i < 5; i++) {
            text.append("  - { id: n%d, zone: %s, address: '%s' }\n".formatted(i, i == 0 ? "a" : "b", startServer()));
        }
        ServedRouter router = ServedRouter.start(fleet, Files.writeString(fleet.topologyFile(), text), "");
        FleetOperator operator = new FleetOperator(fleet);

        assertThat(operator.run(0, "move --replicas 2 --yes").text()).contains("\"n0\" stores 100.0 % of the keys");
        await().until(() ->
                router.json("/status").at("/clusters/0/nodes/0/storedShare").asDouble(0) == 1);
        await().untilAsserted(() -> assertThat(router.json("/page/fleet").findValues("storedShare"))
                .anyMatch(share -> share.asDouble(0) == 1));
        assertThat(router.json("/page/whatif?change=add&node=new")
                        .get("command")
                        .asString())
                .contains("--zone new=ZONE");
        assertThat(operator.run(1, "move --add new --address new=" + startServer())
                        .text())
                .contains("\"new\" has no zone");
    }

    private String startServer() throws Exception {
        return "redis://127.0.0.1:" + fleet.startServer().port();
    }
}
