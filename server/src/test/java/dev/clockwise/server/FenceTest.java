package dev.clockwise.server;

import dev.clockwise.router.protocol.Ask;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.router.Router;
import dev.clockwise.router.protocol.Fence;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Talk;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.FileStore;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A fence keeps out a router that missed a change, and no other. */
@Tag("every-redis")
class FenceTest {
    private static final String OK = "+OK\r\n";

    @TempDir
    private Path folder = Path.of("");

    private final RedisServer node = RedisServer.start();
    private final Talk direct = node.connect();

    FenceTest() throws IOException, InterruptedException {}

    @AfterEach
    void stop() throws IOException {
        direct.close();
        node.close();
    }

    static void setFence(Talk server, long version) throws IOException {
        put(server, Fence.text(version, server.ask("INFO server").replaceAll("(?s).*run_id:(\\w+).*", "$1")));
    }

    private static void put(Talk server, String value) throws IOException {
        server.send(Talk.request(Ask.bytes("SET"), Ask.bytes(Fence.KEY), Ask.bytes(value)));
        assertThat(server.read()).isEqualTo(Ask.bytes(OK));
    }

    private Path write(long epoch) throws IOException {
        return write(Topology.of(TestFleet.node('a', node.port())).withEpoch(epoch));
    }

    private Path write(Topology topology) throws IOException {
        return Files.writeString(
                folder.resolve("topology.yaml"), TopologyDocument.write(topology, DocumentFormat.YAML));
    }

    /** A source at epoch 3 that does not notice changes by itself. */
    private StoreSource source() throws IOException {
        return StoreSource.builder(new FileStore(write(3), Duration.ofDays(1), null))
                .open();
    }

    private static String set(Router router) {
        return router.set("k", "1")
                .handle((done, problem) -> problem == null ? OK : problem.toString())
                .join();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET KEY 999", "SET KEY word", "SET KEY -1", "SET KEY 99999999999999999999", "RPUSH KEY 7"})
    void aFalseFenceIsCorrected(String command) throws Exception {
        direct.ask(command.replace("KEY", Fence.KEY));
        try (StoreSource source = source();
                Router router = Router.connect(source)) {
            assertThat(set(router)).isEqualTo(OK);
            assertThat(direct.ask("GET " + Fence.KEY)).isEqualTo("$1\r\n3\r\n");
        }
    }

    @ParameterizedTest
    @ValueSource(strings = {"7", "999", "word"})
    void aRouterThatMissedAChangeStaysOutUntilItHasCaughtUp(String fence) throws Exception {
        direct.ask("SET " + Fence.KEY + " " + fence);
        try (StoreSource source = source()) {
            write(Topology.of(Node.of("a").withAddress("http://127.0.0.1:1"))
                    .withEpoch(7)); // the router cannot follow this
            try (Router router = Router.connect(source)) {
                assertThat(set(router))
                        .contains("NODEDOWN", "it is fenced at version 7, and this router knows version 3 only");
                assertThat(direct.ask("GET " + Fence.KEY)).isEqualTo("$1\r\n7\r\n");
                write(8);
                await().untilAsserted(() -> assertThat(set(router)).isEqualTo(OK));
            }
        }
    }

    @Test
    void theFenceHoldsIfTheSourceCannotBeRead() throws Exception {
        direct.ask("SET " + Fence.KEY + " 9");
        try (StoreSource source = source()) {
            Files.delete(write(3));
            try (Router router = Router.connect(source)) {
                assertThat(set(router)).contains("it is fenced at version 9");
                assertThat(direct.ask("GET " + Fence.KEY)).isEqualTo("$1\r\n9\r\n");
            }
        }
    }

    @Test
    void theFenceHoldsAgainstAConfigMapBecauseThatMayBeLate() throws Exception {
        direct.ask("SET " + Fence.KEY + " 9");
        Path mounted = Files.createSymbolicLink(folder.resolve("..data"), Files.createDirectory(folder.resolve("..1")));
        Path file = Files.move(write(3), mounted.resolve("topology.yaml"));
        try (StoreSource source = StoreSource.builder(new FileStore(file)).open();
                Router router = Router.connect(source)) {
            assertThat(set(router)).contains("it is fenced at version 9");
        }
    }
}
