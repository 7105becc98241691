package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.TestClient;
import java.io.File;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;

/**
 * Real software with the settings of docs/reference/frameworks.md, during a move. A script runs one round for each line of its
 * input. It then prints "ok", or ends with an error.
 */
@Tag("long")
class FrameworksTrialTest {

    private GrowingFleet fleet = new GrowingFleet(Path.of(""));

    @BeforeEach
    void prepare(@TempDir Path temporary) {
        fleet = new GrowingFleet(temporary);
    }

    @AfterEach
    void end() {
        fleet.close();
    }

    @Test
    void redisPy() throws Throwable {
        Peer.python("redis").require();
        fleet.start("redis-py's `pipeline()`", "transactions: split");
        fleet.growDuring(python("pipelines.py"), "KEYS count:*");
    }

    @Test
    @Tag("exhaustive")
    void djangoRedis() throws Throwable {
        Peer.python("django_redis").require();
        fleet.start("django-redis", "transactions: split");
        fleet.growDuring(python("django_cache.py"), "KEYS *page:*");
    }

    @Test
    @Tag("exhaustive")
    void celery() throws Throwable {
        Peer.python("celery").require();
        fleet.start("Celery", "tagPrefixes: [\"celery:\", \"celery-taskset-meta-\"]");
        fleet.growDuring(python("celery_tasks.py"), "KEYS celery:*");
    }

    @Test
    @Tag("exhaustive")
    void bullMq() throws Throwable {
        String modules = modules("bullmq", "ioredis");
        fleet.start("BullMQ", "tagPrefixes: [\"bull:\"]");
        fleet.growDuring(node("bullmq-jobs.js", modules), "KEYS bull:*");
    }

    @Test
    void bullMqKeepsItsAcknowledgedJobsThroughACrash() throws Throwable {
        String modules = modules("bullmq", "ioredis");
        fleet.start("BullMQ", "tagPrefixes: [\"bull:\"]");
        fleet.replicate();
        Program jobs = run(
                "bullmq-crash.js",
                "env",
                "NODE_PATH=" + modules,
                Peer.named("node").require().toString());
        jobs.awaitLine("ready$");

        fleet.killOwnerOf("bull:mail:id");

        jobs.report("check");
        jobs.awaitLine("ok$");
    }

    @Test
    @Tag("exhaustive")
    void socketIo() throws Throwable {
        String modules = modules("socket.io", "socket.io-client", "@socket.io/redis-adapter", "ioredis");
        fleet.start("socket.io with its Redis adapter", "subscribers: exact");
        fleet.growDuring(node("socket-io.js", modules), "PUBSUB CHANNELS socket.io-request*");
    }

    @Test
    @Tag("exhaustive")
    void bigKeysOfRedisCli8() throws Throwable {
        String cli = OtherServers.redis8().path().resolveSibling("redis-cli").toString();
        fleet.start("`redis-cli --bigkeys`");
        try (TestClient client = new TestClient(fleet.port())) {
            assertThat(client.call("RPUSH big:list" + " x".repeat(500))).isEqualTo(":500\r\n");
            assertThat(client.call("SET big:string " + "x".repeat(9000))).startsWith("+OK");
        }
        List<String> command = List.of(cli, "-h", "127.0.0.1", "-p", "" + fleet.port(), "--bigkeys");
        fleet.growDuring(
                () -> assertThat(fleet.run("redis-cli", command).awaitSuccess())
                        .containsPattern("Biggest +list found \"big:list\" has 500 items")
                        .containsPattern("Biggest +string found \"big:string\" has 9000 bytes"),
                "KEYS big:*");
    }

    /** The NODE_PATH that has these packages. */
    private static String modules(String... names) {
        List<String> folders = new ArrayList<>();
        for (String name : names) {
            String path = Peer.module(name).require().toString();
            folders.add(path.substring(0, path.length() - name.length()));
        }
        return String.join(File.pathSeparator, folders);
    }

    private Executable python(String script) throws Exception {
        return rounds(script, "/usr/bin/python3", "-B");
    }

    private Executable node(String script, String modules) throws Exception {
        return rounds(
                script,
                "env",
                "NODE_PATH=" + modules,
                Peer.named("node").require().toString());
    }

    private Program run(String script, String... interpreter) throws Exception {
        Path file =
                Path.of(Objects.requireNonNull(getClass().getResource(script)).toURI());
        return fleet.run(script, Program.with(List.of(interpreter), file.toString(), "" + fleet.port()));
    }

    private Executable rounds(String script, String... interpreter) throws Exception {
        Program program = run(script, interpreter);
        return () -> {
            assertThat(program.isAlive()).as("%s", program).isTrue();
            program.report("round");
            program.awaitLine("ok$");
        };
    }
}
