package dev.clockwise.consumers;

import static dev.clockwise.consumers.PlainApplication.dependency;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.consumers.applications.TopologyApplication;
import dev.clockwise.testkit.Resources;
import dev.clockwise.testkit.RunningPeer;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;

/** An application gets a ZooKeeper client only by adding an artifact, which works on the class path and the module path. */
class ZooKeeperApplicationTest {

    private static final String MODULE = "dev.clockwise.topology";

    /** The jars that {@code clockwise-topology} needs, without their versions. */
    private static final List<String> TOPOLOGY_JARS = List.of(
            "clockwise-topology",
            "clockwise-dialects",
            "clockwise-core",
            "hash4j",
            "jackson-core",
            "snakeyaml-engine",
            "jspecify",
            "slf4j-api");

    /** Maven's module path for an application that requires only {@code dev.clockwise.topology}. */
    private static final String REQUIRED_JARS = "(" + String.join("|", TOPOLOGY_JARS) + ")-.*";

    private static final String REQUIRED_AND_CLOCKWISE_JARS = REQUIRED_JARS + "|clockwise-.*";

    private static final String STOCK_CLIENT = "thread org.apache.zookeeper.";
    private static final String SHADED_CLIENT = "thread dev.clockwise.shaded.zookeeper.org.apache.zookeeper.";

    @RegisterExtension
    private static final Resources resources = new Resources();

    /** The URI of a topology with two nodes. The store needs TLS, so a client uses its Netty. */
    private static String store = "";

    @TempDir
    private Path directory = Path.of("");

    @BeforeAll
    static void publishTopology(@TempDir Path folder) throws Exception {
        store = TlsStores.startZooKeeper(resources.add(new RunningPeer("java")));
        Path topology =
                Files.writeString(folder.resolve("topology.yaml"), "clockwise: 1\nnodes: [{ id: a }, { id: b }]\n");
        Release.runClockwise(folder, "topology", "apply", topology.toString(), "-t", store);
    }

    @Test
    void memcachedModuleIsLightAndNamesTheMissingArtifact() throws Exception {
        PlainApplication application = build("spymemcached");
        assertThat(jarsBesideTopology(application)).containsExactlyInAnyOrder("clockwise-spymemcached", "spymemcached");
        assertThat(application.jarBytes()).isLessThan(3_500_000);

        String error = "zk://: ZooKeeper support is missing: add the dependency"
                + " dev.clockwise:clockwise-zookeeper-shaded:" + Release.VERSION + System.lineSeparator();
        assertThat(application.start(store).awaitFailure()).contains(error);
        assertThat(application.startOnModulePath(store).awaitFailure()).contains(error);
    }

    @Test
    void importsAndTheShadedRouterBringOnlyTheJarsOfTopology() throws Exception {
        assertThat(jarsBesideTopology(build("imports", "router-shaded")))
                .containsExactlyInAnyOrder("clockwise-imports", "clockwise-router-shaded");
    }

    @Test
    void routerBringsOnlyNetty42BesideTopology() throws Exception {
        PlainApplication application = build("router");
        assertThat(jarsBesideTopology(application))
                .filteredOn(jar -> !jar.startsWith("netty-"))
                .containsExactlyInAnyOrder("clockwise-router", "clockwise-wire");
        assertThat(application.jars())
                .filteredOn(jar -> jar.startsWith("netty-"))
                .isNotEmpty()
                .allMatch(jar -> jar.contains("-4.2."));
    }

    @Test
    void shadedArtifactIsOneJarThatReadsZooKeeperOnBothPaths() throws Exception {
        PlainApplication application = build("zookeeper-shaded");
        assertThat(jarsBesideTopology(application)).containsExactly("clockwise-zookeeper-shaded");
        assertReadsOnBothPaths(application, SHADED_CLIENT);
    }

    @Test
    void unshadedArtifactReadsZooKeeperOnBothPaths() throws Exception {
        assertReadsOnBothPaths(build("zookeeper"), STOCK_CLIENT);
    }

    @Test
    void shadedArtifactIsPreferredIfBothArePresent() throws Exception {
        assertReadsOnBothPaths(build("zookeeper", "zookeeper-shaded"), SHADED_CLIENT);
    }

    private PlainApplication build(String... artifacts) throws IOException, InterruptedException {
        String[] dependencies = Stream.of(artifacts)
                .map(artifact -> dependency("dev.clockwise:clockwise-" + artifact + ":" + Release.VERSION))
                .toArray(String[]::new);
        return PlainApplication.build(directory, TopologyApplication.class, "", dependencies);
    }

    private static List<String> jarsBesideTopology(PlainApplication application) {
        return application.jars().stream()
                .map(jar -> jar.replaceFirst("-[0-9].*", ""))
                .filter(jar -> !TOPOLOGY_JARS.contains(jar))
                .toList();
    }

    /** In a modular application, the artifact may be on either path. */
    private static void assertReadsOnBothPaths(PlainApplication application, String client) throws Exception {
        assertThat(application.start(store).awaitSuccess()).contains("read 2 nodes", "named module: false", client);
        for (String modularJars : List.of(REQUIRED_JARS, REQUIRED_AND_CLOCKWISE_JARS)) {
            assertThat(application.startRequiring(MODULE, modularJars, store).awaitSuccess())
                    .as("with the module path %s", modularJars)
                    .contains("read 2 nodes", "named module: true", client);
        }
    }
}
