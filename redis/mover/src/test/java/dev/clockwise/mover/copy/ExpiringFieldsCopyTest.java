package dev.clockwise.mover.copy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.awaitility.Awaitility.await;

import dev.clockwise.mover.value.BigKey;
import dev.clockwise.testkit.OtherServers;
import java.io.IOException;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Tests copying hashes with field TTLs. Active expiry is off, so HLEN at the source still counts expired fields. */
@Tag("long")
class ExpiringFieldsCopyTest extends TwoServers {
    private static final int FIELDS = 10_000;

    ExpiringFieldsCopyTest() throws IOException, InterruptedException {
        super(OtherServers.valkey(), OtherServers.valkey());
    }

    @BeforeEach
    void disableActiveExpiry() throws IOException {
        run(atSource, "DEBUG SET-ACTIVE-EXPIRE 0");
    }

    @Test
    void expiredFieldsNeedNoFullCopy() throws IOException {
        startMonitoring();
        run(atSource, "HPEXPIRE h 1 FIELDS 1 f1");
        await().until(() -> number(atSource, "HEXISTS h f1") == 0);
        assertThat(copier.finish().join()).isTrue();
        assertThat(number(atTarget, "HEXISTS h f1")).isZero();
    }

    @ParameterizedTest
    @ValueSource(booleans = {true, false})
    void hashThatWasLostAndRecreatedNeedsAFullCopy(boolean lostAtSource) throws IOException {
        startMonitoring();
        run(lostAtSource ? atSource : atTarget, "PEXPIREAT h 1");
        repeatOnSource(FIELDS / 2, "HSETEX h EX 9000 FIELDS 2 f# new other# new");
        assertThat(copier.finish().join()).isFalse();
        copier.copyBig(copier.dirtyBigKeys()).join();
        assertThat(copier.finish().join()).isTrue();
        assertEqualServers();
    }

    @Test
    void rewritingEveryFieldNeedsNoFullCopy() throws IOException {
        startMonitoring();
        run(atSource, "HSET h first 2");
        repeatOnSource(FIELDS, "HINCRBY h f# 1");
        copier.catchUp().join();
        assertThat(copier.fullCopyReason(new BigKey(new byte[] {'h'}, "hash", 0, 0)))
                .isEmpty();
        assertEqualServers();
    }

    @Test
    void writeAfterAReleasedHoldIsCopied() throws IOException {
        startMonitoring();
        assertThat(copier.finish().join()).isTrue();
        run(atSource, "HDEL h f1; CONFIG RESETSTAT");
        assertThat(copier.finish().join()).isFalse();
        copier.copyBig(copier.dirtyBigKeys()).join();
        assertEqualServers();
    }

    @Test
    void smallHashWhoseCopyExpiredFirstPassesVerification() throws IOException {
        run(atSource, "HSETEX small PX 500 FIELDS 1 f v");
        copier.copy().join();
        await().until(() -> number(atTarget, "EXISTS small") == 0);
        assertThat(copier.compare().join().sampled()).isOne();
    }

    @Test
    void expiredHashThatOnlyTheTargetHasNotReclaimedPassesVerification() throws IOException {
        run(atTarget, "DEBUG SET-ACTIVE-EXPIRE 0");
        run(atSource, "HSETEX small PX 500 FIELDS 1 f v");
        copier.copy().join();
        run(atSource, "DEBUG SET-ACTIVE-EXPIRE 1");
        await().until(() -> number(atSource, "EXISTS small") == 0);
        copier.compare().join();
        assertThat(copier.finish().join()).isTrue();
        assertThat(number(atTarget, "HEXISTS small f")).isZero();
    }

    /** Copies a big hash and then changes it, which makes the copier start MONITOR. */
    private void startMonitoring() throws IOException {
        repeatOnSource(FIELDS, "HSETEX h EX 9000 FIELDS 1 f# #");
        copier.copy().join();
        run(atSource, "HSET h first 1");
        copier.catchUp().join();
    }
}
