package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.local.RedisBinary;
import dev.clockwise.testkit.OtherServers;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The source is Redis 8, and the target is Redis 6.2, which refuses its DUMP. */
@Tag("long")
class RefusedDumpTest extends TwoServers {

    RefusedDumpTest() throws IOException, InterruptedException {
        super(OtherServers.redis8(), RedisBinary.bundled());
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 3000})
    void theCoreTypesAreCopiedByElements(int elements) throws IOException {
        createKeyOfEachType("", elements);
        run(
                atSource,
                "PEXPIRE list 1000000; XDEL stream 2-1; ZADD zset -inf low 1e-320 tiny; XGROUP CREATE empty g $ MKSTREAM");
        copier.copy().join();
        copier.compare().join();
        run(atSource, "HDEL hash f1; LPOP list; SREM set m1; XACK stream g 1-1; XGROUP CREATECONSUMER stream g ben");
        copier.catchUp().join();
        copier.copyBig(copier.dirtyBigKeys()).join();
        assertThat(copier.finish().join()).isTrue();

        for (String read : List.of(
                "DBSIZE",
                "GET string",
                "HLEN hash",
                "HMGET hash f1 f2 f10",
                "SORT set ALPHA",
                "LRANGE list 0 -1",
                "ZRANGE zset 0 -1",
                "ZCOUNT zset 1e-320 2.1",
                "XRANGE stream - +",
                "XPENDING stream g",
                "XGROUP CREATECONSUMER stream g ben",
                "XREADGROUP GROUP g ben COUNT 1 STREAMS stream >",
                "XPENDING empty g")) {
            assertThat(atTarget.call(read)).as(read).doesNotStartWith("-").isEqualTo(atSource.call(read));
        }
        assertThat(number(atTarget, "PTTL list")).isBetween(1L, 1_000_000L);
    }

    @Test
    void theFirstRefusalMayComeInTheLastCopy() throws IOException {
        copier.copy().join();
        run(atSource, "HSET late f v");
        assertThat(copier.finish().join()).isTrue();
        assertThat(atTarget.call("HGET late f")).contains("v");
    }

    @ParameterizedTest
    @CsvSource({
        "HSET k f v; HEXPIRE k 1000 FIELDS 1 f, fields that expire",
        "XADD k IDMP p i * f v, stream",
        "ARSET k 0 v, array"
    })
    void unsupportedKeyFailsTheCopyWithItsName(String commands, String unsupportedFeature) throws IOException {
        run(atSource, commands);
        assertThat(failure(copier.copy())).hasMessageContainingAll("the key \"k\"", unsupportedFeature, "node \"t\"");
    }
}
