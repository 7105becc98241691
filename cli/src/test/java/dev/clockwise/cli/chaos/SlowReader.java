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

/**
 * A client whose pipeline returns more than its router can buffer, and ends with a write, so that a node connection
 * must pause. The client reads slowly or not at all.
 */
final class SlowReader implements Fault {

    private static final int READS = 250;
    private static final int VALUE_BYTES = 500_000;
    private static final int MILLIS_PER_REPLY = 25;

    private final Machine router;
    private final boolean reads;
    private final String key = "slow:" + UUID.randomUUID();
    private final Thread thread = new Thread(this::runPipeline);

    /** The first line of each reply. */
    private final List<String> replies = new CopyOnWriteArrayList<>();

    SlowReader(Machine router, boolean reads) {
        this.router = router;
        this.reads = reads;
    }

    /** Checks that slow readers alone fail no request, and that a client which keeps reading gets every reply. */
    static void checkHarmless(Episode episode, Machine router) throws Exception {
        SlowReader reader = new SlowReader(router, true);
        episode.checkHarmless(reader, new SlowReader(router, false));
        reader.thread.join();
        assertThat(reader.replies)
                .endsWith(":1")
                .filteredOn(("$" + VALUE_BYTES)::equals)
                .hasSize(READS);
    }

    @Override
    public void inject(Testbed testbed) {
        thread.start();
    }

    private void runPipeline() {
        try (TestClient client = Testbed.connect(router)) {
            client.call("SETRANGE " + key + " " + (VALUE_BYTES - 1) + " x");
            List<String> commands = new ArrayList<>(Collections.nCopies(READS, "GET " + key));
            commands.add("DEL " + key);
            RespCalls.sendAll(client, commands);
            for (int i = 0; i < commands.size(); i++) {
                LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(MILLIS_PER_REPLY));
                if (reads) {
                    replies.add(RespCalls.readReply(client).lines().findFirst().orElseThrow());
                }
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
        return (reads ? "slow" : "stalled") + " reader at " + router;
    }
}
