package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.router.testing.MonitoredPrimary;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.OtherServers;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.function.Executable;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/**
 * Runs real client frameworks during a move, with the settings that docs/reference/choosing-keys.md recommends.
 *
 * <p>The workloads are scripts in this package's resources. For each line on standard input, a script runs one round of
 * checked operations and prints "ok". It exits if a check fails.
 */
@Tag("long")
class FrameworksTrialTest {
    private static final String LARAVEL_QUEUES = "tagPrefixes: [\"laravel_database_queues:\"]";

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private FrameworkFixture fixture = new FrameworkFixture(Path.of(""));

    @BeforeEach
    void setUp(@TempDir Path directory) {
        fixture = new FrameworkFixture(directory);
    }

    @AfterEach
    void tearDown() {
        fixture.close();
    }

    @Test
    void redisPyPipelinesWorkDuringMove() throws Throwable {
        Peer.python("redis").require();
        fixture.start("redis-py's `pipeline()`", "transactions: split");
        fixture.addNodeWhileRunning(startPythonWorkload("pipelines.py"), "KEYS count:*");
    }

    @Test
    @Tag("exhaustive")
    void djangoCacheWorksDuringMove() throws Throwable {
        Peer.python("django_redis").require();
        fixture.start("django-redis", "databases: 16", "transactions: split");
        ChildProcess django = startScript("django_cache.py", "/usr/bin/python3", "-B");
        fixture.addNodeWhileRunning(roundOf(django), "KEYS *page:*");
        assertThat(clearCache(django)).isEqualTo("left: 0 pages");
    }

    @Test
    @Tag("exhaustive")
    void laravelCacheAndQueueWorkDuringMove() throws Throwable {
        String php = requireLaravel();
        fixture.start("Laravel", "databases: 16", "transactions: split", LARAVEL_QUEUES);
        ChildProcess laravel = startScript("laravel.php", php);
        fixture.addNodeWhileRunning(roundOf(laravel), "KEYS *page:*");
        assertThat(clearCache(laravel)).isEqualTo("left: 0 pages, 20 jobs");
    }

    @Test
    @Tag("exhaustive")
    void laravelCacheStaysOutOfDatabaseZeroWithoutTheDatabasesSetting() throws Throwable {
        String php = requireLaravel();
        fixture.start("Laravel", "transactions: split", LARAVEL_QUEUES);
        ChildProcess laravel = startScript("laravel.php", php);
        laravel.writeLine("round");

        assertThat(laravel.awaitExit(255)).contains("failed: putMany");
        try (TestClient client = new TestClient(fixture.port())) {
            assertThat(client.call("KEYS *page:*")).isEqualTo("*0\r\n");
        }
    }

    @Test
    @Tag("exhaustive")
    void celeryTasksRunOnceDuringMove() throws Throwable {
        Peer.named("celery").require();
        fixture.start("Celery", "tagPrefixes: [\"celery:\", \"celery-taskset-meta-\"]");
        fixture.addNodeWhileRunning(startPythonWorkload("celery_tasks.py"), "KEYS celery:*");
    }

    @Test
    @Tag("exhaustive")
    void bullMqJobsRunOnceDuringMove() throws Throwable {
        String nodePath = nodePathFor("bullmq", "ioredis");
        fixture.start("BullMQ", "tagPrefixes: [\"bull:\"]");
        fixture.addNodeWhileRunning(startNodeWorkload("bullmq-jobs.js", nodePath), "KEYS bull:*");
    }

    @Test
    void bullMqKeepsItsAcknowledgedJobsThroughACrash() throws Throwable {
        String nodePath = nodePathFor("bullmq", "ioredis");
        fixture.start("BullMQ", "tagPrefixes: [\"bull:\"]");
        fixture.enableReplication();
        ChildProcess jobs = startScript("bullmq-crash.js", nodeCommand(nodePath));
        jobs.awaitLine("ready$");

        fixture.killOwnerOf("bull:mail:id");

        jobs.writeLine("check");
        jobs.awaitLine("ok$");
    }

    /** Calls scripts in the way that Bull does, and needs only ioredis. */
    @Test
    void ioredisScriptsFollowTheirKeys() throws Throwable {
        String nodePath = nodePathFor("ioredis");
        fixture.start("Bull", "tagPrefixes: [\"bull:\"]");
        fixture.addNodeWhileRunning(startNodeWorkload("ioredis-scripts.js", nodePath), "KEYS bull:*");
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"bull, bull:", "bee-queue, bq:"})
    void queueLosesNoJobInAFailoverOrWhenItsUnshardedKeysMove(String module, String prefix) throws Throwable {
        String nodePath = nodePathFor(module);
        MonitoredPrimary group = new MonitoredPrimary(fleet, 60_000);
        RedisServer oldPrimary = group.primary();
        // The server has the scripts from before the router, and its replicas do not.
        try (ChildProcess direct = startScript(module + "-jobs.js", oldPrimary.port(), nodeCommand(nodePath))) {
            roundOf(direct).execute();
            Waits.until(() -> oldPrimary.call("LLEN " + prefix + "mail:active").equals(":0\r\n"));
        }
        fixture.startUnsharded(Objects.requireNonNull(group.node("existing").address()));
        ChildProcess queue = startScript(module + "-jobs.js", nodeCommand(nodePath));
        Executable round = roundOf(queue);
        Executable failoverRound = roundOf(queue, "failover");
        round.execute();

        group.failOver();
        do {
            failoverRound.execute();
        } while (group.primary().equals(oldPrimary));
        // Sentinel disconnects all clients of a server when it demotes it.
        await().ignoreExceptionsInstanceOf(UncheckedIOException.class)
                .until(() -> oldPrimary.call("ROLE").contains("connected"));
        failoverRound.execute();

        fixture.moveUnshardedKeysWhileRunning(round, "KEYS " + prefix + "*");
    }

    @ParameterizedTest
    @Tag("exhaustive")
    @CsvSource({"Bull, bull, bull:", "Bee-Queue, bee-queue, bq:"})
    void queueLosesNoJobWhenANodeIsAdded(String name, String module, String prefix) throws Throwable {
        String nodePath = nodePathFor(module);
        fixture.start(name, "tagPrefixes: [\"" + prefix + "\"]");
        fixture.addNodeWhileRunning(startNodeWorkload(module + "-jobs.js", nodePath), "KEYS " + prefix + "*");
    }

    @Test
    @Tag("exhaustive")
    void socketIoBroadcastsArriveOnceDuringMove() throws Throwable {
        String nodePath = nodePathFor("socket.io", "socket.io-client", "@socket.io/redis-adapter", "ioredis");
        fixture.start("socket.io with its Redis adapter");
        fixture.addNodeWhileRunning(startNodeWorkload("socket-io.js", nodePath), "PUBSUB CHANNELS socket.io-request*");
    }

    @Test
    @Tag("exhaustive")
    void redisCliFindsBigKeysDuringMove() throws Throwable {
        String cli = OtherServers.redis8().path().resolveSibling("redis-cli").toString();
        fixture.start("`redis-cli --bigkeys`");
        try (TestClient client = new TestClient(fixture.port())) {
            assertThat(client.call("RPUSH big:list" + " x".repeat(500))).isEqualTo(":500\r\n");
            assertThat(client.call("SET big:string " + "x".repeat(9000))).startsWith("+OK");
        }
        List<String> command = List.of(cli, "-h", "127.0.0.1", "-p", "" + fixture.port(), "--bigkeys");
        fixture.addNodeWhileRunning(
                () -> assertThat(fixture.startProcess("redis-cli", command).awaitSuccess())
                        .containsPattern("Biggest +list found \"big:list\" has 500 items")
                        .containsPattern("Biggest +string found \"big:string\" has 9000 bytes"),
                "KEYS big:*");
    }

    /** Returns the PHP interpreter. */
    private static String requireLaravel() {
        List.of("Cache", "Queue", "Redis")
                .forEach(name -> Peer.php("Illuminate/" + name).require());
        return Peer.named("php").require().toString();
    }

    /** Makes a script clear its cache, checks that database 0 keeps its other keys, and returns the script's report. */
    private String clearCache(ChildProcess script) throws Exception {
        script.writeLine("clear");
        String report = script.awaitLine("left: ");
        try (TestClient client = new TestClient(fixture.port())) {
            assertThat(client.call("KEYS filler:*")).startsWith("*" + FrameworkFixture.FILLER_KEYS + "\r\n");
        }
        return report;
    }

    /** Returns a NODE_PATH that contains the given packages. */
    private static String nodePathFor(String... names) {
        List.of(names).forEach(name -> Peer.module(name).require());
        return Peer.nodePath();
    }

    private Executable startPythonWorkload(String script) throws Exception {
        return startWorkload(script, ApplicationScripts.pythonFor(script), "-B");
    }

    private Executable startNodeWorkload(String script, String nodePath) throws Exception {
        return startWorkload(script, nodeCommand(nodePath));
    }

    private static String[] nodeCommand(String nodePath) {
        return new String[] {
            "env", "NODE_PATH=" + nodePath, Peer.named("node").require().toString()
        };
    }

    private ChildProcess startScript(String script, String... interpreter) throws Exception {
        return startScript(script, fixture.port(), interpreter);
    }

    private ChildProcess startScript(String script, int port, String... interpreter) throws Exception {
        Path file =
                Path.of(Objects.requireNonNull(getClass().getResource(script)).toURI());
        return fixture.startProcess(
                script, ChildProcess.withArguments(List.of(interpreter), file.toString(), "" + port));
    }

    /** Starts a script, and returns an action that makes it run one round. */
    private Executable startWorkload(String script, String... interpreter) throws Exception {
        return roundOf(startScript(script, interpreter));
    }

    private static Executable roundOf(ChildProcess process) {
        return roundOf(process, "round");
    }

    private static Executable roundOf(ChildProcess process, String inputLine) {
        return () -> {
            assertThat(process.isAlive()).as("%s", process).isTrue();
            process.writeLine(inputLine);
            process.awaitLine("ok$");
        };
    }
}
