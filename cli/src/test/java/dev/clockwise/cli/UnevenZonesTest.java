package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** A live fleet with one node in one zone and four in another. */
class UnevenZonesTest {

    @RegisterExtension
    private final Resources resources = new Resources();

    @Test
    void moveAndTheAdminApiReportStoredCopies(@TempDir Path folder) throws Exception {
        StringBuilder text = new StringBuilder("clockwise: 1\nnodes:\n");
        for (int i = 0; i < 5; i++) {
            text.append("  - { id: n%d, zone: %s, address: '%s' }\n".formatted(i, i == 0 ? "a" : "b", startServer()));
        }
        RoutedFile fleet = RoutedFile.start(Files.writeString(folder.resolve("t.yaml"), text), resources);

        assertThat(fleet.run(0, "move --replicas 2 --yes").text()).contains("\"n0\" stores 100.0 % of the keys");
        await().until(() ->
                fleet.json("/status").at("/clusters/0/nodes/0/storedShare").asDouble(0) == 1);
        await().untilAsserted(() -> assertThat(fleet.json("/page/fleet").findValues("storedShare"))
                .anyMatch(share -> share.asDouble(0) == 1));
        assertThat(fleet.json("/page/whatif?change=add&node=new").get("command").asString())
                .contains("--zone new=ZONE");
        assertThat(fleet.run(1, "move --add new --address new=" + startServer()).text())
                .contains("\"new\" has no zone");
    }

    private String startServer() throws Exception {
        return "redis://127.0.0.1:" + resources.add(RedisServer.start()).port();
    }
}
