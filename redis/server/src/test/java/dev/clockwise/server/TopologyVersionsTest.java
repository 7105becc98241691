package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.inspect.ConnectedRouters;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.nio.file.Files;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;

/**
 * Tests that a router applies new topology versions even if the epoch does not change. The router's connections appear
 * in CLIENT LIST with the prefix {@code name=test/}.
 */
class TopologyVersionsTest {

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private void serve(ServedRouter router, Revision revision) throws IOException {
        Files.writeString(fleet.topologyFile(), TopologyDocument.write(revision, DocumentFormat.YAML));
        await().until(() -> router.listener().fleet().table().version() == revision.version());
    }

    @Test
    void addressesFencesAndNamesFollowTheVersion() throws Exception {
        RedisServer oldServer = fleet.startServer();
        RedisServer newServer = fleet.startServer();
        ServedRouter router = ServedRouter.start(fleet.newRouter(oldServer.port()));
        TestClient client = router.openClient();
        TestClient direct = fleet.add(newServer.connect());
        router.listener().startAnnouncingPresence();
        OnTwoServers.setFence(direct, 2);
        Revision revisionWithNewAddress =
                Revision.of(router.topology()).then(router.topology().with(TestFleet.node("a", newServer.port())));
        serve(router, revisionWithNewAddress);
        assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
        assertThat(direct.call("INCR k")).isEqualTo(":2\r\n");
        serve(router, revisionWithNewAddress.withVersion(30));
        await().untilAsserted(() -> {
            client.call("BLPOP none 0.01");
            assertThat(direct.call("CLIENT LIST").lines())
                    .filteredOn(line -> line.contains(" name=test/"))
                    .anyMatch(line -> line.contains(",serves:"))
                    .allMatch(line -> line.contains(",version:30"));
        });
    }

    @Test
    void moveToInvalidAddressStaysRejectedAfterStoreOutage() throws Exception {
        ServedRouter router = ServedRouter.start(fleet.newRouter(fleet.startNodes(1)));
        TestClient client = router.openClient();
        Revision copyingRevision = Revision.of(router.topology())
                .thenCopying(Topology.of(Node.of("z").withAddress("redis://:s3cret@h:1")));
        serve(router, copyingRevision);
        assertThat(router.get("/topology").body())
                .contains("copying", "redis://h:1")
                .doesNotContain("s3cret");
        String invalidDocument = TopologyDocument.write(
                copyingRevision.thenCopying(Topology.of(Node.of("z").withAddress("http://h:1"))), DocumentFormat.YAML);
        Files.writeString(fleet.topologyFile(), invalidDocument);
        await().until(() -> router.listener().fleet().refusal() != null);

        Files.delete(fleet.folder().resolve("topology.yaml"));
        await().until(() -> !router.json("/topology").get("storeAway").isNull());
        assertThat(router.get("/metrics").body())
                .contains("topology_store_away{cluster=\"redis\"} 1.0", "topology_version{cluster=\"redis\"} 2.0");
        assertThat(client.call("INCR k")).isEqualTo(":1\r\n");
        Files.writeString(fleet.topologyFile(), invalidDocument);
        await().until(() -> router.json("/topology").get("storeAway").isNull());
        assertThat(router.json("/topology").get("refused").asString()).contains("must be redis://");
    }

    @Test
    void routerWithoutPresenceRecordIsListedWithItsVersion() throws Exception {
        ServedRouter router = ServedRouter.start(fleet.newRouter(fleet.startNodes(1)));
        Revision servedRevision = Revision.of(30, router.topology());
        serve(router, servedRevision);
        await().untilAsserted(() -> assertThat(ConnectedRouters.query(servedRevision, options -> options)
                        .entries())
                .extracting(ConnectedRouters.RouterEntry::state)
                .containsExactly(ConnectedRouters.State.CURRENT));
    }
}
