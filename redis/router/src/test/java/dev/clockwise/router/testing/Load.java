package dev.clockwise.router.testing;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.Waits;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.function.ToIntFunction;
import java.util.stream.Collectors;
import org.awaitility.core.ConditionTimeoutException;

/** Runs several {@link LoadClient}s concurrently. */
public final class Load implements AutoCloseable {

    private final List<LoadClient> clients = new ArrayList<>();
    private final List<Thread> threads = new ArrayList<>();

    private final TestRouter router;

    private Load(TestRouter router) {
        this.router = router;
    }

    public static Load start(TestRouter router, LoadRules rules, int count) throws IOException {
        Load load = new Load(router);
        for (int i = 0; i < count; i++) {
            LoadClient client = new LoadClient("c" + i, router.openClient(), rules);
            load.clients.add(client);
            Thread thread = new Thread(client, "load-" + i);
            load.threads.add(thread);
            thread.start();
        }
        return load;
    }

    /**
     * Waits until each client has completed this many new batches. The timeout applies to each reply, not to a batch: a
     * transaction waits for the commands before it and delays those after it, so their timeouts add up.
     */
    public void answered(int batches) {
        for (int i = 0; i < batches; i++) {
            List<Integer> baselines = counts(LoadClient::begun);
            while (!allExceed(LoadClient::finished, baselines)) {
                awaitAbove("received another reply", LoadClient::replies, counts(LoadClient::replies));
            }
        }
        assertNoViolations();
    }

    /** Waits until each client has completed a new batch without errors, and returns the time that this took. */
    public Duration served() {
        long begin = System.nanoTime();
        awaitAbove("was served", LoadClient::lastClean, counts(LoadClient::begun));
        return Duration.ofNanos(System.nanoTime() - begin);
    }

    private List<Integer> counts(ToIntFunction<LoadClient> counter) {
        return clients.stream().map(counter::applyAsInt).toList();
    }

    private void awaitAbove(String what, ToIntFunction<LoadClient> counter, List<Integer> baselines) {
        try {
            await(what).pollInterval(Duration.ofMillis(5)).until(() -> allExceed(counter, baselines));
        } catch (ConditionTimeoutException e) {
            throw new AssertionError(
                    "not every client " + what + " within " + Waits.TIMEOUT.toSeconds() + " s\n"
                            + clients.stream().map(client -> client + "\n").collect(Collectors.joining())
                            + RouterDump.of(router.redisRouter()),
                    e);
        }
        assertNoViolations();
    }

    /** Returns whether each client's counter exceeds its baseline. Ignores clients that stopped at a wrong reply. */
    private boolean allExceed(ToIntFunction<LoadClient> counter, List<Integer> baselines) {
        for (int i = 0; i < baselines.size(); i++) {
            if (clients.get(i).wrong().isEmpty() && counter.applyAsInt(clients.get(i)) <= baselines.get(i)) {
                return false;
            }
        }
        return true;
    }

    private void assertNoViolations() {
        assertThat(clients).extracting(LoadClient::wrong).containsOnly("");
    }

    /**
     * Stops the clients, checks the stored data against the replies they received, and returns their combined counts.
     */
    public LoadClient.Tally audit() throws IOException {
        stopClients();
        LoadClient.Tally total = new LoadClient.Tally();
        for (LoadClient client : clients) {
            client.audit();
            total.add(client.tally());
        }
        assertNoViolations();
        return total;
    }

    private void stopClients() {
        clients.forEach(LoadClient::end);
        await("ended").until(() -> threads.stream().noneMatch(Thread::isAlive));
    }

    @Override
    public void close() throws IOException {
        stopClients();
        for (LoadClient client : clients) {
            client.close();
        }
    }
}
