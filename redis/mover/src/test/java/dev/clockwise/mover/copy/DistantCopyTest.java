package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.key.KeyDeleter;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.testkit.FaultProxy;
import dev.clockwise.testkit.NetworkFault;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.internal.reply.InfoReply;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests copying over high-latency links. The proxies add the delay and count the request chunks they forward. */
@Tag("long")
class DistantCopyTest extends TwoServers {

    private static final int KEYS = 12_000;
    private static final Throttle SMALL_BATCHES = new Throttle(Duration.ofNanos(60_000), 0, 0);

    private final FaultProxy toSource = FaultProxy.start(source.port());
    private final FaultProxy toTarget = FaultProxy.start(target.port());
    private final Node distantSource = from.withAddress("127.0.0.1:" + toSource.port());
    private final Node distantTarget = to.withAddress("127.0.0.1:" + toTarget.port());
    private final Copier distantCopier = new Copier(
            nodes,
            MovingKeys.of(Topology.of(distantSource), Topology.of(distantTarget)),
            List.of(distantSource),
            List.of(distantTarget),
            SMALL_BATCHES);

    DistantCopyTest() throws IOException, InterruptedException {
        NetworkFault delay = NetworkFault.slow(Duration.ofMillis(5), 1L << 40);
        toSource.setFault(delay);
        toTarget.setFault(delay);
    }

    @AfterEach
    void stopProxies() {
        toSource.close();
        toTarget.close();
    }

    @ParameterizedTest
    @ValueSource(strings = {"SET k# #", "SET k# # EX 100000", "HSET k# a # b #"})
    void eachPhaseSendsSeveralBatchesPerDelivery(String write) throws IOException {
        repeatOnSource(KEYS, write);
        assertBatchesOverlap("copy", toSource, atSource, distantCopier::copy);
        assertEqualServers();
        assertBatchesOverlap("compare", toTarget, atTarget, distantCopier::compare);
        assertBatchesOverlap(
                "delete by name",
                toSource,
                atSource,
                () -> new KeyDeleter(nodes, nodes.newClient(distantSource), keys -> keys, SMALL_BATCHES, count -> {})
                        .deleteAmong(distantCopier.keysAt(distantSource, 0).orElseThrow(), () -> true));
        assertBatchesOverlap(
                "scan and delete",
                toTarget,
                atTarget,
                () -> new KeyDeleter(nodes, nodes.newClient(distantTarget), keys -> keys, SMALL_BATCHES, count -> {})
                        .deleteScanned(() -> true));
        assertThat(number(atSource, "DBSIZE") + number(atTarget, "DBSIZE")).isZero();
    }

    private static void assertBatchesOverlap(
            String phase, FaultProxy proxy, TestClient server, Supplier<CompletableFuture<?>> work) throws IOException {
        run(server, "CONFIG RESETSTAT");
        long initialChunks = proxy.requestChunks();
        work.get().join();
        InfoReply stats = InfoReply.parse(server.call("INFO commandstats"));
        // A batch of strings starts with INFO. The script may also call INFO.
        long reads = Math.max(stats.number("cmdstat_info"), stats.number("cmdstat_eval"));
        long batches = reads
                + Stream.of("cmdstat_scan", "cmdstat_unlink")
                        .mapToLong(stats::number)
                        .sum();
        assertThat(batches).as(phase).isGreaterThan(proxy.requestChunks() - initialChunks);
    }

    /** Without backpressure, writes queued for the target would exceed the reply timeout. */
    @Test
    void slowLinkToTheTargetHoldsBackTheReads() throws IOException {
        repeatOnSource(KEYS, "SETRANGE k# 999 x");
        toSource.setFault(NetworkFault.NONE);
        toTarget.setFault(NetworkFault.slow(Duration.ZERO, 500_000));
        CompletableFuture<?> copyTask = distantCopier.copy();
        await().until(() -> {
            long keysRead = distantCopier.progress().keys();
            long keysWritten = number(atTarget, "DBSIZE");
            assertThat(keysRead - keysWritten).isLessThan(1_000);
            return keysWritten > 1_500 || copyTask.isDone();
        });
        assertThat(copyTask).isNotDone();
    }

    @Test
    void overlappingBatchesLoseNoConcurrentWrite() throws IOException {
        repeatOnSource(KEYS, "SET k# #");
        List<String> writes =
                List.of("APPEND # x", "DEL #", "HINCRBY # f 1", "SET # v EX 100000", "PERSIST #", "SET # w");
        SplittableRandom random = new SplittableRandom(1);
        CompletableFuture<?> copyAndCompare = distantCopier.copy().thenCompose(ignored -> distantCopier.compare());
        while (!copyAndCompare.isDone()) {
            atSource.call(writes.get(random.nextInt(writes.size())).replace("#", "k" + random.nextInt(KEYS / 4)));
        }
        copyAndCompare.join();
        assertThat(distantCopier.finish().join()).isTrue();
        assertEqualServers();
    }
}
