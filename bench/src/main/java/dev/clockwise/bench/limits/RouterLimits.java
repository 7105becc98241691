package dev.clockwise.bench.limits;

import dev.clockwise.testkit.IdleClients;
import dev.clockwise.testkit.ProcessMemory;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.SlowReaders;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;

/**
 * Stress-tests {@code clockwise up} with two real servers. Prints a table with the outcome of each scenario and the
 * router's memory use.
 */
public final class RouterLimits {

    private static final int PIPELINE_DEPTH = 10_000;
    private static final int PROBE_REQUESTS = 1_000;
    private static final long MEBIBYTE = 1 << 20;

    private final RouterProcess router;

    private RouterLimits(RouterProcess router) {
        this.router = router;
    }

    /**
     * Runs the scenarios.
     *
     * @param arguments the path of the {@code clockwise} launcher, the size of the large value in MiB, the number of
     *     idle clients, the number of slow readers, the requests per slow reader, and the reply size in KiB
     */
    public static void main(String[] arguments) throws IOException, InterruptedException {
        Path directory = Files.createTempDirectory("clockwise-limits-");
        try (RedisServer first = RedisServer.start();
                RedisServer second = RedisServer.start();
                RouterProcess router =
                        new RouterProcess(Path.of(arguments[0]), directory, List.of(first.port(), second.port()))) {
            RouterLimits limits = new RouterLimits(router);
            System.out.println("| scenario | outcome | RSS afterward (MiB) | peak RSS so far (MiB) |");
            System.out.println("|---|---|---|---|");
            limits.awaitReady();
            limits.printRow("started", "–");
            limits.testDeepPipeline();
            limits.testLargeValue(Integer.parseInt(arguments[1]));
            limits.testIdleClients(Integer.parseInt(arguments[2]));
            limits.testSlowReaders(
                    Integer.parseInt(arguments[3]), Integer.parseInt(arguments[4]), Integer.parseInt(arguments[5]));
        } finally {
            Files.deleteIfExists(directory.resolve("topology.yaml"));
            Files.delete(directory);
        }
    }

    /** Waits until the router serves keys on all nodes, because a cold JVM is slow to connect. */
    private void awaitReady() throws IOException {
        String lastSummary = "";
        for (int i = 0; i < 300; i++) {
            lastSummary = measureLatency();
            if (!lastSummary.contains("**")) {
                return;
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
        }
        throw new IOException("the router is not serving requests: " + lastSummary);
    }

    private void printRow(String scenario, String outcome) throws IOException {
        ProcessMemory memory = router.memory();
        System.out.printf(
                Locale.ROOT,
                "| %s | %s | %,d | %,d |%n",
                scenario,
                outcome,
                memory.residentBytes() / MEBIBYTE,
                memory.peakBytes() / MEBIBYTE);
    }

    private static String formatMillis(long durationNanos) {
        return String.format(Locale.ROOT, "%,.1f ms", durationNanos / 1e6);
    }

    private static byte[] bytes(String text) {
        return text.getBytes(StandardCharsets.UTF_8);
    }

    /** Pipelines many commands on one connection before reading any reply. */
    private void testDeepPipeline() throws IOException {
        long startNanos = System.nanoTime();
        boolean correct = true;
        try (TestClient client = router.connect()) {
            for (int i = 0; i < PIPELINE_DEPTH; i++) {
                client.send("APPEND", "deep:" + i, "value " + i);
            }
            for (int i = 0; i < PIPELINE_DEPTH; i++) {
                correct &= client.readNumber() == ("value " + i).length();
            }
            for (int i = 0; i < PIPELINE_DEPTH; i++) {
                client.send("GET", "deep:" + i);
            }
            for (int i = 0; i < PIPELINE_DEPTH; i++) {
                correct &= Arrays.equals(client.readBytes(), bytes("value " + i));
            }
        }
        printRow(
                String.format(Locale.ROOT, "two pipelines of %,d commands", PIPELINE_DEPTH),
                (correct ? "all in order, " : "**WRONG**, ") + formatMillis(System.nanoTime() - startNanos));
    }

    /** Writes a large value and reads it back. */
    private void testLargeValue(int mebibytes) throws IOException {
        byte[] value = new byte[Math.toIntExact(mebibytes * MEBIBYTE)];
        new SplittableRandom(7).nextBytes(value);
        try (TestClient client = router.connect()) {
            long startNanos = System.nanoTime();
            client.send(TestClient.request(bytes("APPEND"), bytes("large"), value));
            boolean correct = client.readNumber() == value.length;
            long writeEndNanos = System.nanoTime();
            client.send("GET", "large");
            correct &= Arrays.equals(client.readBytes(), value);
            long readEndNanos = System.nanoTime();
            client.send("DEL", "large");
            correct &= client.readNumber() == 1;
            printRow(
                    "a value of " + mebibytes + " MiB",
                    (correct ? "equal" : "**WRONG**") + ", written in " + formatMillis(writeEndNanos - startNanos)
                            + ", read in " + formatMillis(readEndNanos - writeEndNanos));
        }
    }

    /** Measures latency and CPU use with many idle connections. */
    private void testIdleClients(int count) throws IOException, InterruptedException {
        String java = ProcessHandle.current().info().command().orElse("java");
        String classPath = Objects.requireNonNull(System.getProperty("java.class.path"));
        Process idleClients = new ProcessBuilder(
                        java, "-cp", classPath, IdleClients.class.getName(), "" + router.port(), "" + count)
                .redirectError(ProcessBuilder.Redirect.INHERIT)
                .start();
        try {
            String line = idleClients.inputReader(StandardCharsets.UTF_8).readLine();
            printRow(
                    String.format(Locale.ROOT, "%,d idle clients", count),
                    ("open".equals(line) ? "all open; " : "**WRONG**; ") + measureLatency());
            awaitStableMemory();
            long cpuNanosBefore = router.cpuTime().toNanos();
            long startNanos = System.nanoTime();
            LockSupport.parkNanos(TimeUnit.SECONDS.toNanos(5));
            long cpuPerMille = (router.cpuTime().toNanos() - cpuNanosBefore) * 1000 / (System.nanoTime() - startNanos);
            printRow(
                    "idle clients, with no requests for 5 s",
                    String.format(Locale.ROOT, "%.1f %% of one CPU core", cpuPerMille / 10.0));
        } finally {
            idleClients.getOutputStream().close();
            if (!idleClients.waitFor(20, TimeUnit.SECONDS)) {
                idleClients.destroyForcibly();
            }
        }
    }

    /** Measures the latency seen by a separate, well-behaved client. */
    private String measureLatency() throws IOException {
        long[] latencyNanos = new long[PROBE_REQUESTS];
        int errors = 0;
        String lastError = "";
        try (TestClient client = router.connect()) {
            for (int i = 0; i < PROBE_REQUESTS; i++) {
                long startNanos = System.nanoTime();
                client.send("INCRBY", "count:" + i, "1");
                try {
                    client.readNumber();
                } catch (IOException error) {
                    errors++;
                    lastError = String.valueOf(error.getMessage());
                    if (!lastError.contains("\"-")) {
                        throw error;
                    }
                }
                latencyNanos[i] = System.nanoTime() - startNanos;
            }
        }
        Arrays.sort(latencyNanos);
        String summary =
                PROBE_REQUESTS + " requests from another client: p50 " + formatMillis(latencyNanos[PROBE_REQUESTS / 2])
                        + ", p99 " + formatMillis(latencyNanos[PROBE_REQUESTS * 99 / 100]) + ", max "
                        + formatMillis(latencyNanos[PROBE_REQUESTS - 1]);
        return errors == 0 ? summary : summary + ", **" + errors + " errors**, last error: " + lastError;
    }

    /** Measures latency while other clients request large replies without reading them. */
    private void testSlowReaders(int count, int requestsPerClient, int kibibytes) throws IOException {
        try (TestClient client = router.connect()) {
            client.send(TestClient.request(bytes("APPEND"), bytes("big"), new byte[kibibytes << 10]));
            if (client.readNumber() != kibibytes << 10) {
                throw new IOException("the value was not written");
            }
        }
        String scenario = String.format(
                Locale.ROOT,
                "%,d slow readers, each with %,d requests for %,d KiB (%,d MiB in total)",
                count,
                requestsPerClient,
                kibibytes,
                ((long) count * requestsPerClient * kibibytes) >> 10);
        try (SlowReaders readers = SlowReaders.open(router.port(), count, "GET big", requestsPerClient)) {
            awaitStableMemory();
            String latency = measureLatency();
            printRow(scenario, latency);
            printRow("slow readers closed by the router", "" + readers.closedByServer());
        }
        awaitStableMemory();
        printRow("after the slow readers disconnect", measureLatency());
    }

    /** Waits until memory use has not grown for two seconds. */
    private void awaitStableMemory() throws IOException {
        long peakBytes = 0;
        for (int stablePolls = 0; stablePolls < 20; stablePolls++) {
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(100));
            long residentBytes = router.memory().residentBytes();
            if (residentBytes > peakBytes) {
                peakBytes = residentBytes;
                stablePolls = 0;
            }
        }
    }
}
