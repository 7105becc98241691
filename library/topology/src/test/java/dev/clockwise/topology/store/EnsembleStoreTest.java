package dev.clockwise.topology.store;

import static dev.clockwise.topology.Stores.open;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.awaitility.Awaitility.await;

import dev.clockwise.testkit.Ensemble;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Callable;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicInteger;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedClass;
import org.junit.jupiter.params.provider.ValueSource;

/** Faults between a store and its real server. */
@Tag("long")
@ParameterizedClass
@ValueSource(strings = {"zk", "etcd"})
class EnsembleStoreTest {

    private static final Duration PATIENCE = Duration.ofSeconds(60);

    @AutoClose
    private final Ensemble ensemble;

    @AutoClose
    private final FaultProxy proxy;

    private final Store direct;
    private final EnsembleStore proxied;
    private final Store.Content first;

    EnsembleStoreTest(String scheme) throws Exception {
        ensemble = Ensemble.start(scheme, 1);
        proxy = FaultProxy.start(ensemble.ports().get(0));
        direct = open(ensemble.storeUri("/site"));
        proxied = (EnsembleStore) open(ensemble.storeUri(List.of(proxy.port()), "/site"));
        write(direct, null, 1, "first");
        first = proxied.read().orElseThrow();
    }

    @AfterEach
    void closeBeforeTheServer() {
        proxied.close();
        direct.close();
    }

    static boolean write(Store store, Store.@Nullable Content expected, long version, String text) {
        return store.replace(expected, text.getBytes(UTF_8), Map.of(version, text.getBytes(UTF_8)), Set.of());
    }

    @Test
    void writeWithLostResponseSucceedsOnceDespiteLaterWrite() throws Exception {
        // ZooKeeper answers three reads before the write, in 249 bytes.
        proxy.setFault(NetworkFault.stallAfter(ensemble.scheme().equals("zk") ? 290 : 1));
        CompletableFuture<Boolean> ours = CompletableFuture.supplyAsync(() -> write(proxied, first, 2, "ours"));
        await().atMost(PATIENCE).until(() -> direct.versions().contains(2L));
        assertThat(write(direct, direct.read().orElseThrow(), 3, "later")).isTrue();
        assertThat(ours).isNotDone();
        proxy.setFault(NetworkFault.REFUSING);
        proxy.setFault(NetworkFault.NONE);

        assertThat(ours.get()).isTrue();
        assertThat(direct.read().orElseThrow().bytes()).asString(UTF_8).isEqualTo("later");
    }

    @Test
    void aLostWriteThatWasOvertakenIsAConflict() throws Exception {
        write(direct, first, 2, "theirs");
        proxy.setFault(NetworkFault.resetAfter(1));
        int before = proxy.acceptedCount();
        CompletableFuture<Boolean> ours = CompletableFuture.supplyAsync(() -> write(proxied, first, 2, "ours"));
        await().atMost(PATIENCE).until(() -> proxy.acceptedCount() > before);
        proxy.setFault(NetworkFault.NONE);

        assertThat(ours.get()).isFalse();
    }

    @Test
    void unresponsiveWatchIsReplaced() throws Exception {
        AtomicInteger events = new AtomicInteger();
        Store.Watcher watcher = new Store.Watcher() {
            @Override
            public void onChange() {
                events.incrementAndGet();
            }

            @Override
            public void onAway(StoreException problem) {}
        };
        // The test makes the checks itself, so only the watch can report a change.
        Callable<Boolean> watchTells = () -> {
            proxied.tryWatch(watcher);
            for (int i = 0; i < 3; i++) {
                int before = events.get();
                write(direct, direct.read().orElseThrow(), 2, "again");
                await().pollInterval(Duration.ofMillis(5))
                        .atMost(Duration.ofMillis(300))
                        .until(() -> events.get() > before);
            }
            return true;
        };
        await().atMost(PATIENCE).ignoreExceptions().until(watchTells);
        proxy.setFault(NetworkFault.DROP_REPLIES);
        for (int i = 0; i < 10; i++) {
            write(direct, direct.read().orElseThrow(), 2, "unheard");
        }
        proxy.setFault(NetworkFault.NONE); // A connection that lost bytes stays mute.

        await().atMost(PATIENCE).ignoreExceptions().until(watchTells);
    }

    @Test
    void oversizedChangeGivesSpecificError() {
        assertThatThrownBy(() -> write(direct, first, 2, "x".repeat(800_000))).hasMessageContaining("too large");
        assertThat(direct.versions()).containsExactly(1L);
    }

    @Test
    void unconfirmedWriteReportsUnknownOutcome() throws IOException {
        proxy.setFault(NetworkFault.resetAfter(1));
        int before = proxy.acceptedCount();
        CompletableFuture<Boolean> ours = CompletableFuture.supplyAsync(() -> write(proxied, first, 2, "ours"));
        await().atMost(PATIENCE).until(() -> proxy.acceptedCount() > before);
        proxied.close();

        assertThatThrownBy(ours::get).hasMessageContaining("may or may not have been applied");
    }
}
