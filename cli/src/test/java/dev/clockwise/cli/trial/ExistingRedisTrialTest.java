package dev.clockwise.cli.trial;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.Clockwise;
import dev.clockwise.testkit.Peer;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletionService;
import java.util.concurrent.ExecutorCompletionService;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/**
 * Follows docs/guides/shard-an-existing-redis.md with real applications that share one Redis: assess it, switch to a
 * router, grow to three nodes, shrink to one, and switch back. Only the port of the applications ever changes.
 */
@Tag("long")
class ExistingRedisTrialTest {
    private static final long MILLIS_BETWEEN_ROUNDS = 200;

    private final List<Application> applications = new ArrayList<>();
    private final List<RedisServer> servers = new ArrayList<>();
    private final List<ChildProcess> commands = new ArrayList<>();
    private final ExecutorService threads = Executors.newCachedThreadPool();

    @TempDir
    private Path directory;

    @AfterEach
    void tearDown() {
        threads.shutdownNow();
        applications.forEach(Application::close);
        commands.forEach(ChildProcess::close);
        servers.forEach(RedisServer::close);
    }

    @Test
    void cacheAndQueueSurviveSharding() throws Exception {
        Stream.of(Peer.python("redis"), Peer.named("node"), Peer.module("bullmq"), Peer.module("ioredis"))
                .forEach(Peer::require);
        applications.add(new CacheApplication(directory, "redis_py_cache.py"));
        applications.add(new QueueApplication(directory, "bullmq.js"));

        shardAndReturn(Map.of("page:", 1), 3);
    }

    @Test
    @Tag("exhaustive")
    void twelveApplicationsSurviveShardingTogether() throws Exception {
        Stream.of("celery", "node", "php").map(Peer::named).forEach(Peer::require);
        Stream.of("activesupport", "sidekiq").map(Peer::ruby).forEach(Peer::require);
        Stream.of("django_redis", "rq").map(Peer::python).forEach(Peer::require);
        Stream.of("bullmq", "ioredis", "connect-redis", "express-session", "redis")
                .map(Peer::module)
                .forEach(Peer::require);
        Stream.of("Cache", "Events", "Queue", "Redis")
                .forEach(name -> Peer.php("Illuminate/" + name).require());
        Peer.php("Symfony/Component/Cache").require();
        for (String script : List.of(
                "rails_cache.rb",
                "symfony-cache.php",
                "symfony-cache.php tags",
                "connect-redis.js",
                "php-sessions.php",
                "laravel.php",
                "django_cache.py")) {
            applications.add(new CacheApplication(directory, script));
        }
        for (String script : List.of("celery_jobs.py", "rq_jobs.py", "sidekiq_jobs.rb", "laravel.php", "bullmq.js")) {
            applications.add(new QueueApplication(directory, script));
        }

        shardAndReturn(Map.of("sess:", 0, "PHPREDIS_SESSION:", 2, ":1:", 1, "laravel_database_laravel_cache:", 1), 30);
    }

    /** The prefix looked safe in a sample without an invalidation, whose script deletes items that it does not declare. */
    @Test
    @Tag("exhaustive")
    void symfonysTagInvalidationStopsTheMoveThatWouldBreakIt() throws Exception {
        Peer.php("Symfony/Component/Cache").require();
        applications.add(new CacheApplication(directory, "symfony-cache.php tags"));
        servers.add(RedisServer.start());
        servers.add(RedisServer.start());
        Path topology = Files.writeString(directory.resolve("topology.yaml"), """
                clockwise: 1
                placement: { type: slots, tag: "{}", shardPrefixes: ["x7Kq+2mZb0:"], followTags: true, unshardedNode: one }
                nodes: [{ id: one, address: "%s" }]
                """.formatted(address(0)));
        Path config = Files.writeString(directory.resolve("server.yaml"), """
                clockwise: 1
                admin: { address: "127.0.0.1:0" }
                clusters: [{ name: redis, listen: "127.0.0.1:0", topology: topology.yaml }]
                """);
        ChildProcess router = startClockwise("up", "--config=" + config);
        Application symfony = applications.get(0);
        symfony.start(portIn(router.awaitLine("serving")));
        symfony.runRound();
        ChildProcess.waitUntil(
                "the record",
                () -> servers.get(0).call("HKEYS clockwise:rehearsal").contains("refused eval"));
        List<String> growth = List.of("--topology=" + topology, "--yes", "--add=two", "--address=two=" + address(1));

        assertThat(startClockwise("move", growth.toArray(String[]::new)).awaitExit(1))
                .contains("risk (rehearsal)", "--unshard x7Kq+2mZb0:");

        awaitUnderTraffic(startClockwise(
                "move",
                ChildProcess.withArguments(growth, "--unshard=x7Kq+2mZb0:").toArray(String[]::new)));
    }

    /** Runs the whole procedure. The map has the prefixes that must reach every server, each with its database. */
    private void shardAndReturn(Map<String, Integer> spreadPrefixes, int assessSeconds) throws Exception {
        for (int i = 0; i < 3; i++) {
            servers.add(RedisServer.start("--maxmemory", "100mb"));
        }
        int directPort = servers.get(0).port();
        forEachApplication(application -> {
            application.start(directPort);
            application.runRound();
            application.verify();
        });

        String report = assess(assessSeconds);
        ChildProcess router = startClockwise("up", "--config=" + directory.resolve("server.yaml"));
        int routerPort = portIn(router.awaitLine("serving"));
        String admin = "--admin=http://127.0.0.1:" + portIn(router.awaitLine(".*http://"));
        switchApplicationsTo(routerPort);

        move("--add=second,third", "--address=second=" + address(1) + ",third=" + address(2));
        for (RedisServer server : servers) {
            try (TestClient client = server.connect()) {
                for (Map.Entry<String, Integer> prefix : spreadPrefixes.entrySet()) {
                    client.call("SELECT " + prefix.getValue());
                    assertThat(client.call("KEYS " + prefix.getKey() + "*"))
                            .as(report)
                            .contains(prefix.getKey());
                }
            }
        }
        // Workers send other commands when they start and stop.
        switchApplicationsTo(routerPort);
        assertThat(awaitUnderTraffic(startClockwise("status", admin)))
                .contains("HEALTHY")
                .doesNotContain("rejected");

        move("--remove=second,third");
        switchApplicationsTo(directPort);
        assertThat(router.output()).noneMatch(line -> line.contains("rejected"));
    }

    private String assess(int seconds) throws Exception {
        return Assessments.reportOf(
                directory,
                () -> runUnderTraffic(
                        startClockwise("assess", address(0), "--out=" + directory, "--seconds=" + seconds)));
    }

    /** The throttle makes the copy phase last for several rounds. */
    private void move(String... change) throws Exception {
        List<String> options = List.of(
                "--topology=" + directory.resolve("topology.yaml"), "--yes", "--patience=10", "--throttle=400keys/s");
        ChildProcess move = startClockwise(
                "move", ChildProcess.withArguments(options, change).toArray(String[]::new));
        assertThat(awaitUnderTraffic(move)).containsPattern("Moved [1-9]");
    }

    /** Returns the output of a command that succeeds under traffic. */
    private String awaitUnderTraffic(ChildProcess command) throws Exception {
        return runUnderTraffic(command).awaitSuccess();
    }

    /** Runs all applications until a command has ended, verifies them, and returns the command. */
    private ChildProcess runUnderTraffic(ChildProcess command) throws Exception {
        forEachApplication(application -> {
            while (command.isAlive()) {
                application.runRound();
                Thread.sleep(MILLIS_BETWEEN_ROUNDS);
            }
            application.runRound();
            application.verify();
        });
        return command;
    }

    /** Restarts each application with the given port, and checks that it finds its data and its queued job. */
    private void switchApplicationsTo(int port) throws Exception {
        forEachApplication(application -> {
            application.stop();
            application.start(port);
            application.verify();
        });
    }

    private interface Step {
        void run(Application application) throws Exception;
    }

    /** Runs a step for all applications concurrently, and throws the first failure. */
    private void forEachApplication(Step step) throws Exception {
        CompletionService<Application> completions = new ExecutorCompletionService<>(threads);
        for (Application application : applications) {
            var unused = completions.submit(() -> {
                step.run(application);
                return application;
            });
        }
        for (int i = 0; i < applications.size(); i++) {
            completions.take().get();
        }
    }

    private ChildProcess startClockwise(String verb, String... arguments) throws IOException {
        List<String> command = ChildProcess.withArguments(ChildProcess.javaCommand(Clockwise.class, "-Xmx256m"), verb);
        ChildProcess process = new ChildProcess(verb, directory, ChildProcess.withArguments(command, arguments));
        commands.add(process);
        return process;
    }

    private String address(int server) {
        return "redis://127.0.0.1:" + servers.get(server).port();
    }

    private static int portIn(String line) {
        return Integer.parseInt(line.replaceFirst(".*127\\.0\\.0\\.1:(\\d+).*", "$1"));
    }
}
