package dev.clockwise.router.latency;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.router.testing.GatedClient;
import dev.clockwise.router.testing.GatedRouterTestBase;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Long pipelines must neither exhaust the memory of a router with a 256 MiB heap nor crowd out other clients. */
@Tag("long")
@Tag("cpu-bound")
class FlowControlTest extends GatedRouterTestBase {

    @BeforeEach
    void start() throws Exception {
        startRouter(startServers(1));
    }

    private void setLargeValue(int bytes) throws IOException {
        direct.call("SETRANGE large " + (bytes - 1) + " x");
    }

    @ParameterizedTest
    @CsvSource({
        "PING;, GET large;, 100, 1",
        "PING;, GET large;INCR n;, 6, 20",
        "GET a;INCR n;GET a;INCR n;, GET large;INCR n;, 100, 1",
        "PING;, MULTI;GET large;EXEC;, 6, 20",
        "GET a;GET a;MULTI;INCR n;EXEC;, MULTI;GET large;INCR n;EXEC;, 6, 20",
        "PING;, GETEX large;INCR n;INCR n;INCR n;, 6, 20"
    })
    void clientThatReadsLateReceivesAllReplies(String prefix, String commands, int count, int megabytes)
            throws IOException {
        setLargeValue(megabytes * 1_000_000);
        GatedClient client = newClient();
        client.stopReading();
        client.send(prefix + repeat(count, commands) + "DEL large;");
        network.idle(Duration.ofMillis(800));
        client.resumeReading();
        assertThat(client.replies())
                .filteredOn(reply -> reply.contains("$" + megabytes + "000000 "))
                .hasSize(count);
    }

    @Test
    void transactionsSurviveASuddenIncreaseInReplySize() throws IOException {
        setLargeValue(1_500_000);
        for (String pipeline :
                List.of(repeat(100, "MULTI;GET large;EXEC;"), repeat(100, "GET large;") + "MULTI;INCR n;EXEC;")) {
            GatedClient client = newClient();
            client.roundTrips(repeat(100, "GET a;MULTI;GET a;EXEC;"));
            client.stopReading();
            client.send(pipeline);
            network.idle(Duration.ofMillis(800));
            client.resumeReading();
            assertThat(client.replies())
                    .filteredOn(reply -> reply.contains("$1500000 "))
                    .hasSize(100);
        }
    }

    @ParameterizedTest
    @CsvSource({"MULTI;GET a;EXEC;, MULTI;GET large;EXEC;", "GET a;INCR n;GET a;INCR n;, GET large;INCR n;"})
    void lateReaderReceivesLargeValuesThatAnotherClientWrote(String prefix, String commands) throws IOException {
        newClient().roundTrips("SET large " + "v".repeat(8_000_000) + ";");
        GatedClient client = newClient();
        client.stopReading();
        client.send(prefix + repeat(12, commands));
        network.idle(Duration.ofMillis(800));
        client.resumeReading();
        assertThat(client.replies())
                .filteredOn(reply -> reply.contains("$8000000 "))
                .hasSize(12);
    }

    @ParameterizedTest
    @CsvSource({"HELLO 3;, 1000, 1", "MULTI;INCR n;EXEC;, 1000, 1", "MULTI;INCR n;EXEC;, 20, 50000"})
    void clientsWaitWhileAConnectionIsOpenedOrProbed(String prefix, int count, int valueBytes) throws IOException {
        List<GatedClient> clients = Stream.generate(this::newClient).limit(24).toList();
        clients.forEach(client -> client.send(prefix + repeat(count, "SET k " + "v".repeat(valueBytes) + ";")));
        assertThat(router.fleet().controlLoop().connectionStatuses()).allMatch(status -> status.waiting() < 12 * count);
        for (GatedClient client : clients) {
            assertThat(client.replies()).noneMatch(reply -> reply.startsWith("-"));
        }
    }

    @Test
    void unreadRepliesAreLimitedForAllClientsTogether() throws IOException {
        setLargeValue(16_000);
        List<GatedClient> greedyClients =
                Stream.generate(this::newClient).limit(50).toList();
        for (GatedClient client : greedyClients) {
            client.stopReading();
            client.send(repeat(300, "GET large;"));
        }

        for (int i = 0; i < 30; i++) {
            assertThat(newClient().roundTrips("INCR n;")).isOne();
        }
        // The 50 greedy clients and the 30 that sent INCR.
        assertThat(router.clients().all()).as("no client was evicted").hasSize(50 + 30);
        assertThat(greedyClients.stream().mapToLong(GatedClient::pendingBytes).sum())
                .isLessThan((64 << 20) + 50 * (256 << 10));
    }

    @Test
    void largeValuesOfOtherClientsDoNotNarrowTheWindow() throws IOException {
        newClient().roundTrips("SET large " + "v".repeat(20_000_000) + ";GET large;MULTI;DEL large;EXEC;");
        assertThat(newClient().roundTrips(repeat(100, "MULTI;GET a;INCR n;EXEC;")))
                .isOne();
    }

    @Test
    void readsOf100KilobytesBetweenWritesTakeOneRoundTrip() throws IOException {
        setLargeValue(100_000);
        GatedClient client = newClient();
        for (int i = 0; i < 3; i++) {
            assertThat(client.roundTrips(repeat(100, "GET large;EXPIRE large 100;")))
                    .isOne();
        }
    }

    @Test
    void windowFollowsTheSizeOfTheClientsOwnReplies() throws IOException {
        setLargeValue(1_000_000);
        GatedClient client = newClient();
        client.roundTrips(repeat(100, "GET large;"));
        client.send(repeat(1000, "GET a;"));
        assertThat(network.waiting("get")).isBetween(16L, 20L);
        assertThat(client.replies()).containsOnly("$-1");
        assertThat(client.roundTrips(repeat(1000, "GET a;"))).isOne();
    }

    @Test
    void windowOfAnIdleClientOpensAgain() throws IOException {
        setLargeValue(20_000_000);
        GatedClient client = newClient();
        client.roundTrips("GET large;");
        network.idle(Duration.ofSeconds(11));
        assertThat(client.roundTrips(repeat(1000, "GET a;"))).isOne();
    }
}
