package dev.clockwise.mover.copy;

import static dev.clockwise.wire.internal.reply.RespConversions.command;
import static org.assertj.core.api.Assertions.assertThat;

import dev.clockwise.mover.value.BigKey;
import dev.clockwise.testkit.OtherServers;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** Copies big keys with the types and features that Redis 8.8 has added since 7.0. */
@Tag("long")
class Redis8BigKeyTest extends TwoServers {

    Redis8BigKeyTest() throws IOException, InterruptedException {
        super(OtherServers.redis8(), OtherServers.redis8());
    }

    @Test
    void fieldsKeepTheirExpiry() throws IOException {
        repeatOnSource(3_000, "HSET big f# #");
        repeatOnSource(10, "HSET small f# #");
        run(atSource, "HEXPIRE big 9000 FIELDS 1 f7");
        copier.copy().join();
        run(atSource, "HEXPIRE small 9000 FIELDS 1 f7");
        copier.compare().join();
        for (String read : List.of("HPEXPIRETIME big FIELDS 2 f7 f8", "HPEXPIRETIME small FIELDS 2 f7 f8")) {
            assertThat(atTarget.call(read)).isEqualTo(atSource.call(read));
        }
        run(atTarget, "HPERSIST big FIELDS 1 f7");
        assertThat(failure(copier.compare())).hasMessageContaining("a different value");
    }

    @Test
    void fieldExpiriesAreCopiedIncrementally() throws IOException {
        repeatOnSource(10_000, "HSET h m# #");
        copier.copy().join();
        run(atSource, "HSET h first 1");
        copier.catchUp().join();
        for (String change : List.of("HEXPIRE h 9000 FIELDS 2 m1 m2", "HINCRBY h m1 1", "HPERSIST h FIELDS 1 m2")) {
            run(atSource, change);
            assertThat(copier.finish().join()).isTrue();
            String read = "HPEXPIRETIME h FIELDS 2 m1 m2";
            assertThat(atTarget.call(read)).isEqualTo(atSource.call(read));
        }
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void unownedPendingEntryIsPreserved(boolean beforeTheCopy) throws IOException {
        createBigStream();
        if (!beforeTheCopy) {
            copier.copy().join();
        }
        run(atSource, "XNACK s g FAIL IDS 1 3-1");
        if (beforeTheCopy) {
            copier.copy().join();
        }
        finishCopy();
        assertEqualServers("s");
        assertThat(atTarget.call("XPENDING s g")).isEqualTo(atSource.call("XPENDING s g"));
    }

    @Test
    void aRetryAddsNoDuplicateAfterTheCopy() throws IOException {
        createBigStream();
        run(atSource, "XCFGSET s IDMP-DURATION 3000 IDMP-MAXSIZE 500; EXPIRE s 9000");
        String id = atSource.call("XADD s IDMP p m1 * a b");
        copier.copy().join();
        finishCopy();
        assertEqualServers("s");
        assertThat(atTarget.call("XADD s IDMP p m1 * a b")).isEqualTo(id);
    }

    @Test
    void streamSettingsSurviveAChunkedCopy() throws IOException {
        createBigStream();
        run(atTarget, "CONFIG SET stream-idmp-maxsize 7");
        run(atSource, "XCFGSET s IDMP-DURATION 3000");
        copier.copy().join();
        assertEqualServers("s");
        assertThat(atSource.call("INFO commandstats")).doesNotContain("cmdstat_dump");
    }

    @ParameterizedTest
    @ValueSource(ints = {10, 2_100})
    void idmpChangesAreCopiedWithoutAnInvalidation(int entries) throws IOException {
        // The ids lie in the future. Redis forgets the IDMP state of old ones.
        repeatOnSource(entries, "XADD s 9000000000000-# f #");
        copier.copy().join();
        for (String change : List.of(
                "XCFGSET s IDMP-DURATION 3000",
                "XIDMPRECORD s p m1 9000000000000-1",
                "XIDMPRECORD s p m2 9000000000000-2",
                "XCFGSET s IDMP-MAXSIZE 500")) {
            run(atSource, change);
            finishCopy();
            assertEqualServers("s");
        }
    }

    @Test
    void dumpedStreamIsRecopiedOnlyWhenItsOwnGroupsChange() throws IOException {
        createBigStream();
        run(atSource, "XNACK s g FAIL IDS 1 3-1");
        copier.copy().join();
        run(atSource, "XACK other g 1-1");
        finishCopy();
        assertThat(atTarget.call("INFO commandstats")).contains("cmdstat_restore:calls=1,");
        run(atSource, "XNACK s g FAIL IDS 1 4-1");
        finishCopy();
        assertEqualServers("s");
    }

    @ParameterizedTest
    @CsvSource({
        "ARSET k # xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx,ARGET k 77",
        "VADD k VALUES 2 # 1 e#,VCARD k"
    })
    void unknownTypeIsCopiedWhole(String write, String read) throws IOException {
        repeatOnSource(5_000, write);
        run(atSource, "EXPIRE k 9000");
        assertThat(BigKey.findAmong(nodes.newClient(from), List.of(command("k")))
                        .join())
                .hasSize(1);
        copier.copy().join();
        finishCopy();
        assertThat(atTarget.call(read)).isEqualTo(atSource.call(read));
        assertThat(number(atTarget, "TTL k")).isPositive();
    }

    @Test
    void aHugeKeyIsRefusedBeforeItBlocksItsServer() throws IOException {
        atSource.call(
                command("EVAL", "local v = ('x'):rep(2^20) for i = 1, 130 do redis.call('ARSET', 'k', i, v) end", 0));
        assertThat(failure(copier.copy())).hasMessageContainingAll("\"k\"", "the limit is 134217728");
        assertThat(atSource.call("INFO commandstats")).doesNotContain("cmdstat_dump");
    }

    @ParameterizedTest
    @ValueSource(strings = {"proto-max-bulk-len", "client-query-buffer-limit"})
    void aDumpThatIsTooLargeEndsTheCopy(String limit) throws IOException {
        run(atSource, "CONFIG SET rdbcompression no");
        run(atTarget, "CONFIG SET " + limit + " 1mb");
        repeatOnSource(3_000, "ARSET k # " + "x".repeat(1_000));
        assertThat(failure(copier.copy()))
                .hasMessageContainingAll("\"k\"", "may be too large", limit, ":" + target.port())
                .matches(error -> !error.isRetryable());
    }

    private void createBigStream() throws IOException {
        repeatOnSource(2_500, "XADD s #-1 f #");
        run(atSource, "XGROUP CREATE s g 0; XREADGROUP GROUP g anna COUNT 5 STREAMS s >");
    }

    private void finishCopy() {
        copier.compare().join();
        copier.catchUp().join();
        copier.copyBig(copier.dirtyBigKeys()).join();
        assertThat(copier.finish().join()).isTrue();
    }
}
