package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import dev.clockwise.router.Router;
import dev.clockwise.router.internal.cluster.ClusterSource;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Resources;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;

/** Host name verification of cluster nodes. The certificate names {@code localhost} and 127.0.0.1, but not 127.0.0.2. */
@EnabledOnOs(OS.LINUX)
class ClusterTlsTest {

    private static final Path TLS = Path.of("src/test/resources/tls").toAbsolutePath();

    @RegisterExtension
    private final Resources resources = new Resources();

    /** Starts a cluster of one node, and returns its name. */
    private String startCluster(String announcedIp, String announcedHostname) throws Exception {
        assumeTrue(RedisServer.version().isAtLeast(7, 0), "needs Redis 7.0");
        int port = FreePorts.take(1).get(0);
        String certificate = TLS.resolve("server.crt").toString();
        RedisServer node = resources.add(RedisServer.start(
                "--bind",
                "127.0.0.1",
                "127.0.0.2",
                "--cluster-enabled",
                "yes",
                "--tls-cluster",
                "yes",
                "--tls-port",
                "" + port,
                "--tls-cert-file",
                certificate,
                "--tls-ca-cert-file",
                certificate,
                "--tls-key-file",
                TLS.resolve("server.key").toString(),
                "--tls-auth-clients",
                "no",
                "--cluster-announce-ip",
                announcedIp,
                "--cluster-announce-hostname",
                announcedHostname));
        resources.add(node.connect()).call("CLUSTER ADDSLOTSRANGE 0 16383");
        return "cluster://localhost:" + port + "?ca=" + certificate;
    }

    private String countKeys(String clusterUri) {
        try (ClusterSource source = ClusterSource.open(clusterUri);
                Router router = Router.connect(source, TestFleet.routerOptions("test"))) {
            return router.send("DBSIZE").join().toString();
        }
    }

    @Test
    void certificateForTheSeedIsAcceptedOnlyOnRequest() throws Exception {
        String clusterUri = startCluster("127.0.0.2", "");
        assertThat(countKeys(clusterUri + "&verify=seed")).isEqualTo("0");
        assertThatThrownBy(() -> countKeys(clusterUri))
                .hasMessageContainingAll("No subject alternative names", "verify=seed");
    }

    @Test
    void certificateForTheAddressIsAcceptedDespiteAnAnnouncedHostname() throws Exception {
        assertThat(countKeys(startCluster("127.0.0.1", "node-1.localhost"))).isEqualTo("0");
    }

    @Test
    void certificateForTheAnnouncedHostnameIsAcceptedAtTheAddress() throws Exception {
        assertThat(countKeys(startCluster("127.0.0.2", "localhost"))).isEqualTo("0");
    }

    @Test
    void certificateForNeitherNameIsRejected() throws Exception {
        String clusterUri = startCluster("127.0.0.2", "node-1.localhost");
        assertThatThrownBy(() -> countKeys(clusterUri)).hasMessageContaining("No subject alternative");
    }
}
