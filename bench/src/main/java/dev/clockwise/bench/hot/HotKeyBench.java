package dev.clockwise.bench.hot;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.bench.limits.Load;
import dev.clockwise.bench.limits.RouterProcess;
import dev.clockwise.local.Watchdog;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.hot.KeySamples;
import dev.clockwise.router.hot.Sampler;
import dev.clockwise.server.hot.HotKeys;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Deque;
import java.util.List;
import java.util.Locale;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/** Measures the near cache through two routers in front of four servers, and detection by itself. It prints Markdown. */
public final class HotKeyBench {

    private static final int KEYS = 10_000;
    private static final int ROUNDS = 3;
    private static final int COMMANDS = 2_000_000;
    private static final int WRITES = 1000;

    private final Deque<AutoCloseable> opened = new ArrayDeque<>();
    private final List<RedisServer> servers = new ArrayList<>();
    private final Path launcher;
    private volatile boolean over;

    private HotKeyBench(Path launcher) {
        this.launcher = launcher;
    }

    /**
     * Runs it.
     *
     * @param arguments the script {@code clockwise}
     */
    public static void main(String[] arguments) throws Exception {
        HotKeyBench bench = new HotKeyBench(Path.of(arguments[0]));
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

    private RouterProcess router(String... options) throws IOException {
        String[] all = Stream.concat(Stream.of("--admin-port", "off", "--threads", "1"), Stream.of(options))
                .toArray(String[]::new);
        Path folder = own(Watchdog.ofFolder("clockwise-bench-")).folder();
        return own(new RouterProcess(
                launcher, folder, servers.stream().map(RedisServer::port).toList(), all));
    }

    private void run() throws Exception {
        while (servers.size() < 4) {
            servers.add(own(RedisServer.start()));
        }
        RouterProcess plain = router();
        RouterProcess near = router("--near-cache");
        try (TestClient client = plain.connect()) {
            for (int i = 0; i < KEYS; i++) {
                client.ask("SET key:" + i + " 0");
            }
            client.ask("SET star 0");
        }
        SplittableRandom random = new SplittableRandom(1);
        Load load =
                new Load(() -> random.nextInt(100) == 0 ? "GET key:" + random.nextInt(KEYS) : "GET star", 2, 16, false);
        CompletableFuture<?> writer = CompletableFuture.runAsync(() -> write(plain), task -> new Thread(task).start());
        System.out.println(
                "| near cache | reads a second | commands a second at the key's node | reads for each of these |");
        System.out.println("|---|--:|--:|--:|");
        load.run(plain.port(), COMMANDS);
        load.run(near.port(), COMMANDS);
        for (int round = 0; round < ROUNDS; round++) {
            measure("off", load, plain);
            load.run(near.port(), COMMANDS / 2); // the key may have cooled
            measure("on", load, near);
        }
        over = true;
        writer.join();
        visibility(plain, near);
        detection();
    }

    /** A hundred writes a second. */
    private void write(RouterProcess router) {
        try (TestClient client = router.connect()) {
            for (long due = System.nanoTime(); !over; due += 10_000_000) {
                LockSupport.parkNanos(due - System.nanoTime());
                client.ask("INCR star");
            }
        } catch (IOException e) {
            throw new UncheckedIOException(e);
        }
    }

    private void measure(String cache, Load load, RouterProcess router) throws IOException {
        long before = commandsAtOwner();
        double rate = load.run(router.port(), COMMANDS);
        double perRead = (double) (commandsAtOwner() - before) / COMMANDS;
        System.out.printf(Locale.ROOT, "| %s | %,.0f | %,.0f | %.1f |%n", cache, rate, rate * perRead, 1 / perRead);
    }

    private long commandsAtOwner() throws IOException {
        for (RedisServer server : servers) {
            try (TestClient client = server.connect()) {
                if (client.ask("EXISTS star").startsWith(":1")) {
                    return Long.parseLong(
                            client.ask("INFO stats").replaceFirst("(?s).*total_commands_processed:(\\d+).*", "$1"));
                }
            }
        }
        throw new IOException("no server has the key");
    }

    /** From the answer to a write through one router until a read through the other shows it. The reads keep the key hot. */
    private static void visibility(RouterProcess writing, RouterProcess reading) throws IOException {
        long[] nanos = new long[WRITES];
        try (TestClient writer = writing.connect();
                TestClient reader = reading.connect()) {
            for (int i = 0; i < WRITES; i++) {
                for (long end = System.nanoTime() + 10_000_000; System.nanoTime() < end; ) {
                    reader.ask("GET star");
                }
                String value = writer.ask("INCR star").substring(1);
                long written = System.nanoTime();
                String seen = "";
                while (!seen.endsWith("\n" + value)) {
                    seen = reader.ask("GET star");
                }
                nanos[i] = System.nanoTime() - written;
            }
        }
        Arrays.sort(nanos);
        System.out.printf(
                Locale.ROOT,
                "%nA write shows through another router after %.2f ms in the median, and %.2f ms at p99.%n",
                nanos[WRITES / 2] / 1e6,
                nanos[WRITES * 99 / 100] / 1e6);
    }

    /** The work for one sample, spread over the commands between two: the key is copied, placed and sketched. */
    private static void detection() {
        Placement placement =
                Placement.of(Topology.of(SlotsRule.NATIVE, Node.of("a"), Node.of("b"), Node.of("c"), Node.of("d")));
        SplittableRandom random = new SplittableRandom(1);
        byte[][] keys = new byte[1 << 16][];
        // Zipf 1.0 over a million keys, nearly.
        Arrays.setAll(
                keys,
                i -> ("user:profile:" + (long) Math.pow(1_000_000, random.nextDouble()))
                        .getBytes(StandardCharsets.US_ASCII));
        HotKeys hot = new HotKeys(System::nanoTime);
        double[] rounds = new double[7];
        int samples = 1 << 20;
        for (int round = 0; round < rounds.length; round++) {
            long start = System.nanoTime();
            for (int i = 0; i < samples; i++) {
                byte[] key = keys[random.nextInt(keys.length)].clone();
                hot.add(key, KeySamples.Access.CACHEABLE, placement.owner(key), Sampler.GAP);
            }
            rounds[round] = (double) (System.nanoTime() - start) / samples / Sampler.GAP;
        }
        Arrays.sort(rounds);
        System.out.printf(Locale.ROOT, "Detection takes %.1f ns a command.%n", rounds[rounds.length / 2]);
    }
}
