package dev.clockwise.cli;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;

import dev.clockwise.Node;
import dev.clockwise.mover.traffic.Coverage;
import dev.clockwise.mover.traffic.LiveMonitor;
import dev.clockwise.mover.traffic.TrafficAnalyzer;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.testkit.Waits;
import dev.clockwise.wire.internal.reply.ClientEntry;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.io.File;
import java.io.IOException;
import java.nio.file.Files;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicLong;
import java.util.function.Supplier;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnOs;
import org.junit.jupiter.api.condition.OS;
import org.junit.jupiter.api.extension.RegisterExtension;
import tools.jackson.databind.JsonNode;

/** Tests that sampling with MONITOR does not harm a full or busy server. */
@Tag("long")
class MonitorLoadTest {

    /** MONITOR prints each of these bytes as four. */
    private static final byte[] BINARY_VALUE = new byte[100_000];

    /** This many binary values print more than the 4 MiB that a burst may start with. */
    private static final int VALUES_OVER_BUDGET = 12;

    private static final long SIGTSTP_BIT = 1L << 19;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    @Test
    void assessOverASlowLinkEvictsNothingWithoutClientCommands() throws Exception {
        RedisServer server = startCache();
        server.call("ACL SETUSER default -client");
        JsonNode report = whileWriting(server, "assess --json --seconds 3 " + slowAddress(server))
                .json();
        assertThat(info(server).number("evicted_keys")).isZero();
        assertThat(report.at("/monitor/cutShort").asBoolean()).isTrue();
        assertThat(report.get("commands").asLong()).isPositive();
        assertThat(report.get("notes").toString()).contains("The sample was cut short");
    }

    @Test
    void preflightOverASlowLinkEvictsNothing() throws Exception {
        RedisServer server = startCache();
        Files.writeString(
                fleet.topologyFile(), "clockwise: 1\nnodes: [{ id: a, address: '" + slowAddress(server) + "' }]\n");
        CommandRun run = whileWriting(
                server,
                "move -t " + fleet.topologyFile() + " --add b --address b="
                        + address(fleet.startServer().port()));
        assertThat(info(server).number("evicted_keys")).isZero();
        assertThat(run.text()).contains("was only partly sampled");
    }

    @Test
    void heavyTrafficIsSampledInBurstsAtALimitedRate() throws Exception {
        RedisServer server = fleet.startServer();
        TestClient client = fleet.add(server.connect());
        TrafficAnalyzer traffic = TrafficAnalyzer.of(null, operation -> {});
        LiveMonitor.Listener threeBursts = new LiveMonitor.Listener() {
            private int bursts;
            private int scripts;

            @Override
            public void onClients(List<ClientEntry> clients) {
                bursts++;
            }

            @Override
            public boolean continues(Duration elapsed) {
                // On a slow machine, the writer stays within the budget, so a script exceeds it every five seconds.
                if (elapsed.toSeconds() / 5 > scripts) {
                    scripts++;
                    sendScript(client, printValues(VALUES_OVER_BUDGET));
                }
                return bursts < 3 && elapsed.compareTo(Waits.TIMEOUT) < 0;
            }
        };
        Coverage coverage = whileWriting(
                server,
                () -> LiveMonitor.watch(
                        TestFleet.node("a", server.port()), TestFleet::withLongTimeouts, traffic, threeBursts));
        assertThat(coverage.bursts()).isGreaterThanOrEqualTo(3);
        assertThat(traffic.commands()).isPositive();
        // The budget is 4 MiB at the start and in each second. The last burst can overshoot it by its backlog.
        assertThat(info(server).number("total_net_output_bytes"))
                .isLessThan((coverage.duration().toSeconds() + 2) * (4 << 20) + (16 << 20));
    }

    @Test
    void monitorStartsAgainAfterOneVeryLargeValue() throws Exception {
        RedisServer server = fleet.startServer();
        server.call("CONFIG SET maxmemory " + (info(server).number("used_memory") + (2 << 20)));
        TestClient client = fleet.add(server.connect());
        LiveMonitor.Listener twoBursts = new LiveMonitor.Listener() {
            private int bursts;

            @Override
            public void onClients(List<ClientEntry> clients) {
                if (++bursts == 1) {
                    sendScript(client, "redis.call('EXISTS', string.rep('\\1', 2000000))");
                }
            }

            @Override
            public boolean continues(Duration elapsed) {
                return bursts < 2 && elapsed.compareTo(Waits.TIMEOUT) < 0;
            }
        };
        Coverage coverage = LiveMonitor.watch(
                TestFleet.node("a", server.port()),
                TestFleet::withLongTimeouts,
                TrafficAnalyzer.of(null, operation -> {}),
                twoBursts);
        assertThat(coverage.bursts()).isGreaterThanOrEqualTo(2);
    }

    @Test
    void sampleContinuesAfterAServerWithAPasswordDropsABurst() throws Exception {
        RedisServer server = fleet.startServer();
        TestClient client = fleet.add(server.connect());
        client.call("CONFIG SET requirepass secret");
        LiveMonitor.Listener twoBursts = new LiveMonitor.Listener() {
            private int bursts;

            @Override
            public void onClients(List<ClientEntry> clients) {
                if (++bursts == 1) { // most of the output is still queued when RESET logs the reader out
                    sendScript(client, printValues(100) + " redis.call('SUNION', 'a:1', 'a:2')");
                }
            }

            @Override
            public boolean continues(Duration elapsed) {
                return bursts < 2 && elapsed.compareTo(Waits.TIMEOUT) < 0;
            }
        };
        TrafficAnalyzer traffic = TrafficAnalyzer.of(null, operation -> {});

        Coverage coverage = LiveMonitor.watch(
                Node.of("a").withAddress("redis://:secret@127.0.0.1:" + server.port()),
                TestFleet::withLongTimeouts,
                traffic,
                twoBursts);

        assertThat(coverage.bursts()).isGreaterThanOrEqualTo(2);
        assertThat(coverage.isCutShort()).isTrue();
        assertThat(traffic.unseenCommands()).containsExactly("SUNION");
    }

    @Test
    void assessFailsIfACombiningCommandRanInAGap() throws Exception {
        RedisServer server = fleet.startServer();
        TestClient client = fleet.add(server.connect());
        for (int i = 0; i < 9; i++) {
            set(client, "page:" + i);
        }
        CompletableFuture<CommandRun> run = CompletableFuture.supplyAsync(
                () -> CommandRun.of("assess", "--seconds", "2", address(server.port())),
                task -> new Thread(task).start());
        boolean exceededBudget = false;
        for (int i = 0; !run.isDone(); i++) {
            boolean monitored = info(server).has("cmdstat_monitor");
            client.call("EXPIRE page:" + i % 9 + " 1000");
            client.call("SUNION x y");
            if (monitored && !exceededBudget) { // one large value causes a gap however slow this loop is
                set(client, "page:0", new byte[VALUES_OVER_BUDGET * BINARY_VALUE.length]);
                exceededBudget = true;
            }
            Thread.sleep(10);
        }

        assertThat(run.join().text()).contains("shard: independent keys", "SUNION ran in the gaps of the sample");
        assertThat(run.join().code()).isOne();
    }

    @Test
    @EnabledOnOs(OS.LINUX)
    void ctrlZIsIgnoredOnlyDuringTheSample() throws Exception {
        RedisServer server = fleet.startServer();
        long before = ignoredSignals();
        AtomicLong during = new AtomicLong();

        LiveMonitor.watch(
                TestFleet.node("a", server.port()),
                TestFleet::withLongTimeouts,
                TrafficAnalyzer.of(null, operation -> {}),
                new LiveMonitor.Listener() {
                    @Override
                    public void onClients(List<ClientEntry> clients) {}

                    @Override
                    public boolean continues(Duration elapsed) {
                        during.set(ignoredSignals());
                        return false;
                    }
                });

        assertThat(during.get() & SIGTSTP_BIT).isEqualTo(SIGTSTP_BIT);
        assertThat(ignoredSignals()).isEqualTo(before);
    }

    private static long ignoredSignals() {
        String status = Assertions.contentOf(new File("/proc/self/status"));
        return Long.parseUnsignedLong(status.replaceFirst("(?s).*SigIgn:\\s*(\\w+).*", "$1"), 16);
    }

    @Test
    void fullServerIsMonitoredOnlyIfItAlreadyEvicts() throws Exception {
        RedisServer server = fleet.startServer();
        fill(server, 400);
        server.call("CONFIG SET maxmemory 36mb");
        String assess = "assess --seconds 1 " + address(server.port());
        assertThat(CommandRun.expecting(1, assess).text())
                .contains("MONITOR was not run", "too little free memory")
                .doesNotContain("while the applications are busy");
        assertThat(info(server).has("cmdstat_monitor")).isFalse();

        server.call("CONFIG SET maxmemory-policy allkeys-lru");
        fill(server, 10);
        assertThat(CommandRun.expecting(1, assess).text()).doesNotContain("MONITOR was not run");
        assertThat(info(server).has("cmdstat_monitor")).isTrue();
    }

    private RedisServer startCache() throws Exception {
        RedisServer server = fleet.startServer("--maxmemory", "10mb", "--maxmemory-policy", "allkeys-lru");
        fill(server, 30);
        return server;
    }

    private static void fill(RedisServer server, int keys) throws IOException {
        try (TestClient client = server.connect()) {
            for (int i = 0; i < keys; i++) {
                set(client, "session:" + i);
            }
        }
    }

    private String slowAddress(RedisServer server) throws IOException {
        FaultProxy link = fleet.add(FaultProxy.start(server.port()));
        link.setFault(NetworkFault.slow(Duration.ZERO, 500_000));
        return address(link.port());
    }

    private static String address(int port) {
        return "redis://127.0.0.1:" + port;
    }

    private static InfoReply info(RedisServer server) {
        return InfoReply.parse(server.call("INFO all"));
    }

    private static CommandRun whileWriting(RedisServer server, String command) throws Exception {
        return whileWriting(server, () -> CommandRun.of(command.split(" ", -1)));
    }

    /** Runs an action while a client overwrites a few keys, up to 100 times a second. */
    private static <T> T whileWriting(RedisServer server, Supplier<T> action) throws Exception {
        try (TestClient client = server.connect()) {
            CompletableFuture<T> run = CompletableFuture.supplyAsync(action, task -> new Thread(task).start());
            for (int i = 0; !run.isDone(); i++) {
                set(client, "page:" + i % 5);
                Thread.sleep(10);
            }
            return run.join();
        }
    }

    /** Returns a script that makes MONITOR print the given number of binary values. */
    private static String printValues(int count) {
        return "for i = 1, " + count + " do redis.call('EXISTS', string.rep('\\1', " + BINARY_VALUE.length + ")) end";
    }

    /** Does not await the reply, which would lengthen the burst. */
    private static void sendScript(TestClient client, String script) {
        assertThatCode(() -> client.send("EVAL", script, "0")).doesNotThrowAnyException();
    }

    private static void set(TestClient client, String key) throws IOException {
        set(client, key, BINARY_VALUE);
    }

    private static void set(TestClient client, String key, byte[] value) throws IOException {
        assertThat(client.call("SET".getBytes(UTF_8), key.getBytes(UTF_8), value))
                .asString(UTF_8)
                .startsWith("+OK");
    }
}
