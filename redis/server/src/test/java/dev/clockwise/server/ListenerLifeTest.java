package dev.clockwise.server;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.fleet.FleetOptions;
import dev.clockwise.router.node.NodeOptions;
import dev.clockwise.router.testing.OnTwoServers;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.server.admin.AdminContext;
import dev.clockwise.server.admin.AdminServer;
import dev.clockwise.server.admin.http.AdminOptions;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.topology.StoreSource;
import dev.clockwise.topology.document.DocumentFormat;
import dev.clockwise.topology.document.Revision;
import dev.clockwise.topology.document.TopologyDocument;
import dev.clockwise.topology.file.FileStore;
import java.io.IOException;
import java.net.InetAddress;
import java.net.InetSocketAddress;
import java.net.URI;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.net.http.HttpResponse;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** What the listener and its admin do during a move, in which b joins a, and at their end. */
class ListenerLifeTest extends OnTwoServers {

    private TestServer server;
    private TestClient client;
    private String moves;

    @BeforeEach
    void start(@TempDir Path own) throws Exception {
        server = closedLater(TestServer.of(own, List.of(firstPort)));
        fleet = server;
        client = client();
        moves = keyOf("b");
    }

    private Revision copying() {
        return fleet.revision().thenCopying(fleet.topology().plus(TestFleet.node('b', secondPort)));
    }

    private Revision overdue() {
        return copying().thenHolding(Instant.EPOCH);
    }

    private void switchOver() throws Exception {
        fleet.serve(fleet.revision().then(fleet.revision().next().orElseThrow()));
    }

    @Test
    void aHeldCommandIsCounted() throws Exception {
        fleet.serve(copying().thenHolding(Instant.MAX));
        send(client, "INCR " + moves);
        eventually(() -> assertThat(fleet.requests()).isOne());
        switchOver();
        assertThat(reply(client)).isEqualTo(":1\r\n");
        assertThat(server.get("/metrics").body()).contains("clockwise_move_waits_total{cluster=\"redis\"} 1.0");
    }

    @Test
    void routerStartedDuringHoldItCannotEndRepliesTryAgain(@TempDir Path own) throws Exception {
        Path file = Files.writeString(own.resolve("t.yaml"), TopologyDocument.write(overdue(), DocumentFormat.YAML));
        StoreSource readOnly = closedLater(StoreSource.builder(new FileStore(file))
                .check(revision -> {
                    if (revision.next().isEmpty()) {
                        throw new IllegalArgumentException("no right to write");
                    }
                })
                .open());
        RedisListener late = closedLater(RedisListener.start(
                readOnly,
                new RedisListenerOptions(
                        new InetSocketAddress(InetAddress.getLoopbackAddress(), 0),
                        1,
                        FleetOptions.of(NodeOptions.of("late").withReplyTimeout(Duration.ofMillis(200))))));
        TestClient talk = closedLater(new TestClient(late.address().getPort()));

        assertThat(talk.call("INCR " + moves)).startsWith("-TRYAGAIN");
        assertThat(talk.call("FLUSHALL")).startsWith("-TRYAGAIN");
        AdminServer admin =
                closedLater(AdminServer.start(AdminOptions.loopback(0), AdminContext.of(List.of(late), "1"), false));
        HttpResponse<String> ready = HttpClient.newHttpClient()
                .send(
                        HttpRequest.newBuilder(URI.create(admin.url() + "/ready"))
                                .build(),
                        HttpResponse.BodyHandlers.ofString());
        assertThat(ready.statusCode()).as("the other keys are served").isEqualTo(200);
        assertThat(ready.body()).contains("degraded", "move-stuck", "past its deadline", "move --cancel");
        assertThat(first.call("GET " + moves)).isEqualTo(NULL);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void keysCopiedByAMoveAreNotReportedAsStale(boolean skipped) throws Exception {
        second.call("SET " + moves + " copy");
        if (skipped) {
            fleet.serve(overdue().then(overdue().next().orElseThrow()));
        } else {
            fleet.serve(copying());
            switchOver();
        }
        assertThat(count(second, "cmdstat_scan")).isZero();
        assertThat(server.json("/topology").get("oldValues").toString()).doesNotContain("\"b\"");
    }

    /** Whoever drains it also closes it: the command did, and ended with a fault. */
    @Test
    void closeAndDrainAreIdempotent() throws IOException {
        client.call("SET k v");
        client.send("PING\r\nGET k\r\n".getBytes(StandardCharsets.US_ASCII));
        assertThat(reply(client)).as("the router has read both").isEqualTo("+PONG\r\n");
        server.listener().drain(Duration.ofSeconds(5));
        assertThat(reply(client)).isEqualTo("$1\r\nv\r\n");
        assertThat(client.isClosed()).isTrue();
        server.listener().close();
        server.listener().close();
    }
}
