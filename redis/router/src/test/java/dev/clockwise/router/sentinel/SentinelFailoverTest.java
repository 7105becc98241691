package dev.clockwise.router.sentinel;

import static dev.clockwise.router.testing.WatchedPrimary.ask;
import static dev.clockwise.router.testing.WatchedPrimary.until;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.Node;
import dev.clockwise.router.testing.TestFleet;
import dev.clockwise.router.testing.WatchedPrimary;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Tests failovers of a node that consists of a primary, two Redis replicas and three real Sentinels. */
@Tag("long")
class SentinelFailoverTest {

    private static final int DOWN_AFTER_MILLIS = 60_000;

    @TempDir
    private Path folder = Path.of("");

    /** Appends increasing numbers to a list through the router in batches of ten, and records the outcomes. */
    private static final class Writer {
        /** A number that ends in one of these digits is appended in a transaction together with the next number. */
        private static final Set<Integer> TRANSACTION_STARTS = Set.of(1, 3, 7);

        final List<Integer> acknowledged = new CopyOnWriteArrayList<>();
        final List<String> errors = new CopyOnWriteArrayList<>();
        final AtomicInteger sent = new AtomicInteger();
        private final AtomicBoolean done = new AtomicBoolean();
        private final CompletableFuture<Void> running;

        Writer(TestFleet fleet) {
            running = CompletableFuture.runAsync(() -> write(fleet), task -> new Thread(task).start());
        }

        private void write(TestFleet fleet) {
            try (TestClient connection = fleet.openClient()) {
                while (!done.get()) {
                    int first = sent.getAndAdd(10);
                    List<List<Integer>> steps = IntStream.range(first, first + 10)
                            .filter(i -> !startsTransaction(i - 1))
                            .mapToObj(i -> startsTransaction(i) ? List.of(i, i + 1) : List.of(i))
                            .toList();
                    for (List<Integer> step : steps) {
                        connection.send(request(step).getBytes(StandardCharsets.UTF_8));
                    }
                    for (List<Integer> step : steps) {
                        String reply = "";
                        for (long left = request(step).lines().count(); left > 0; left--) {
                            reply = new String(connection.read(), StandardCharsets.UTF_8);
                        }
                        boolean unused = reply.matches("(?s)[:*].*") ? acknowledged.addAll(step) : errors.add(reply);
                    }
                    Thread.sleep(5);
                }
            } catch (IOException | InterruptedException e) {
                throw new IllegalStateException(e);
            }
        }

        static boolean startsTransaction(int number) {
            return TRANSACTION_STARTS.contains(number % 10);
        }

        private static String request(List<Integer> step) {
            String pushes = step.stream().map(i -> "RPUSH list " + i + "\r\n").collect(Collectors.joining());
            return step.size() == 1 ? pushes : "MULTI\r\n" + pushes + "EXEC\r\n";
        }

        void awaitMore() {
            int before = acknowledged.size();
            until(() -> acknowledged.size() > before + 50 || running.isDone());
        }

        void stop() {
            done.set(true);
            running.join();
        }
    }

    /** Returns the appended numbers, and asserts that they contain no partial transaction. */
    private static List<Integer> storedNumbers(RedisServer server) throws IOException {
        List<Integer> numbers = ask(server, "LRANGE list 0 -1")
                .lines()
                .filter(line -> line.matches("\\d+"))
                .map(Integer::valueOf)
                .toList();
        assertThat(numbers.stream()
                        .filter(Writer::startsTransaction)
                        .map(i -> i + 1)
                        .toList())
                .isEqualTo(numbers.stream()
                        .filter(i -> Writer.startsTransaction(i - 1))
                        .toList());
        return numbers;
    }

    @Test
    void aPlannedFailoverLosesNoWriteAndFailsNone() throws Exception {
        try (WatchedPrimary group = new WatchedPrimary(folder, DOWN_AFTER_MILLIS);
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(group.node("a")));
                TestClient blocked = fleet.openClient();
                TestClient client = fleet.openClient()) {
            RedisServer old = group.primary();
            Writer writer = new Writer(fleet);
            String sha = client.call("SCRIPT LOAD return(7)").split("\r\n", -1)[1];
            blocked.send("BLPOP", "jobs", "0");
            writer.awaitMore();

            group.failOver();
            until(() -> group.askSentinel(0, "SENTINEL MASTER shop").matches("(?s).*(wait_promotion|reconf_slaves).*")
                    || !group.primary().equals(old));
            client.send("MULTI\r\nINCR n\r\nEXEC\r\n".getBytes(StandardCharsets.UTF_8));
            RedisServer successor = group.awaitSuccessor(old);
            writer.awaitMore();
            writer.stop();

            assertThat(writer.errors).isEmpty();
            assertThat(storedNumbers(successor))
                    .isEqualTo(IntStream.range(0, writer.sent.get()).boxed().toList());
            assertThat(List.of(client.read(), client.read(), client.read()).get(2))
                    .asString()
                    .isEqualTo("*1\r\n:1\r\n");
            assertThat(ask(successor, "GET n")).isEqualTo("$1\r\n1\r\n");
            assertThat(blocked.read()).asString().startsWith("-OUTCOMEUNKNOWN").contains("another primary");
            until(() -> client.call("EVALSHA " + sha + " 0").equals(":7\r\n"));
        }
    }

    @Test
    void crashLosesOnlyUnreplicatedWritesAndTheOldPrimaryGetsNoMore() throws Exception {
        try (WatchedPrimary group = new WatchedPrimary(folder, 1000);
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(group.node("a")))) {
            RedisServer old = group.primary();
            Writer writer = new Writer(fleet);
            writer.awaitMore();

            old.close();
            List<Integer> first = storedNumbers(group.servers.get(1));
            List<Integer> second = storedNumbers(group.servers.get(2));
            int beforeCrash = writer.sent.get();
            RedisServer successor = group.awaitSuccessor(old);
            writer.awaitMore();
            // The old server restarts as a primary, and the Sentinels take about ten seconds to demote it.
            try (RedisServer returned = RedisServer.start(old.port())) {
                writer.awaitMore();
                writer.stop();
                assertThat(ask(returned, "INFO commandstats")).doesNotContain("cmdstat_rpush");
            }

            assertThat(storedNumbers(successor))
                    .isSorted()
                    .doesNotHaveDuplicates()
                    .containsAll(first)
                    .containsAll(second)
                    .containsAll(writer.acknowledged.stream()
                            .filter(number -> number >= beforeCrash)
                            .toList());
            assertThat(writer.errors)
                    .isNotEmpty()
                    .allMatch(error -> error.matches("(?s)-((EXECABORT .* )?NODEDOWN|OUTCOMEUNKNOWN) .*"));
        }
    }

    @Test
    @Tag("exhaustive")
    void aFrozenPrimaryGetsNothingAfterTheSwitch() throws Exception {
        try (WatchedPrimary group = new WatchedPrimary(folder, 1000);
                TestFleet fleet = TestFleet.ofNodes(folder, List.of(group.node("a")))) {
            RedisServer old = group.primary();
            Writer writer = new Writer(fleet);
            writer.awaitMore();

            old.signal("STOP");
            RedisServer successor = group.awaitSuccessor(old);
            int atSwitch = writer.sent.get();
            writer.awaitMore();
            old.signal("CONT");
            writer.awaitMore();
            writer.stop();

            assertThat(storedNumbers(old)).allMatch(number -> number < atSwitch);
            assertThat(storedNumbers(successor))
                    .containsAll(writer.acknowledged.stream()
                            .filter(number -> number >= atSwitch)
                            .toList());
        }
    }

    @Test
    void wrongCredentialsOrPrimaryNameAreReported() throws Exception {
        try (WatchedPrimary group = new WatchedPrimary(folder, DOWN_AFTER_MILLIS)) {
            String good = String.valueOf(group.node("a").address());
            assertThat(error(group.address("shop"))).startsWith("-NODEDOWN").contains("add ?sentinel-password=");
            assertThat(error(good.replace("/shop", "/shed")))
                    .contains("does not monitor a primary named shed")
                    .doesNotContain("cret");
        }
    }

    private String error(String address) throws IOException {
        try (TestFleet fleet = TestFleet.ofNodes(folder, List.of(Node.of("a").withAddress(address)));
                TestClient client = fleet.openClient()) {
            return client.call("GET k");
        }
    }
}
