package dev.clockwise.mover.copy;

import static dev.clockwise.wire.internal.reply.RespConversions.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.mover.server.AbortSignal;
import dev.clockwise.mover.server.CopyConnection;
import dev.clockwise.mover.throttle.CopyTime;
import dev.clockwise.mover.value.BigKey;
import dev.clockwise.mover.value.ChunkReader;
import dev.clockwise.testkit.Waits;
import dev.clockwise.wire.internal.reply.RespConversions;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class BigKeyCopierTest extends TwoServers {
    BigKeyCopierTest() throws IOException, InterruptedException {}

    @Test
    void allTypesAreCopiedInChunks() throws IOException {
        createKeyOfEachType("", 3_000);
        repeatOnSource(3, "HSET wide # " + "x".repeat(100_000));
        run(atSource, "ZADD zset inf top -inf bottom 1e-300 tiny; EXPIRE list 9000; XGROUP CREATE stream late 2500");
        run(atSource, "XREADGROUP GROUP late bob COUNT 300 STREAMS stream >; XGROUP CREATECONSUMER stream g idle");
        run(atSource, "XCLAIM stream g carl 0 900-1; XTRIM stream MINID 300; XDEL stream 700-1 2600-1 3000-1");
        assertThat(BigKey.findAmong(nodes.newClient(from), List.of(command("none", "hash", "wide", "string")))
                        .join())
                .extracting(BigKey::name)
                .containsExactly("hash", "wide", "string");
        copier.copy().join();
        copier.compare().join();
        assertEqualServers("stream");
        assertThat(atSource.call("INFO commandstats")).doesNotContain("cmdstat_dump");
        assertThat(atTarget.call("INFO commandstats")).doesNotContain("cmdstat_restore", "cmdstat_mset", "cmdstat_del");
    }

    @Test
    void aKeyThatGrowsBigOrChangesLateNeedsAPause() throws IOException {
        run(atSource, "HSET h old 1");
        copier.copy().join();
        repeatOnSource(10_000, "HSET h f# #");
        run(atSource, "HDEL h old");
        assertThat(copier.finish().join()).isFalse();
        assertThat(copier.dirtyBigKeys()).extracting(BigKey::name).containsExactly("h");
        copier.copyBig(copier.dirtyBigKeys()).join();
        assertThat(copier.dirtyBigKeys()).isEmpty();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    @Test
    void aKeyThatChangedWhilePausedIsForgottenOnceItsCopySucceeds() throws IOException {
        copier.copy().join();
        repeatOnSource(10_000, "RPUSH late #");
        repeatOnSource(10_000, "RPUSH other #");
        assertThat(copier.finish().join()).isFalse();
        List<BigKey> keys = copier.dirtyBigKeys();
        Waits.until(() -> {
            CompletableFuture<Void> copy = copier.copyBig(keys);
            while (!copy.isDone()) {
                run(atSource, "RPOPLPUSH late other; RPOPLPUSH other late");
            }
            copy.join();
            return copier.changedWhilePaused().size() == 2;
        });

        copier.copyBig(keys.stream().filter(big -> big.name().equals("late")).toList())
                .join();
        assertThat(copier.changedWhilePaused()).extracting(BigKey::name).containsExactly("other");
        copier.copyBig(keys).join();
        assertThat(copier.changedWhilePaused()).isEmpty();
    }

    @ParameterizedTest
    @ValueSource(strings = {"LSET l 0 new", "SET l small", "PEXPIREAT l 1", "LTRIM l 0 5"})
    void keyModifiedBetweenChunksIsCopiedCorrectly(String change) throws IOException {
        repeatOnSource(20_000, "RPUSH l #");
        CompletableFuture<Void> copyTask = copier.copy();
        await().pollInterval(Duration.ofMillis(1))
                .forever()
                .until(() -> number(atTarget, "LLEN l") > 0 || copyTask.isDone());
        run(atSource, change);
        copyTask.join();
        copier.catchUp().join();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    @Test
    void aBigCopyIsUnlinkedBeforeItIsOverwritten() throws IOException {
        repeatOnSource(3_000, "SADD s m#");
        copier.copy().join();
        run(atTarget, "CONFIG RESETSTAT");
        run(atSource, "SET s small");
        assertThat(copier.finish().join()).isTrue();
        assertThat(atTarget.call("INFO commandstats")).contains("cmdstat_unlink");
        assertEqualServers();
    }

    /** Older servers have only known types, so the test labels a hash as an unknown type. */
    @Test
    void unknownTypeIsCopiedInOneCommandWithALongerTimeEstimate() throws IOException {
        repeatOnSource(3_000, "HSET k f# #");
        BigKey bigKey = new BigKey(RespConversions.toArgument("k"), "unknown", 0, 5_000_000);
        ChunkReader reader = ChunkReader.of(new CopyConnection(nodes.newClient(from), new AbortSignal()), bigKey, 0);
        atTarget.call(reader.next(1).join().get(0));
        assertThat(reader.hasMore()).isFalse();
        assertEqualServers();
        assertThat(bigKey.copyTime())
                .isGreaterThan(CopyTime.estimate(1, bigKey.bytes()).multipliedBy(4));
    }
}
