package dev.clockwise.server.admin;

import static dev.clockwise.testkit.Waits.eventually;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.local.LocalCluster;
import dev.clockwise.router.testing.MonitoredPrimary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.ServedRouter;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.testkit.FreePorts;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import tools.jackson.databind.JsonNode;

/** Addresses are shown without credentials, and only to those who may read the topology. */
@Tag("long")
class NodeAddressesTest {

    private static final String TOKEN = "0123456789abcdef";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private final HttpClient client =
            HttpClient.newBuilder().version(HttpClient.Version.HTTP_1_1).build();

    @ParameterizedTest
    @CsvSource({
        "redis://s3cret:s3cret@s3cret@SERVER, redis://SERVER",
        "redis-sentinel://s3cret:s3cret@SERVER/shop?sentinel-user=s3cret&sentinel-password=s3cret%40s3cret, redis-sentinel://SERVER/shop"
    })
    void deadNodeIsShownWithItsAddress(String address, String shown) throws Exception {
        String server = "127.0.0.1:" + FreePorts.take();
        ServedRouter router = ServedRouter.start(fleet.newRouter(
                List.of(Node.of("a").withAddress(address.replace("SERVER", server)), fleet.startNode("b"))));
        assertShownSafely(router, "a", shown.replace("SERVER", server));
    }

    @Test
    void deadPrimaryOfAClusterIsShownWithItsAddress() throws Exception {
        LocalCluster cluster = fleet.startCluster(2, 0, "--requirepass", "s3cret");
        ServedRouter router = ServedRouter.start(fleet, cluster.name().replace("://", "://:s3cret@"), "");
        String server = "127.0.0.1:" + cluster.primaries().get(1).port();
        cluster.primaries().get(1).close();
        assertShownSafely(router, server, "redis://" + server);
    }

    @Test
    void deadPrimaryOfASentinelNodeIsShownWithItsOwnAddress() throws Exception {
        MonitoredPrimary group = new MonitoredPrimary(fleet, 600_000);
        ServedRouter router = ServedRouter.start(fleet.newRouter(List.of(group.node("a"))));
        assertThat(router.openClient().call("SET k v")).isEqualTo("+OK\r\n");
        String server = "127.0.0.1:" + group.primary().port();
        group.primary().close();

        eventually(() -> assertThat(
                        router.json("/page/fleet").at("/headlines/0/text").asString())
                .startsWith("Address: " + server));
        assertThat(router.json("/status").findValuesAsString("primary")).containsExactly(server);
    }

    private void assertShownSafely(ServedRouter router, String id, String address) throws Exception {
        eventually(() -> assertThat(router.get("/page/fleet").body()).contains(id + " is down"));
        JsonNode view = router.json("/page/fleet");
        assertThat(view.get("nodes").findValuesAsString("address")).contains(address);
        assertThat(view.at("/headlines/0/text").asString()).contains(address);

        AdminServer admin = fleet.add(AdminServer.start(
                new AdminOptions(AdminOptions.loopback(0).address(), TOKEN, null),
                AdminContext.of(List.of(router.listener()), "1"),
                false));
        for (String path : List.of("/topology", "/status", "/page/fleet", "/page/whatif?change=remove&node=" + id)) {
            assertThat(get(admin, path, "wrong").statusCode()).as(path).isEqualTo(401);
            HttpResponse<String> response = get(admin, path, TOKEN);
            assertThat(response.statusCode()).as(path).isEqualTo(200);
            assertThat(response.body()).as(path).doesNotContain("s3cret");
        }
        for (String path : List.of("/", "/fleet", "/livez", "/readyz")) {
            assertThat(get(admin, path, "wrong").body()).as(path).doesNotContain("127.0.0.1");
        }
    }

    private HttpResponse<String> get(AdminServer admin, String path, String token) throws Exception {
        return client.send(
                HttpRequest.newBuilder(URI.create(admin.url() + path))
                        .header("Authorization", "Bearer " + token)
                        .build(),
                HttpResponse.BodyHandlers.ofString());
    }
}
