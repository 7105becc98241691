package dev.clockwise.bench.replication;

import dev.clockwise.bench.limits.Load;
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
import java.util.stream.DoubleStream;
import java.util.stream.IntStream;

/** Measures a fleet with two replicas beside one without, and Redis' own replica beside a single server. It prints Markdown. */
public final class ReplicationBench {

    private static final int SERVERS = 4;
    private static final int ZONES = 3;
    private static final int KEYS = 100_000;

    private final Path launcher;
    private final int rounds;
    private final Deque<AutoCloseable> opened = new ArrayDeque<>();

    private record Fleet(RouterProcess router, List<RedisServer> servers, Path topology) {}

    private ReplicationBench(Path launcher, int rounds) {
        this.launcher = launcher;
        this.rounds = rounds;
    }

    /**
     * Runs it.
     *
     * @param arguments the script {@code clockwise}, and the number of rounds
     */
    public static void main(String[] arguments) throws Exception {
        ReplicationBench bench = new ReplicationBench(Path.of(arguments[0]), Integer.parseInt(arguments[1]));
        try {
            bench.run();
        } finally {
            while (!bench.opened.isEmpty()) {
                bench.opened.pop().close();
            }
        }
    }

    private <T extends AutoCloseable> T own(T part) {
        opened.push(part);
        return part;
    }

    private void run() throws Exception {
        Fleet plain = fleet(SERVERS);
        Fleet replicated = replicate(fleet(SERVERS));
        RedisServer single = own(RedisServer.start());
        RedisServer primary = own(RedisServer.start("--repl-diskless-sync-delay", "0"));
        own(RedisServer.start("--replicaof", "127.0.0.1", Integer.toString(primary.port())));

        System.out.println("| who | command | pipeline | without a replica, commands a second | with one | ratio |");
        System.out.println("|---|---|--:|--:|--:|--:|");
        for (int pipeline : List.of(16, 1)) {
            Load set = sets(pipeline, false);
            SplittableRandom written = new SplittableRandom(1);
            Load get = new Load(() -> "GET key:" + written.nextInt(KEYS), 2, pipeline, false);
            compare(
                    "Clockwise | SET",
                    pipeline,
                    set,
                    plain.router().port(),
                    set,
                    replicated.router().port());
            compare(
                    "Clockwise | GET",
                    pipeline,
                    get,
                    plain.router().port(),
                    get,
                    replicated.router().port());
            compare("Redis, with `WAIT 1` | SET", pipeline, set, single.port(), sets(pipeline, true), primary.port());
        }
        System.out.println();
        System.out.println(
                "| after `kill -9` | reads | failed reads | failed writes | longest gap between writes, ms |");
        System.out.println("|---|--:|--:|--:|--:|");
        for (int victim = 0; victim < Math.min(rounds, SERVERS); victim++) {
            failOver(replicated, "server " + (victim + 1), List.of(victim));
        }
        Fleet zoned = fleet(2 * ZONES);
        replicate(
                zoned,
                "--zone",
                IntStream.range(0, 2 * ZONES)
                        .mapToObj(i -> "node-" + zoned.servers().get(i).port() + "=zone" + i % ZONES)
                        .collect(Collectors.joining(",")));
        for (int zone = 0; zone < Math.min(rounds, ZONES); zone++) {
            failOver(zoned, "zone " + (zone + 1), List.of(zone, zone + ZONES));
        }
    }

    private Fleet replicate(Fleet fleet, String... options) throws IOException, InterruptedException {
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

    private static Load sets(int pipeline, boolean wait) {
        SplittableRandom random = new SplittableRandom(1);
        return new Load(() -> "SET key:" + random.nextInt(KEYS) + " " + "x".repeat(100), 1, pipeline, wait);
    }

    private Fleet fleet(int size) throws IOException, InterruptedException {
        Path folder = own(Watchdog.ofFolder("clockwise-bench-")).folder();
        List<RedisServer> servers = new ArrayList<>();
        while (servers.size() < size) {
            servers.add(own(RedisServer.start()));
        }
        List<Integer> ports = servers.stream().map(RedisServer::port).toList();
        RouterProcess router = own(new RouterProcess(launcher, folder, ports, "--admin-port", "off", "--threads", "1"));
        return new Fleet(router, servers, folder.resolve("topology.yaml"));
    }

    /** The first round warms up, and does not count. */
    private void compare(String what, int pipeline, Load one, int onePort, Load other, int otherPort)
            throws IOException {
        int commands = pipeline == 1 ? 50_000 : 500_000;
        double[][] figures = new double[3][rounds];
        for (int round = -1; round < rounds; round++) {
            int at = Math.max(0, round);
            figures[0][at] = one.run(onePort, round < 0 ? 2 * commands : commands);
            figures[1][at] = other.run(otherPort, round < 0 ? 2 * commands : commands);
            figures[2][at] = figures[1][at] / figures[0][at];
        }
        System.out.printf(
                Locale.ROOT,
                "| %s | %d | %,.0f | %,.0f | %.2f |%n",
                what,
                pipeline,
                median(figures[0]),
                median(figures[1]),
                median(figures[2]));
    }

    private static double median(double[] figures) {
        double[] sorted = DoubleStream.of(figures).sorted().toArray();
        return (sorted[(sorted.length - 1) / 2] + sorted[sorted.length / 2]) / 2;
    }

    /** One client reads and one writes, each one key after another, while servers are killed. Then those are started again. */
    private void failOver(Fleet fleet, String name, List<Integer> victims) throws Exception {
        long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(4);
        Executor thread = task -> new Thread(task).start();
        CompletableFuture<long[]> reads = CompletableFuture.supplyAsync(() -> probe(fleet, "GET", "", end), thread);
        CompletableFuture<long[]> writes = CompletableFuture.supplyAsync(() -> probe(fleet, "SET", " v", end), thread);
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
            own(RedisServer.start(fleet.servers().get(victim).port()));
        }
        while (Files.readString(fleet.topology()).contains("missing:")) {
            Thread.sleep(100);
        }
    }

    /** Returns the commands, the failed ones, and the longest time between two good ones. */
    private static long[] probe(Fleet fleet, String command, String value, long end) {
        long[] found = new long[3];
        try (TestClient client = fleet.router().connect()) {
            for (long good = System.nanoTime(); System.nanoTime() < end; found[0]++) {
                if (client.ask(command + " key:" + found[0] % KEYS + value).startsWith("-")) {
                    found[1]++;
                } else {
                    found[2] = Math.max(found[2], System.nanoTime() - good);
                    good = System.nanoTime();
                }
            }
            return found;
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }
}
