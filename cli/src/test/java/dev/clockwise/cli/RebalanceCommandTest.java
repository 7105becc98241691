package dev.clockwise.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.withinPercentage;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.placement.SlotsRule;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.RedisListener;
import dev.clockwise.server.RedisListenerOptions;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.server.hot.HotKeyOptions;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.TopologySource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.TopologyDocument;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.RegisterExtension;
import org.junit.jupiter.api.io.TempDir;
import tools.jackson.databind.JsonNode;

/** {@code clockwise rebalance} at a real router in front of four servers, under skewed traffic. */
class RebalanceCommandTest {

    private static final int KEYS = 4000;
    private static final int PIPELINE = 100;

    @RegisterExtension
    private final TestFleet fleet = new TestFleet();

    private Path file = Path.of("");
    private Placement initialPlacement = Placement.of(Topology.of(Node.of("none")));
    private String options = "";
    private int port;
    private volatile boolean stopped;
    private CompletableFuture<?> traffic = CompletableFuture.completedFuture(null);

    @BeforeEach
    void start(@TempDir Path folder) throws Exception {
        List<Node> nodes = new ArrayList<>();
        for (String id : List.of("a", "b", "c", "d")) {
            nodes.add(Node.of(id)
                    .withAddress("redis://127.0.0.1:" + fleet.startServer().port()));
        }
        initialPlacement = Placement.of(Topology.of(SlotsRule.NATIVE, nodes));
        file = Files.writeString(
                folder.resolve("t.yaml"), TopologyDocument.write(initialPlacement.topology(), DocumentFormat.YAML));
        RedisListener listener = fleet.add(RedisListener.start(
                fleet.add(TopologySource.open(file)),
                new RedisListenerOptions(
                                new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                                1,
                                TestFleet.routerOptions("test"))
                        .withHotKeys(HotKeyOptions.DEFAULT.withNamesShown())));
        AdminServer admin =
                fleet.add(AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(listener), "1"), false));
        port = listener.address().getPort();
        options = " -t " + file + " --admin " + admin.url() + " --seconds 2";
    }

    @AfterEach
    void stop() throws Exception {
        stopped = true;
        traffic.join();
    }

    /** Increments the keys of a list in random order, again and again. No command may fail. */
    private void startTraffic(List<String> keys) {
        List<String> shuffledKeys = new ArrayList<>(keys);
        Collections.shuffle(shuffledKeys, new Random(1));
        traffic = CompletableFuture.runAsync(
                () -> {
                    try (TestClient client = new TestClient(port)) {
                        for (int at = 0; !stopped; at += PIPELINE) {
                            client.send(IntStream.range(at, at + PIPELINE)
                                    .mapToObj(i -> "INCR " + shuffledKeys.get(i % shuffledKeys.size()) + "\r\n")
                                    .collect(Collectors.joining())
                                    .getBytes(StandardCharsets.UTF_8));
                            for (int i = 0; i < PIPELINE; i++) {
                                assertThat(client.readNumber()).isPositive();
                            }
                            LockSupport.parkNanos(2_000_000);
                        }
                    } catch (IOException e) {
                        throw new UncheckedIOException(e);
                    }
                },
                task -> new Thread(task, "traffic").start());
    }

    /** Returns a workload in which each key of node a occurs {@code times} times, and every other key once. */
    private List<String> keys(int times) {
        return IntStream.range(0, KEYS)
                .mapToObj(i -> "key:" + i)
                .flatMap(key ->
                        Collections.nCopies(initialPlacement.owner(key).id().equals("a") ? times : 1, key).stream())
                .toList();
    }

    @Test
    @Tag("long")
    void aSkewedFleetEndsWithinATenthOfTheExpectedLoad() {
        startTraffic(keys(3));
        CommandRun moveRun = CommandRun.expecting(0, "rebalance" + options + " --move --yes");
        Matcher load = Pattern.compile("max/mean is ([0-9.]+) now \\(measured\\) and ([0-9.]+) after the change")
                .matcher(moveRun.text());
        assertThat(load.find()).as(moveRun.text()).isTrue();
        // Node a gets 3 of every 6 commands, which is twice the mean of four nodes.
        assertThat(Double.parseDouble(load.group(1))).isGreaterThan(1.8);
        double predictedMaxOverMean = Double.parseDouble(load.group(2));
        assertThat(predictedMaxOverMean).isLessThan(1.1);

        JsonNode reportAfterMove = CommandRun.of(("rebalance" + options + " --json").split(" ", -1))
                .json();
        assertThat(reportAfterMove.at("/load/maxOverMean").asDouble())
                .isCloseTo(predictedMaxOverMean, withinPercentage(10));
    }

    @Test
    void weightsCannotBalanceASingleHotKey() {
        startTraffic(Stream.concat(keys(1).stream(), Collections.nCopies(KEYS, "star").stream())
                .toList());
        CommandRun run = CommandRun.expecting(1, "rebalance" + options + " --move --yes");
        assertThat(run.text())
                .contains("Changing weights will not help: key star alone receives", "Split it into several keys");
        assertThat(TopologyDocument.read(file)).isEqualTo(initialPlacement.topology());
        assertThat(CommandRun.expecting(1, "check" + options).err())
                .contains("Changing weights will not help: key star");
    }

    @Test
    @Tag("long")
    void checkAndPlanTakeTheLoadFromRouters() {
        assertThat(CommandRun.expecting(2, "rebalance" + options).err())
                .contains("measure while more traffic")
                .hasLineCount(1);
        startTraffic(keys(3));
        assertThat(CommandRun.expecting(1, "check" + options).text()).contains("uneven-load", "node \"a\" takes");
        JsonNode plan = CommandRun.expecting(0, "plan" + options + " --remove a --ask none --json")
                .json();
        assertThat(plan.at("/load/nodes/0/id").asString()).isEqualTo("a");
        assertThat(plan.at("/load/nodes/0/expectedCommandsPerSecond").asDouble())
                .isZero();
        assertThat(plan.at("/load/expectedMaxOverMean").asDouble()).isLessThan(1.15);
    }
}
