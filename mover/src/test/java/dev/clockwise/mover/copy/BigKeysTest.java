package dev.clockwise.mover.copy;

import static dev.clockwise.mover.copy.Words.command;
import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BigKeysTest extends TwoServers {
    BigKeysTest() throws IOException, InterruptedException {}

    @Test
    void allTypesGoInPieces() throws IOException {
        allTypes("", 3_000);
        times(3, "HSET wide # " + "x".repeat(100_000));
        run(atSource, "ZADD zset inf top -inf bottom 1e-300 tiny; EXPIRE list 9000; XGROUP CREATE stream late 2500");
        run(atSource, "XREADGROUP GROUP late bob COUNT 300 STREAMS stream >; XGROUP CREATECONSUMER stream g idle");
        run(atSource, "XCLAIM stream g carl 0 900-1; XTRIM stream MINID 300; XDEL stream 700-1 2600-1 3000-1");
        assertThat(BigKey.among(nodes.line(from), List.of(command("none", "hash", "wide", "string")))
                        .join())
                .extracting(BigKey::name)
                .containsExactly("hash", "wide", "string");
        copier.copy().join();
        copier.compare().join();
        assertEqualServers("stream");
        assertThat(atSource.ask("INFO commandstats")).doesNotContain("cmdstat_dump");
        assertThat(atTarget.ask("INFO commandstats")).doesNotContain("cmdstat_restore", "cmdstat_mset", "cmdstat_del");
    }

    @Test
    void aKeyThatGrowsBigOrChangesLateNeedsAPause() throws IOException {
        run(atSource, "HSET h old 1");
        copier.copy().join();
        times(10_000, "HSET h f# #");
        run(atSource, "HDEL h old");
        assertThat(copier.finish().join()).isFalse();
        assertThat(copier.restless()).extracting(BigKey::name).containsExactly("h");
        copier.copyBig().join();
        assertThat(copier.restless()).isEmpty();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    @ParameterizedTest
    @ValueSource(strings = {"LSET l 0 new", "SET l small", "PEXPIREAT l 1", "LTRIM l 0 5"})
    void aKeyMayChangeBetweenItsPieces(String change) throws IOException {
        times(20_000, "RPUSH l #");
        CompletableFuture<Void> copying = copier.copy();
        await().pollInterval(Duration.ofMillis(1))
                .forever()
                .until(() -> number(atTarget, "LLEN l") > 0 || copying.isDone());
        run(atSource, change);
        copying.join();
        copier.catchUp().join();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    @Test
    void aBigCopyIsUnlinkedBeforeItIsOverwritten() throws IOException {
        times(3_000, "SADD s m#");
        copier.copy().join();
        run(atTarget, "CONFIG RESETSTAT");
        run(atSource, "SET s small");
        assertThat(copier.finish().join()).isTrue();
        assertThat(atTarget.ask("INFO commandstats")).contains("cmdstat_unlink");
        assertEqualServers();
    }

    @Test
    void fieldsKeepTheirExpiry() throws IOException {
        times(3_000, "HSET big f# #");
        times(10, "HSET small f# #");
        assumeTrue(atSource.ask("HEXPIRE big 9000 FIELDS 1 f7").startsWith("*"), "fields expire since Redis 7.4");
        copier.copy().join();
        run(atSource, "HEXPIRE small 9000 FIELDS 1 f7");
        copier.compare().join();
        for (String read : List.of("HPEXPIRETIME big FIELDS 2 f7 f8", "HPEXPIRETIME small FIELDS 2 f7 f8")) {
            assertThat(atTarget.ask(read)).isEqualTo(atSource.ask(read));
        }
        run(atTarget, "HPERSIST big FIELDS 1 f7");
        assertThat(failure(copier.compare())).hasMessageContaining("another value");
    }
}
