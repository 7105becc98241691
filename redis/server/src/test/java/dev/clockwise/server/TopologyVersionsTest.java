package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Tests that a router applies new topology versions even if the epoch does not change. The router's connections appear
 * in CLIENT LIST with the prefix {@code name=test/}.
 */
class TopologyVersionsTest {

    @TempDir
    private Path folder = Path.of("");

    private static void serve(TestServer fleet, Revision revision) throws IOException {
        fleet.replace(TopologyDocument.write(revision, DocumentFormat.YAML));
        await().until(() -> fleet.listener().fleet().table().version() == revision.version());
    }

    @Test
    void addressesFencesAndNamesFollowTheVersion() throws Exception {
        try (RedisServer oldServer = RedisServer.start();
                RedisServer newServer = RedisServer.start();
                TestServer fleet = TestServer.of(folder, List.of(oldServer.port()));
                TestClient client = fleet.openClient();
                TestClient direct = newServer.connect()) {
            fleet.listener().startAnnouncingPresence();
            OnTwoServers.setFence(direct, 2);
            Revision revisionWithNewAddress =
                    Revision.of(fleet.topology()).then(fleet.topology().with(TestServer.node('a', newServer.port())));
            serve(fleet, revisionWithNewAddress);
            assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
            assertThat(direct.call("INCR k")).isEqualTo(":2\r\n");
            serve(fleet, revisionWithNewAddress.withVersion(30));
            await().untilAsserted(() -> {
                client.call("BLPOP none 0.01");
                assertThat(direct.call("CLIENT LIST").lines())
                        .filteredOn(line -> line.contains(" name=test/"))
                        .anyMatch(line -> line.contains(",serves:"))
                        .allMatch(line -> line.contains(",version:30"));
            });
        }
    }

    @Test
    void moveToInvalidAddressStaysRejectedAfterStoreOutage() throws Exception {
        try (TestServer fleet = TestServer.ofServers(folder, 1);
                TestClient client = fleet.openClient()) {
            Revision copyingRevision = Revision.of(fleet.topology())
                    .thenCopying(Topology.of(Node.of("z").withAddress("redis://:s3cret@h:1")));
            serve(fleet, copyingRevision);
            assertThat(fleet.get("/topology").body())
                    .contains("copying", "redis://h:1")
                    .doesNotContain("s3cret");
            String invalidDocument = TopologyDocument.write(
                    copyingRevision.thenCopying(Topology.of(Node.of("z").withAddress("http://h:1"))),
                    DocumentFormat.YAML);
            fleet.replace(invalidDocument);
            await().until(() -> fleet.listener().fleet().refusal() != null);

            Files.delete(folder.resolve("topology.yaml"));
            await().until(() -> !fleet.json("/topology").get("storeAway").isNull());
            assertThat(fleet.get("/metrics").body())
                    .contains("topology_store_away{cluster=\"redis\"} 1.0", "topology_version{cluster=\"redis\"} 2.0");
            assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
            fleet.replace(invalidDocument);
            await().until(() -> fleet.json("/topology").get("storeAway").isNull());
            assertThat(fleet.json("/topology").get("refused").asString()).contains("must be redis://");
        }
    }

    @Test
    void routerWithoutPresenceRecordIsListedWithItsVersion() throws Exception {
        try (TestServer fleet = TestServer.ofServers(folder, 1)) {
            Revision servedRevision = Revision.of(30, fleet.topology());
            serve(fleet, servedRevision);
            await().untilAsserted(() -> assertThat(ConnectedRouters.query(servedRevision, options -> options)
                            .entries())
                    .extracting(ConnectedRouters.RouterEntry::state)
                    .containsExactly(ConnectedRouters.State.CURRENT));
        }
    }
}
