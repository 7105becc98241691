package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Placement;
import dev.clockwise.Topology;
import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.Talk;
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

/** A base for tests that talk to a router, and also directly to the two servers behind it. */
@Tag("every-redis")
abstract class OnTwoServers {

    static final String OK = "+OK\r\n";
    static final String QUEUED = "+QUEUED\r\n";
    static final String NULL = "$-1\r\n";

    /** The changes that take a key from the first server to the second. */
    enum Change {
        NODE_JOINS,
        NODE_LEAVES,
        NEW_ADDRESS
    }

    @TempDir
    private Path folder = Path.of("");

    private final List<AutoCloseable> opened = new ArrayList<>();

    int firstPort;
    int secondPort;
    Talk first;
    Talk second;

    @SuppressWarnings("NullAway.Init") // each test calls route
    TestFleet fleet;

    @BeforeEach
    final void startServers() throws Exception {
        firstPort = closedLater(RedisServer.start()).port();
        secondPort = closedLater(RedisServer.start()).port();
        first = closedLater(new Talk(firstPort));
        second = closedLater(new Talk(secondPort));
    }

    @AfterEach
    final void closeAll() throws Exception {
        for (int i = opened.size() - 1; i >= 0; i--) {
            opened.get(i).close();
        }
    }

    final <T extends AutoCloseable> T closedLater(T resource) {
        opened.add(resource);
        return resource;
    }

    /** Starts the router. Its nodes are a, and b if there is a second port. */
    final void route(Integer... ports) throws Exception {
        route(Duration.ofSeconds(5), UnaryOperator.identity(), ports);
    }

    final void route(Duration replyTimeout, UnaryOperator<FleetOptions> options, Integer... ports) throws Exception {
        fleet = closedLater(TestFleet.of(folder, List.of(ports), replyTimeout, options));
    }

    final Talk client() throws IOException {
        return closedLater(fleet.talk());
    }

    /** A hash tag that this node owns when a and b are both there. It is a key too. */
    final String keyOf(String node) {
        Placement both = Placement.of(Topology.of(fleet.topology().rule(), Node.of("a"), Node.of("b")));
        for (int i = 0; ; i++) {
            if (both.owner("{" + i + "}").id().equals(node)) {
                return "{" + i + "}";
            }
        }
    }

    /** Moves the keys of b to the second server. Before, a must be the only node. */
    final void apply(Change change) throws Exception {
        Topology now = fleet.topology();
        fleet.change(
                switch (change) {
                    case NODE_JOINS -> now.plus(TestFleet.node('b', secondPort));
                    case NODE_LEAVES ->
                        now.plus(TestFleet.node('b', secondPort)).minus("a");
                    case NEW_ADDRESS -> now.with(TestFleet.node('a', secondPort));
                });
    }

    final void returnTo(Topology earlier) throws Exception {
        fleet.change(earlier.withEpoch(fleet.topology().nextEpoch()));
    }

    /** Whether the servers have this command. Redis 6.2 lacks some. */
    final boolean serversKnow(String command) throws IOException {
        return !value(second, "COMMAND INFO " + command.split(" ", 2)[0])
                .toString()
                .equals("[nil]");
    }

    static void send(Talk talk, String line) throws IOException {
        talk.send(Talk.request(Talk.words(line)));
    }

    static Value value(Talk talk, String line) throws IOException {
        return ValueParser.parse(Unpooled.wrappedBuffer(talk.ask(Talk.words(line))));
    }

    static String reply(Talk talk) throws IOException {
        return new String(talk.read(), StandardCharsets.ISO_8859_1);
    }

    /** A number from the INFO of a server; 0 if it is not there. */
    static long count(Talk server, String field) throws IOException {
        Matcher number = Pattern.compile("\n" + field + ":(?:calls=)?(\\d+)").matcher(server.ask("INFO all"));
        return number.find() ? Long.parseLong(number.group(1)) : 0;
    }

    static void awaitBlocked(Talk server, int clients) {
        eventually(() -> assertThat(count(server, "blocked_clients"))
                .as("blocked clients")
                .isEqualTo(clients));
    }

    static void eventually(ThrowingRunnable assertion) {
        await().pollInSameThread()
                .pollInterval(Duration.ofMillis(10))
                .atMost(Duration.ofSeconds(10))
                .untilAsserted(assertion);
    }
}
