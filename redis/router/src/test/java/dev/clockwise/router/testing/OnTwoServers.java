package dev.clockwise.router.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.fence.Fence;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.resp.Value;
import dev.clockwise.wire.resp.ValueParser;
import io.netty.buffer.Unpooled;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.awaitility.core.ThrowingRunnable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.io.TempDir;

/** Base class for tests that use a router and direct connections to its two servers. */
@Tag("every-redis")
public abstract class OnTwoServers {

    protected static final String OK = "+OK\r\n";
    protected static final String QUEUED = "+QUEUED\r\n";
    protected static final String NULL = "$-1\r\n";

    /** Topology changes that move a key from the first server to the second. */
    public enum Change {
        NODE_JOINS,
        NODE_LEAVES,
        NEW_ADDRESS
    }

    @TempDir
    private Path folder = Path.of("");

    private final List<AutoCloseable> opened = new ArrayList<>();

    protected int firstPort;
    protected int secondPort;
    protected TestClient first;
    protected TestClient second;

    @SuppressWarnings("NullAway.Init") // each test calls route
    protected TestFleet fleet;

    @BeforeEach
    final void startServers() throws Exception {
        firstPort = closedLater(RedisServer.start()).port();
        secondPort = closedLater(RedisServer.start()).port();
        first = closedLater(new TestClient(firstPort));
        second = closedLater(new TestClient(secondPort));
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    protected final <T extends AutoCloseable> T closedLater(T resource) {
        opened.add(resource);
        return resource;
    }

    /** Starts the router. Its nodes are a, and b if there is a second port. */
    protected final void route(Integer... ports) throws Exception {
        route(Duration.ofSeconds(5), UnaryOperator.identity(), ports);
    }

    protected final void route(Duration replyTimeout, UnaryOperator<FleetOptions> options, Integer... ports)
            throws Exception {
        fleet = closedLater(TestFleet.of(folder, List.of(ports), replyTimeout, options));
    }

    protected final TestClient client() throws IOException {
        return closedLater(fleet.openClient());
    }

    /** Returns a hash tag, usable as a key or a key prefix, that the node owns in a topology of a and b. */
    protected final String keyOf(String node) {
        Placement both = Placement.of(Topology.of(fleet.topology().rule(), Node.of("a"), Node.of("b")));
        for (int i = 0; ; i++) {
            if (both.owner("{" + i + "}").id().equals(node)) {
                return "{" + i + "}";
            }
        }
    }

    /** Assigns the keys of b to the second server without copying them. Node a must be the only node so far. */
    protected final void apply(Change change) throws Exception {
        Topology now = fleet.topology();
        fleet.change(
                switch (change) {
                    case NODE_JOINS -> now.plus(TestFleet.node('b', secondPort));
                    case NODE_LEAVES ->
                        now.plus(TestFleet.node('b', secondPort)).minus("a");
                    case NEW_ADDRESS -> now.with(TestFleet.node('a', secondPort));
                });
    }

    protected final void returnTo(Topology earlier) throws Exception {
        fleet.change(earlier.withEpoch(fleet.topology().nextEpoch()));
    }

    /** Whether the servers have this command. Redis 6.2 lacks some. */
    protected final boolean serversKnow(String command) throws IOException {
        return !value(second, "COMMAND INFO " + command.split(" ", 2)[0])
                .toString()
                .equals("[nil]");
    }

    protected static void send(TestClient connection, String line) throws IOException {
        connection.send(TestClient.request(TestClient.splitArguments(line)));
    }

    protected static Value value(TestClient connection, String line) throws IOException {
        return ValueParser.parse(Unpooled.wrappedBuffer(connection.call(TestClient.splitArguments(line))));
    }

    protected static String reply(TestClient connection) throws IOException {
        return new String(connection.read(), StandardCharsets.ISO_8859_1);
    }

    /** Returns a numeric INFO field or a command's call count, or 0 if it is absent. */
    public static long count(TestClient server, String field) throws IOException {
        Matcher number = Pattern.compile("\n" + field + ":(?:calls=)?(\\d+)").matcher(server.call("INFO all"));
        return number.find() ? Long.parseLong(number.group(1)) : 0;
    }

    protected static void awaitBlocked(TestClient server, int clients) {
        eventually(() -> assertThat(count(server, "blocked_clients"))
                .as("blocked clients")
                .isEqualTo(clients));
    }

    public static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(10))
                .untilAsserted(assertion);
    }

    /** Writes a valid fence with the given version. */
    public static void setFence(TestClient server, long version) throws IOException {
        server.send(
                "SET",
                Fence.KEY,
                Fence.encode(version, server.call("INFO server").replaceAll("(?s).*run_id:(\\w+).*", "$1")));
        assertThat(reply(server)).isEqualTo(OK);
    }
}
