package dev.clockwise.cli.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.cli.trial.RespCalls;
import dev.clockwise.testkit.TestClient;
import java.io.IOException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.stream.Stream;

/**
 * A client whose pipeline returns more than fits in its router's memory, and ends with a write, so that the replies must
 * be spooled. The client reads slowly, or stalls before it reads.
 *
 * <p>If replicas serve the reads, the router delays the final write, and can drop and repeat the reads instead of
 * spooling their replies. To reach the spool with any read policy, the stalled reader also begins its pipeline with a
 * write, which keeps the reads on the primary.
 */
final class SlowReader implements Fault {

    private static final int READS = 250;
    private static final int VALUE_BYTES = 500_000;
    private static final int MILLIS_PER_REPLY = 25;

    private final Machine router;
    private final boolean readsSteadily;
    private final String key = "slow:" + UUID.randomUUID();
    private final Thread thread = new Thread(this::runPipeline);

    /** The first line of each reply. */
    private final List<String> replies = new CopyOnWriteArrayList<>();

    SlowReader(Machine router, boolean readsSteadily) {
        this.router = router;
        this.readsSteadily = readsSteadily;
    }

    /** Checks that slow readers alone fail no request, reach the spool, and get every reply. */
    static void checkHarmless(Testbed testbed, Episode episode, Machine router) throws Exception {
        double spooledBefore = readMetric(testbed, router, "clockwise_spool_written_bytes_total");
        SlowReader[] readers = {new SlowReader(router, true), new SlowReader(router, false)};
        episode.checkHarmless(readers);
        for (SlowReader reader : readers) {
            reader.thread.join();
            assertThat(reader.replies)
                    .endsWith(":1")
                    .filteredOn(("$" + VALUE_BYTES)::equals)
                    .hasSize(READS);
        }
        assertThat(readMetric(testbed, router, "clockwise_spool_written_bytes_total"))
                .isGreaterThan(spooledBefore);
        Testbed.await(
                "an empty spool at " + router, () -> readMetric(testbed, router, "clockwise_spool_used_bytes") == 0);
    }

    private static double readMetric(Testbed testbed, Machine router, String name) throws IOException {
        return testbed.queryAdmin(router, "/metrics")
                .body()
                .lines()
                .filter(line -> line.startsWith(name + " "))
                .mapToDouble(line -> Double.parseDouble(line.substring(name.length())))
                .findFirst()
                .orElseThrow();
    }

    @Override
    public void inject(Testbed testbed) {
        thread.start();
    }

    private void runPipeline() {
        try (TestClient client = Testbed.connect(router)) {
            String write = "SETRANGE " + key + " " + (VALUE_BYTES - 1) + " x";
            List<String> commands = new ArrayList<>(Collections.nCopies(READS, "GET " + key));
            commands.add("DEL " + key);
            if (readsSteadily) {
                client.call(write);
                RespCalls.sendAll(client, commands);
            } else {
                RespCalls.sendAll(
                        client,
                        Stream.concat(Stream.of(write), commands.stream()).toList());
                RespCalls.readReply(client);
            }
            LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(readsSteadily ? 0 : READS * MILLIS_PER_REPLY));
            for (int i = 0; i < commands.size(); i++) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(readsSteadily ? MILLIS_PER_REPLY : 0));
                replies.add(RespCalls.readReply(client).lines().findFirst().orElseThrow());
            }
        } catch (IOException routerIsDown) {
            replies.add("-" + routerIsDown);
        }
    }

    /** Other faults excuse errors and misses, but not the reply to another command. */
    @Override
    public void heal(Testbed testbed) throws InterruptedException {
        thread.join(2 * READS * MILLIS_PER_REPLY); // another fault may have suspended the router
        assertThat(replies.stream().limit(READS)).allMatch(line -> line.matches("-.*|\\$-1|\\$" + VALUE_BYTES));
    }

    @Override
    public String toString() {
        return (readsSteadily ? "slow" : "stalled") + " reader at " + router;
    }
}
