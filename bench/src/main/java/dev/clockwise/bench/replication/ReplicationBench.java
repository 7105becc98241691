package dev.clockwise.bench.replication;

import dev.clockwise.bench.Series;
import dev.clockwise.bench.limits.LoadGenerator;
import dev.clockwise.bench.limits.RouterProcess;
import dev.clockwise.local.Watchdog;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.Executor;
import java.util.concurrent.TimeUnit;
import java.util.stream.Collectors;
import java.util.stream.IntStream;

/**
 * Measures the throughput cost and failover time of Clockwise's replication, and compares the cost with native Redis
 * replication. Prints Markdown.
 */
public final class ReplicationBench {

    private static final int SERVERS = 4;
    private static final int ZONES = 3;
    private static final int KEYS = 100_000;

    private final Path launcher;
    private final int rounds;
    private final Deque<AutoCloseable> resources = new ArrayDeque<>();

    private record Fleet(RouterProcess router, List<RedisServer> servers, Path topology) {}

    private ReplicationBench(Path launcher, int rounds) {
        this.launcher = launcher;
        this.rounds = rounds;
    }

    /**
     * Runs the benchmark.
     *
     * @param arguments the path of the {@code clockwise} launcher, and the number of rounds
     */
    public static void main(String[] arguments) throws Exception {
        ReplicationBench bench = new ReplicationBench(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        try {
            bench.run();
        } finally {
            while (!bench.resources.isEmpty()) {
                bench.resources.pop().close();
            }
        }
    }

    private <T extends AutoCloseable> T closeLater(T resource) {
        resources.push(resource);
        return resource;
    }

    private void run() throws Exception {
        Fleet unreplicated = startFleet(SERVERS);
        Fleet replicated = enableReplication(startFleet(SERVERS));
        RedisServer single = closeLater(RedisServer.start());
        RedisServer primary = closeLater(RedisServer.start("--repl-diskless-sync-delay", "0"));
        closeLater(RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port())));

        System.out.println(
                "| system | command | pipeline depth | commands/s without a replica | commands/s with a replica | ratio |");
        System.out.println("|---|---|--:|--:|--:|--:|");
        for (int pipelineDepth : List.of(16, 1)) {
            LoadGenerator setLoad = newSetLoad(pipelineDepth, false);
            SplittableRandom random = new SplittableRandom(1);
            LoadGenerator getLoad = new LoadGenerator(() -> "GET key:" + random.nextInt(KEYS), 2, pipelineDepth, false);
            compareThroughput(
                    "Clockwise | SET",
                    pipelineDepth,
                    setLoad,
                    unreplicated.router().port(),
                    setLoad,
                    replicated.router().port());
            for (String write : List.of("SET expiring:# VALUE EX 3600", "HSET hash:# a 1 b 2 c VALUE")) {
                LoadGenerator load = new LoadGenerator(
                        () -> write.replace("#", Integer.toString(random.nextInt(KEYS)))
                                .replace("VALUE", "x".repeat(write.startsWith("SET") ? 100 : 40)),
                        1,
                        pipelineDepth,
                        false);
                compareThroughput(
                        "Clockwise | " + write,
                        pipelineDepth,
                        load,
                        unreplicated.router().port(),
                        load,
                        replicated.router().port());
            }
            compareThroughput(
                    "Clockwise | GET",
                    pipelineDepth,
                    getLoad,
                    unreplicated.router().port(),
                    getLoad,
                    replicated.router().port());
            compareThroughput(
                    "Redis, with `WAIT 1` | SET",
                    pipelineDepth,
                    setLoad,
                    single.port(),
                    newSetLoad(pipelineDepth, true),
                    primary.port());
        }
        printCostBySize(unreplicated, replicated);
        System.out.println();
        System.out.println(
                "| after `kill -9` | reads | failed reads | failed writes | longest gap between writes, ms |");
        System.out.println("|---|--:|--:|--:|--:|");
        for (int victim = 0; victim < Math.min(rounds, SERVERS); victim++) {
            measureFailover(replicated, "server " + (victim + 1), List.of(victim));
        }
        Fleet zoned = startFleet(2 * ZONES);
        enableReplication(
                zoned,
                "--zone",
                IntStream.range(0, 2 * ZONES)
                        .mapToObj(i -> "node-" + zoned.servers().get(i).port() + "=zone" + i % ZONES)
                        .collect(Collectors.joining(",")));
        for (int zone = 0; zone < Math.min(rounds, ZONES); zone++) {
            measureFailover(zoned, "zone " + (zone + 1), List.of(zone, zone + ZONES));
        }
    }

    private Fleet enableReplication(Fleet fleet, String... options) throws IOException, InterruptedException {
        List<String> command = new ArrayList<>(
                List.of(launcher.toString(), "move", "-t", fleet.topology().toString(), "--replicas", "2", "--yes"));
        command.addAll(List.of(options));
        Process move = new ProcessBuilder(command)
                .redirectOutput(ProcessBuilder.Redirect.DISCARD)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        if (move.waitFor() != 0) {
            throw new IOException("move --replicas 2 failed");
        }
        return fleet;
    }

    private static LoadGenerator newSetLoad(int pipelineDepth, boolean waitForReplica) {
        SplittableRandom random = new SplittableRandom(1);
        return new LoadGenerator(
                () -> "SET key:" + random.nextInt(KEYS) + " " + "x".repeat(100), 1, pipelineDepth, waitForReplica);
    }

    private Fleet startFleet(int size) throws IOException, InterruptedException {
        Path directory = closeLater(Watchdog.forDirectory("clockwise-bench-")).directory();
        List<RedisServer> servers = new ArrayList<>();
        while (servers.size() < size) {
            servers.add(closeLater(RedisServer.start()));
        }
        List<Integer> ports = servers.stream().map(RedisServer::port).toList();
        RouterProcess router =
                closeLater(new RouterProcess(launcher, directory, ports, "--admin-port", "off", "--threads", "1"));
        return new Fleet(router, servers, directory.resolve("topology.yaml"));
    }

    /** Prints the median throughput of both setups and their ratio, after one warmup round. */
    private void compareThroughput(
            String label,
            int pipelineDepth,
            LoadGenerator baseline,
            int baselinePort,
            LoadGenerator replicated,
            int replicatedPort)
            throws IOException {
        int commands = pipelineDepth == 1 ? 40_000 : 300_000;
        baseline.run(baselinePort, 2 * commands);
        replicated.run(replicatedPort, 2 * commands);
        Series without = new Series();
        Series with = new Series();
        for (int round = 0; round < rounds; round++) {
            without.add(baseline.run(baselinePort, commands));
            with.add(replicated.run(replicatedPort, commands));
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %d | %,.0f | %,.0f | %.2f |%n",
                label,
                pipelineDepth,
                without.median(),
                with.median(),
                with.dividedBy(without).median());
    }

    private static void printCostBySize(Fleet unreplicated, Fleet replicated) throws IOException {
        System.out.printf(
                Locale.ROOT,
                "%n| hash fields | server CPU per HSET without a replica, µs | with a replica, µs | ratio |%n|--:|--:|--:|--:|%n");
        for (int fields : List.of(10, 100, 1000, 10_000)) {
            double without = serverMicrosPerWrite(unreplicated, fields);
            double with = serverMicrosPerWrite(replicated, fields);
            System.out.printf(Locale.ROOT, "| %,d | %.0f | %,.0f | %.0f |%n", fields, without, with, with / without);
        }
    }

    /** Updates one field of a hash for three seconds, one write at a time, so that no two writes share a copy. */
    private static double serverMicrosPerWrite(Fleet fleet, int fields) throws IOException {
        try (TestClient client = fleet.router().connect()) {
            client.call(IntStream.range(0, fields)
                    .mapToObj(i -> " field:" + i + " value:" + i)
                    .collect(Collectors.joining("", "HSET sized", "")));
            long beforeNanos = serverCpuNanos(fleet);
            int writes = 0;
            for (long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(3); System.nanoTime() < end; writes++) {
                String reply = client.call("HSET sized field:0 " + writes);
                if (!reply.equals(":0\r\n")) {
                    throw new IOException("unexpected reply to HSET: " + reply);
                }
            }
            return (serverCpuNanos(fleet) - beforeNanos) / 1e3 / writes;
        }
    }

    private static long serverCpuNanos(Fleet fleet) {
        return fleet.servers().stream()
                .mapToLong(server ->
                        server.process().info().totalCpuDuration().orElseThrow().toNanos())
                .sum();
    }

    /**
     * Kills servers while one client is reading and another is writing, prints the impact, and restarts the servers.
     */
    private void measureFailover(Fleet fleet, String name, List<Integer> victims) throws Exception {
        long deadlineNanos = System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
        Executor threadPerTask = task -> new Thread(task).start();
        CompletableFuture<long[]> reads =
                CompletableFuture.supplyAsync(() -> probe(fleet, "GET", "", deadlineNanos), threadPerTask);
        CompletableFuture<long[]> writes =
                CompletableFuture.supplyAsync(() -> probe(fleet, "SET", " v", deadlineNanos), threadPerTask);
        Thread.sleep(1000);
        victims.forEach(victim -> fleet.servers().get(victim).process().destroyForcibly());
        System.out.printf(
                Locale.ROOT,
                "| %s | %,d | %d | %d | %.0f |%n",
                name,
                reads.join()[0],
                reads.join()[1],
                writes.join()[1],
                writes.join()[2] / 1e6);
        for (int victim : victims) {
            closeLater(RedisServer.start(fleet.servers().get(victim).port()));
        }
        while (Files.readString(fleet.topology()).contains("missing:")) {
            Thread.sleep(100);
        }
    }

    /**
     * Sends commands until the deadline. Returns the total count, the failure count, and the longest gap between
     * successes in nanoseconds.
     */
    private static long[] probe(Fleet fleet, String command, String value, long deadlineNanos) {
        long[] stats = new long[3];
        try (TestClient client = fleet.router().connect()) {
            for (long lastSuccessNanos = System.nanoTime(); System.nanoTime() < deadlineNanos; stats[0]++) {
                if (client.call(command + " key:" + stats[0] % KEYS + value).startsWith("-")) {
                    stats[1]++;
                } else {
                    stats[2] = Math.max(stats[2], System.nanoTime() - lastSuccessNanos);
                    lastSuccessNanos = System.nanoTime();
                }
            }
            return stats;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
