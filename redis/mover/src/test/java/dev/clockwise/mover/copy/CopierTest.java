package dev.clockwise.mover.copy;

import static dev.clockwise.wire.internal.reply.RespConversions.command;
import static dev.clockwise.wire.internal.reply.RespConversions.toArgument;
import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.Node;
import dev.clockwise.Topology;
import dev.clockwise.mover.key.Key;
import dev.clockwise.mover.key.KeyDeleter;
import dev.clockwise.mover.key.KeyScanner;
import dev.clockwise.mover.server.AbortSignal;
import dev.clockwise.mover.server.ClockSkew;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.throttle.BatchSizer;
import dev.clockwise.mover.throttle.Throttle;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.mover.value.KeySnapshot;
import dev.clockwise.router.internal.batch.BatchScheduler;
import dev.clockwise.router.internal.resharding.MovingKeys;
import dev.clockwise.testkit.RedisServer;
import dev.clockwise.testkit.TestClient;
import dev.clockwise.wire.internal.resp.PackedStrings;
import java.io.IOException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

class CopierTest extends TwoServers {
    CopierTest() throws IOException, InterruptedException {}

    @Test
    void copiesAllTypesBinaryKeysAndExpiry() throws IOException {
        createKeyOfEachType("", 10);
        createKeyOfEachType("medium", 600);
        repeatOnSource(1_000, "SET k# #");
        atSource.call(command("MSET", new byte[] {-1, 0, '\r', '\n'}, new byte[] {0, -2}, "", ""));
        run(atSource, "EXPIRE string 9000; EXPIRE hash 9000");
        copier.copy().join();
        VerificationResult comparison = copier.compare().join();
        // Two keys of each of the six types, 1,000 strings, the binary key and the empty key.
        assertThat(List.of(
                        comparison.atSource(),
                        comparison.atTarget(),
                        copier.progress().keys(),
                        copier.progress().expectedKeys()))
                .containsOnly(1_014L);
        assertThat(copier.progress().maxRemaining()).isZero();
        assertEqualServers("stream", "mediumstream");
        for (String key : List.of("string", "hash")) {
            assertThat(number(atTarget, "TTL " + key)).isBetween(8_000L, 9_010L);
            if (RedisServer.version().isAtLeast(7, 0)) {
                assertThat(number(atTarget, "PEXPIRETIME " + key)).isEqualTo(number(atSource, "PEXPIRETIME " + key));
            }
        }
    }

    @Test
    void finishCopiesAllChangesSinceTheInitialCopy() throws IOException {
        createKeyOfEachType("", 10);
        run(atSource, "EXPIRE zset 9000");
        copier.copy().join();
        run(atSource, "APPEND string x; DEL set; RENAME hash list; PERSIST zset; SET new 1; EXPIRE stream 9000");
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
        // Of the six keys, DEL and RENAME each removed one, and SET added one.
        assertThat(new KeyDeleter(nodes, nodes.newClient(from), keys -> keys, Throttle.DEFAULT, count -> {})
                        .deleteAmong(copier.keysAt(from, 0).orElseThrow(), () -> true)
                        .join())
                .isEqualTo(5);
        assertThat(number(atSource, "DBSIZE")).isZero();
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2_100})
    void consumerGroupChangesAreCopiedWithoutAnInvalidation(int entries) throws IOException {
        repeatOnSource(entries, "XADD s #-1 f #");
        copier.copy().join();
        for (String change : List.of(
                "XGROUP CREATE s g 0",
                "XREADGROUP GROUP g anna COUNT 5 STREAMS s >",
                "XACK s g 1-1",
                "XCLAIM s g bob 0 2-1",
                "XAUTOCLAIM s g carl 0 4",
                "XGROUP DELCONSUMER s g bob",
                "XSETID s 9999-0")) {
            run(atSource, change);
            if (entries > BigKey.THRESHOLD_ELEMENTS) { // too big to copy during the hold, so it is copied separately
                assertThat(copier.finish().join()).isFalse();
                copier.copyBig(copier.dirtyBigKeys()).join();
            }
            assertThat(copier.finish().join()).isTrue();
            assertEqualServers("s");
        }
    }

    @Test
    void twoServersExchangeKeysAndLeaveStraysAndFencesAlone() throws IOException {
        MovingKeys movingKeys = MovingKeys.of(
                Topology.of(from, to), Topology.of(from.withAddress(to.address()), to.withAddress(from.address())));
        Copier twoWayCopier = new Copier(nodes, movingKeys, List.of(from, to), List.of(from, to), Throttle.DEFAULT);
        run(atSource, "SET clockwise:fence 0");
        run(atTarget, "SET clockwise:fence 1");
        for (int i = 0; i < 50; i++) {
            run(atSource, "SET k" + i + " s");
            run(atTarget, "SET k" + i + " t");
        }
        twoWayCopier.copy().join();
        assertThat(twoWayCopier.compare().join().atTarget()).isEqualTo(50);
        assertThat(twoWayCopier.finish().join()).isTrue();
        for (int i = 0; i < 50; i++) {
            assertThat(atTarget.call("GET k" + i))
                    .isEqualTo(atSource.call("GET k" + i))
                    .contains(movingKeys.from(toArgument("k" + i)).id());
        }
        // The filter selects k10 to k49.
        assertThat(new KeyDeleter(
                                nodes,
                                nodes.newClient(from),
                                keys -> keys.filter(i -> keys.length(i) > 2),
                                Throttle.DEFAULT,
                                count -> {})
                        .deleteScanned(() -> true)
                        .join())
                .isEqualTo(40);
        assertThat(atSource.call("GET clockwise:fence")).endsWith("0\r\n");
        assertThat(atTarget.call("GET clockwise:fence")).endsWith("1\r\n");
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void deletionStopsInTheMiddleOfAPage(boolean namesAreKnown) throws IOException {
        repeatOnSource(50, "SET k# v");
        copier.copy().join();
        AtomicBoolean isCurrent = new AtomicBoolean(true);
        Throttle oneKeyPerBatch = new Throttle(Throttle.DEFAULT.delay(), 19, 0);
        KeyDeleter deleter = new KeyDeleter(
                nodes, nodes.newClient(from), page -> page, oneKeyPerBatch, count -> isCurrent.set(false));

        long deleted = (namesAreKnown
                        ? deleter.deleteAmong(copier.keysAt(from, 0).orElseThrow(), isCurrent::get)
                        : deleter.deleteScanned(isCurrent::get))
                .join();

        assertThat(deleted).isOne();
        assertThat(atSource.userKeys()).hasSize(49);
    }

    @Test
    void scannedNamesStayInTheirReply() throws IOException {
        run(atSource, "SET name v");
        BatchScheduler scheduler = BatchSizer.newScheduler(nodes, Throttle.DEFAULT);
        KeyScanner scan = new KeyScanner(
                new CopyConnection(nodes.newClient(from), new AbortSignal()), scheduler, Throttle.DEFAULT);
        List<PackedStrings> pages = new ArrayList<>();

        nodes.runOnEventLoop(() -> scheduler.run(() -> scan.startPage(pages::add)))
                .join();

        assertThat(pages.get(0)).map(Object::toString).containsExactly("name");
        assertThat(pages.get(0).array()).asString(UTF_8).startsWith("*2\r\n");
    }

    @ParameterizedTest
    @CsvSource({"true,FLUSHALL", "false,FLUSHALL", "true,CLIENT KILL TYPE normal", "false,CLIENT KILL TYPE normal"})
    void flushOrLostConnectionIsARetryableFailure(boolean onSource, String faultCommand) throws IOException {
        run(atSource, "SET a 1");
        copier.copy().join();
        run(onSource ? atSource : atTarget, faultCommand);
        assertThat(failure(copier.finish()).isRetryable()).isTrue();
    }

    @ParameterizedTest
    @CsvSource({"noeviction,out of memory", "allkeys-lru,has evicted"})
    void aFullTargetEndsTheCopy(String policy, String message) throws IOException {
        overfill(policy);
        assertThat(failure(copier.copy())).hasMessageContaining(message).matches(error -> !error.isRetryable());
    }

    @Test
    void cacheTargetMayEvictAndEvictionsAreReported() throws IOException {
        overfill("allkeys-lru");
        run(atSource, "CONFIG SET maxmemory 1gb; CONFIG SET maxmemory-policy allkeys-lru");
        copier.copy().join();
        assertThat(copier.compare().join().atTarget()).isLessThan(1_000);
        assertThat(copier.progress().evicted()).isPositive();
    }

    @Test
    void sourceWithVolatileEvictionIsNotTreatedAsACache() throws IOException {
        overfill("allkeys-lru");
        run(atSource, "CONFIG SET maxmemory 1gb; CONFIG SET maxmemory-policy volatile-lru");
        assertThat(failure(copier.copy())).hasMessageContaining("has evicted");
    }

    private void overfill(String policy) throws IOException {
        repeatOnSource(1_000, "SETRANGE k# 12000 x");
        run(atTarget, "CONFIG SET maxmemory 8mb; CONFIG SET maxmemory-policy " + policy);
    }

    @Test
    void idleConnectionsAreKeptAlive() {
        copier.copy().join();
        for (TestClient client : List.of(atSource, atTarget)) {
            await().until(() -> client.call("CLIENT LIST").split("cmd=ping", -1).length == 3);
        }
    }

    @Test
    void memoryForTrackedKeyNamesIsBounded() throws IOException {
        repeatOnSource(5_000, "SET k# #");
        Copier lowMemoryCopier = copier(Throttle.DEFAULT, 200_000);
        lowMemoryCopier.copy().join();
        assertThat(lowMemoryCopier.compare().join().atSource()).isBetween(4_000L, 6_000L);
        assertEqualServers();
        assertThat(lowMemoryCopier.keysAt(from, 0)).isEmpty();
        repeatOnSource(5_000, "INCR k#");
        assertThat(failure(lowMemoryCopier.finish())).hasMessageContaining("more memory");
    }

    @Test
    void throttledCopyEstimatesItsTimeAndStopsWritingAfterClose() throws IOException {
        repeatOnSource(10_000, "SET k# #");
        Copier throttledCopier = copier(new Throttle(Duration.ofMillis(1), 20, 0), Long.MAX_VALUE);
        CompletableFuture<Void> copyTask = throttledCopier.copy();
        await().forever().until(() -> throttledCopier.progress().keys() > 0 || copyTask.isDone());
        CopyProgress progress = throttledCopier.progress();
        throttledCopier.close();
        assertThat(failure(copyTask)).hasMessageContaining("stopped");
        assertThat(progress.expectedKeys()).isEqualTo(10_000);
        assertThat(progress.minRemaining()).isBetween(Duration.ofMinutes(1), progress.maxRemaining());
        assertThat(number(atTarget, "DBSIZE")).isLessThan(10_000);
    }

    @Test
    void batchSizeAdaptsToServerTimeWithinLimits() {
        BatchSizer sizer = new BatchSizer(
                new CopyConnection(nodes.newClient(from), new AbortSignal()),
                new Throttle(Duration.ofNanos(300_000), 0, 0));
        // The batch size stays between half and three times the initial 300 microseconds.
        IntStream.range(0, 50).forEach(turn -> sizer.recordServerTime(400));
        assertThat(sizer.sizeMicros()).isEqualTo(150);
        IntStream.range(0, 50).forEach(turn -> sizer.recordServerTime(200));
        assertThat(sizer.sizeMicros()).isEqualTo(900);
    }

    @Test
    void anExpiryFollowsTheClockOfTheTarget() {
        assertThat(new ClockSkew(-3, 2).offsetMillis()).isZero();
        KeySnapshot snapshot =
                new KeySnapshot(new Key(toArgument("k")), "string", 100_000, toArgument("v"), null, null);
        assertThat(CopyTarget.commands(List.of(snapshot), new ClockSkew(-60_002, -60_000).offsetMillis())
                        .get(0))
                .isDeepEqualTo(command("SET", "k", "v", "PXAT", 40_000));
    }

    @Test
    void errorsIncludeTheServerAddress() throws IOException {
        Node replacementNode = from.withAddress(to.address());
        MovingKeys movingKeys = MovingKeys.of(Topology.of(from), Topology.of(replacementNode));
        Copier replacementCopier =
                new Copier(nodes, movingKeys, List.of(from), List.of(replacementNode), Throttle.DEFAULT);
        String oldServer = "node \"s\" (127.0.0.1:" + source.port() + ")";
        String newServer = "node \"s\" (127.0.0.1:" + target.port() + ")";
        run(atSource, "SADD k 1");
        replacementCopier.copy().join();
        run(atTarget, "DEL k");
        assertThat(failure(replacementCopier.compare()))
                .hasMessageContainingAll("from " + oldServer, "at " + newServer);
        assertThat(failure(new CopyConnection(nodes.newClient(replacementNode), new AbortSignal()).execute("RESTORE")))
                .hasMessageContaining("RESTORE failed on " + newServer);
        assertThat(failure(nodes.newClient(replacementNode).execute("RESTORE")))
                .hasMessageContaining("RESTORE failed on " + newServer);
    }

    @Test
    void maximumExpiryIsPreserved() throws IOException {
        run(atSource, "SET k v PXAT " + Long.MAX_VALUE);
        copier.copy().join();
        copier.compare().join();
        assertThat(number(atTarget, "PTTL k")).isGreaterThan(1L << 60);
    }

    /**
     * Subscribers get notifications only from a key's owner. They would miss the expiry if the copy expired before
     * cutover and the original after it.
     */
    @Test
    void overdueKeyExpiresAtTheSourceBeforeCutover() throws IOException {
        run(atSource, "DEBUG SET-ACTIVE-EXPIRE 0; SET session v PX 1500; SET other v EX 1000");
        copier.copy().join();
        copier.catchUp().join();
        await().until(() -> number(atTarget, "EXISTS session") == 0);
        assertThat(copier.finish().join()).isTrue();
        assertThat(atSource.call("INFO stats")).contains("expired_keys:1\r");
    }
}
