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
import org.junit.jupiter.params.provider.ValueSource;

/** Long pipelines must neither exhaust the memory of a router with a 256 MiB heap nor crowd out other clients. */
@Tag("long")
class ReadAheadTest extends GatedRouterTestBase {
    /** The number of commands that a new client may always have in flight. */
    private static final int INITIAL_WINDOW = 8;

    /** The number of further commands that all new clients share. */
    private static final int SHARED_READ_AHEAD = 256;

    @BeforeEach
    void start() throws Exception {
        startRouter(startServers(1));
        newClient().roundTrips(repeat(100, "GET a;")); // a router reads ahead only after it has seen some replies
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
        network.idle(Duration.ofSeconds(1));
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
            network.idle(Duration.ofSeconds(1));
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
        network.idle(Duration.ofSeconds(1));
        client.resumeReading();
        assertThat(client.replies())
                .filteredOn(reply -> reply.contains("$8000000 "))
                .hasSize(12);

        // Once the large value is no longer recent, transactions are pipelined again.
        network.idle(Duration.ofMinutes(6));
        assertThat(newClient().roundTrips(repeat(20, "MULTI;GET a;EXEC;"))).isLessThanOrEqualTo(3);
    }

    @Test
    void valuesOfOtherClientsLimitTheReadAheadOfABusyClient() throws IOException {
        newClient().roundTrips("SET large " + "v".repeat(4_000_000) + ";");
        GatedClient client = newClient();
        client.roundTrips(repeat(2000, "GET a;"));
        client.send(repeat(4000, "GET a;"));
        assertThat(network.waiting("get")).isBetween(1025L, 1100L); // little more than the window of 1,024
    }

    @Test
    void slowTransactionsAreNotQueuedBeyondTheReplyTimeout() throws IOException {
        GatedClient client = newClient();
        client.roundTrips("MULTI;SADD s x;EXEC;");
        client.send(repeat(100, "MULTI;SUNIONSTORE {s}copy s;EXEC;"));
        for (long queuedTransactions = network.waiting("exec");
                queuedTransactions > 0;
                queuedTransactions = network.waiting("exec")) {
            assertThat(queuedTransactions).isLessThan(20);
            // Each transaction takes a twentieth of the reply timeout, so a queue of 20 would time out.
            network.advance(OPTIONS.nodes().replyTimeout().dividedBy(20).multipliedBy(queuedTransactions));
            network.roundTrip();
        }
        assertThat(client.replies()).filteredOn("*1 :1"::equals).hasSize(100);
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
    void readAheadIsLimitedForAllClientsTogether() throws IOException {
        setLargeValue(16_000);
        List<GatedClient> greedyClients =
                Stream.generate(this::newClient).limit(50).toList();
        for (GatedClient client : greedyClients) {
            client.stopReading();
            client.send(repeat(1000, "GET large;"));
        }
        assertThat(network.waiting("get")).isEqualTo(50 * INITIAL_WINDOW + SHARED_READ_AHEAD);
        for (int i = 0; i < 30; i++) {
            assertThat(newClient().roundTrips("INCR n;")).isOne();
        }
        // The warm-up client from start(), the 50 greedy clients and the 30 that sent INCR.
        assertThat(router.clients().all()).as("no client was evicted").hasSize(1 + 50 + 30);
        assertThat(greedyClients.stream().mapToLong(GatedClient::pendingBytes).sum())
                .isLessThan(64 << 20);
    }

    @Test
    void disconnectedClientsReturnTheirReservations() throws IOException {
        for (int i = 0; i < 5; i++) {
            try (GatedClient client = newClient()) {
                client.send(repeat(1000, "GET a;"));
            }
        }
        network.roundTrip();
        assertThat(newClient().roundTrips(repeat(100, "GET a;"))).isOne();
    }

    @Test
    void newRouterDoesNotReadAhead() throws Exception {
        startRouter(startServers(1));
        newClient().send(repeat(100, "GET a;"));
        assertThat(network.waiting("get")).isEqualTo(INITIAL_WINDOW);
    }

    @ParameterizedTest
    @ValueSource(booleans = {false, true})
    void newClientsReadLessAheadForADayAfterALargeValue(boolean valueIsWritten) throws IOException {
        setLargeValue(2_000_000);
        newClient().roundTrips(valueIsWritten ? "SET large " + "v".repeat(2_000_000) + ";" : "GET large;");
        network.advance(Duration.ofHours(23));
        newClient().send(repeat(100, "GET a;"));
        assertThat(network.waiting("get")).isEqualTo(INITIAL_WINDOW + 2); // two large replies fit its budget
        network.idle(Duration.ofSeconds(1));
        network.advance(Duration.ofHours(2));
        assertThat(newClient().roundTrips(repeat(100, "GET a;"))).isOne();
    }
}
