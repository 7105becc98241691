package dev.clockwise.zookeeper.internal;

import static dev.clockwise.topology.internal.Stores.open;
import static dev.clockwise.topology.internal.store.StoreChecks.assertIdentityIsReloaded;
import static dev.clockwise.topology.internal.store.StoreChecks.assertMutualTlsIsEnforced;
import static dev.clockwise.topology.internal.store.StoreChecks.assertOnlyOperatorCanWrite;
import static dev.clockwise.topology.internal.store.StoreChecks.listens;
import static dev.clockwise.topology.internal.store.StoreChecks.openAs;
import static dev.clockwise.topology.internal.store.StoreChecks.openAsRoot;
import static dev.clockwise.topology.internal.store.StoreChecks.pem;
import static dev.clockwise.topology.internal.store.StoreChecks.rewrite;
import static dev.clockwise.topology.internal.store.StoreChecks.write;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.FreePorts;
import dev.clockwise.testkit.RunningPeer;
import dev.clockwise.testkit.ZooKeeperEnsemble;
import dev.clockwise.topology.internal.store.Store;
import dev.clockwise.topology.internal.store.StoreException;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.util.Arrays;
import java.util.List;
import org.apache.curator.framework.CuratorFramework;
import org.apache.curator.framework.CuratorFrameworkFactory;
import org.apache.curator.retry.RetryNTimes;
import org.apache.zookeeper.ZooDefs;
import org.apache.zookeeper.data.ACL;
import org.apache.zookeeper.data.Id;
import org.apache.zookeeper.server.ZooKeeperServerMain;
import org.apache.zookeeper.server.auth.DigestAuthenticationProvider;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/**
 * Tests addresses, authentication and TLS with ZooKeeper. The operator has the permissions listed in
 * docs/reference/topology-stores.md, and the router is read-only.
 */
class ZooKeeperAccessTest {

    @ParameterizedTest
    @ValueSource(
            strings = {
                "zk://u:s3cret@h",
                "zk://u:s3cret/a",
                "zk://u:s3cret%@h/a",
                "zk://s3cret@h/a",
                "zk://h/a?password=s3cret",
                "zk://u:s3cret@h/a?identity=pom.xml"
            })
    void invalidAddressErrorOmitsSecret(String name) {
        assertThatThrownBy(() -> open(name)).isInstanceOf(StoreException.class).hasMessageNotContaining("s3cret");
    }

    @Test
    void acceptsAnUppercaseScheme() {
        try (Store store = open("ZK://127.0.0.1:1/a")) {
            assertThat(store.name()).isEqualTo("zk://127.0.0.1:1/a");
        }
    }

    @Test
    void authenticatesToZooKeeper() throws Exception {
        try (Ensemble ensemble = ZooKeeperEnsemble.start(1);
                CuratorFramework admin = CuratorFrameworkFactory.newClient(
                        "127.0.0.1:" + ensemble.ports().get(0), new RetryNTimes(3, 100))) {
            admin.start();
            admin.create()
                    .withACL(Arrays.asList(acl("router", ZooDefs.Perms.READ), acl("operator", ZooDefs.Perms.ALL)))
                    .forPath("/clockwise");
            assertOnlyOperatorCanWrite(ensemble, "ZooKeeper denied access");
            try (Store protectedStore = openAs("router:s3cret@", ensemble)) {
                assertThat(protectedStore.accessWarning()).isEmpty();
            }
        }
    }

    @Test
    void anOpenZnodeGetsNoPasswordAndIsNotCreatedWithALogin() throws Exception {
        String plain = "clockwise: 1\nnodes: [{ id: a@b, address: 'redis://127.0.0.1:1' }]\n";
        String secret = plain.replace("//", "//:s3cret@");
        String sentinel =
                plain.replace("redis://127.0.0.1:1", "redis-sentinel://127.0.0.1:1/a?sentinel-password=s3cret");
        try (Ensemble ensemble = ZooKeeperEnsemble.start(1);
                Store parent = open(ensemble.storeUri("/clockwise"));
                Store withLogin = openAs("operator:s3cret@", ensemble);
                Store anonymous = openAs("", ensemble)) {
            assertRefusedAsOpen(withLogin, plain);
            assertRefusedAsOpen(anonymous, secret);
            assertThat(parent.read()).isEmpty();

            assertThat(write(anonymous, null, 1, plain)).isTrue();
            assertRefusedAsOpen(anonymous, secret);
            assertRefusedAsOpen(withLogin, sentinel);
            assertThat(anonymous.versions()).containsExactly(1L);
            assertThat(write(withLogin, withLogin.read().orElseThrow(), 2, plain))
                    .isTrue();

            try (Store accepting = open(ensemble.storeUri("/clockwise/site") + "?acl=open")) {
                assertThat(write(accepting, accepting.read().orElseThrow(), 3, secret))
                        .isTrue();
            }
            assertThat(write(anonymous, anonymous.read().orElseThrow(), 4, secret.replace(":1'", ":2'")))
                    .as("a fleet whose password is already exposed can fail over")
                    .isTrue();
        }
    }

    private static void assertRefusedAsOpen(Store store, String document) {
        assertThatThrownBy(() -> write(store, store.read().orElse(null), 2, document))
                .isInstanceOf(StoreException.class)
                .hasMessageContainingAll("open to everyone", "#permissions", "nothing was written")
                .hasMessageNotContaining("s3cret");
    }

    @Test
    void zooKeeperPasswordRotates(@TempDir Path folder) throws Exception {
        Path file = Files.writeString(folder.resolve("password"), "s3cret");
        try (Ensemble ensemble = ZooKeeperEnsemble.start(1);
                CuratorFramework admin = CuratorFrameworkFactory.newClient(
                        "127.0.0.1:" + ensemble.ports().get(0), new RetryNTimes(3, 100));
                Store store = openAsRoot(ensemble, file)) {
            admin.start();
            admin.create()
                    .withACL(Arrays.asList(
                            acl("root", ZooDefs.Perms.ALL), new ACL(ZooDefs.Perms.ADMIN, new Id("world", "anyone"))))
                    .forPath("/site");
            assertThat(store.read()).isPresent();
            rewrite(store, file, "next");
            assertThat(store.read()).isPresent();
            Id rotatedLogin = new Id("digest", DigestAuthenticationProvider.generateDigest("root:next"));
            admin.setACL()
                    .withACL(Arrays.asList(new ACL(ZooDefs.Perms.ALL, rotatedLogin)))
                    .forPath("/site");
            assertThat(store.read()).isPresent();
        }
    }

    private static ACL acl(String user, int permissions) throws GeneralSecurityException {
        return new ACL(permissions, new Id("digest", DigestAuthenticationProvider.generateDigest(user + ":s3cret")));
    }

    @Test
    @Tag("long")
    void connectsToZooKeeperOverTls() throws Exception {
        assertZooKeeperTls("TLSv1.2"); // the default of servers before 3.9.2
    }

    @Test
    @Tag("exhaustive")
    void connectsToZooKeeperOverTls13() throws Exception {
        assertZooKeeperTls("TLSv1.3");
    }

    private static void assertZooKeeperTls(String protocol) throws Exception {
        int port = FreePorts.take();
        // In this JVM, the client would see the server's settings: both read the same system properties.
        try (RunningPeer server = new RunningPeer("java")) {
            Files.write(
                    server.directory().resolve("zoo.cfg"),
                    List.of(
                            "dataDir=./files",
                            "admin.enableServer=false",
                            "secureClientPortAddress=127.0.0.1",
                            "secureClientPort=" + port,
                            "serverCnxnFactory=org.apache.zookeeper.server.NettyServerCnxnFactory",
                            "ssl.protocol=" + protocol,
                            "ssl.keyStore.location=" + pem("server"),
                            "ssl.trustStore.location=" + pem("client")));
            server.start(
                    () -> listens(port),
                    List.of(
                            "-XX:TieredStopAtLevel=1",
                            "-cp",
                            System.getProperty("java.class.path"),
                            ZooKeeperServerMain.class.getName(),
                            "./zoo.cfg"));
            assertMutualTlsIsEnforced("zk://127.0.0.1:" + port + "/site");
            assertIdentityIsReloaded("zk://127.0.0.1:" + port + "/site", server.directory());
            assertReconnectsWithBrokenFiles(port, server.directory());
        }
    }

    private static void assertReconnectsWithBrokenFiles(int port, Path folder) throws IOException {
        Path ca = Files.copy(pem("server"), folder.resolve("ca.pem"));
        Path identity = Files.copy(pem("client"), folder.resolve("client.pem"));
        try (FaultProxy proxy = FaultProxy.start(port);
                Store store = open("zk://127.0.0.1:" + proxy.port() + "/site?ca=" + ca + "&identity=" + identity)) {
            assertThat(store.read()).isPresent();
            Files.delete(ca);
            rewrite(store, identity, "broken");
            proxy.resetAll();
            await().ignoreExceptions()
                    .until(() -> proxy.acceptedCount() > 1 && store.read().isPresent());
        }
    }
}
