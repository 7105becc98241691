package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.throttle.Throttle;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

@Tag("long")
class CopyVerifierTest extends TwoServers {
    CopyVerifierTest() throws IOException, InterruptedException {}

    @ParameterizedTest
    @ValueSource(ints = {10, 2_600})
    void detectsEveryInjectedDifference(int elements) throws IOException {
        createKeyOfEachType("", elements);
        repeatOnSource(3_000, "SET k# # EX 9000");
        copier.copy().join();
        run(atTarget, "SETRANGE string 5 !; HSET hash f3 4; SREM set m3; SADD set other; ZINCRBY zset 0.001 m3");
        run(atTarget, "LMOVE list list LEFT RIGHT; XACK stream g 2-1; DEL k1234; SET extra 1");
        // One key of each of the six types differs, one key is missing and one is extra.
        assertThat(failure(copier.compare()))
                .hasMessageContaining("(differences: 8)")
                .matches(error -> !error.isRetryable());
    }

    @Test
    void smallBatchesDoNotShrinkTheSample() throws IOException {
        repeatOnSource(1_000, "SET k# #");
        Copier throttledCopier = copier(new Throttle(Duration.ofNanos(1_000), 0, 0), Long.MAX_VALUE);
        throttledCopier.copy().join();
        assertThat(throttledCopier.compare().join().sampled()).isGreaterThanOrEqualTo(125);
    }

    @Test
    void detectsDifferentExpiryOrType() throws IOException {
        run(atSource, "SET a 1 EX 9000; SET b 1 EX 9000; SET c 1; SADD d 1");
        copier.copy().join();
        run(atTarget, "PERSIST a; EXPIRE b 5000; EXPIRE c 9000; SET d 1");
        assertThat(failure(copier.compare())).hasMessageContaining("(differences: 4)");
    }

    @Test
    void differentEncodingIsNotAMismatch() throws IOException {
        createKeyOfEachType("", 100);
        run(
                atTarget,
                "CONFIG SET hash-max-ziplist-entries 0; CONFIG SET zset-max-ziplist-entries 0; CONFIG SET rdbcompression no");
        copier.copy().join();
        // Six keys at the source, six at the target and six sampled.
        assertThat(copier.compare().join()).isEqualTo(new VerificationResult(6, 6, 6));
    }

    @Test
    void concurrentWritesAreCopiedAndNotReportedAsMismatches() throws IOException {
        createKeyOfEachType("", 200);
        createKeyOfEachType("big", 2_600);
        repeatOnSource(2_000, "SET k# #");
        Random random = new Random(19);
        writeDuring(copier.copy(), random);
        for (int round = 0; round < 10; round++) {
            writeDuring(copier.compare(), random);
        }
        repeatOnSource(100, "DEL brief#");
        copier.catchUp().join();
        copier.copyBig(copier.dirtyBigKeys()).join();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers("stream", "bigstream");
    }

    private void writeDuring(CompletableFuture<?> step, Random random) throws IOException {
        List<String> writes = List.of(
                "INCR k#",
                "DEL k#",
                "EXPIRE k# 9#00",
                "SET brief# 1 PX #",
                "SADD s# m",
                "DEL s#",
                "SETRANGE @string # y",
                "HINCRBY @hash f# 1",
                "SREM @set m#",
                "SADD @set m#",
                "ZINCRBY @zset 1 m#",
                "LMOVE @list @list LEFT RIGHT",
                "XACK @stream g #-1",
                "XREADGROUP GROUP g c# COUNT 1 STREAMS @stream >");
        while (!step.isDone()) {
            run(
                    atSource,
                    writes.get(random.nextInt(writes.size()))
                            .replace("#", Integer.toString(1 + random.nextInt(100)))
                            .replace("@", random.nextInt(20) == 0 ? "big" : ""));
        }
        step.join();
    }
}
