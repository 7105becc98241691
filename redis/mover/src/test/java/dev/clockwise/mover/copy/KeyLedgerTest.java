package dev.clockwise.mover.copy;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import org.junit.jupiter.api.Test;

class KeyLedgerTest {
    /** An expiry of -2 means that the key does not exist, as in the reply to PTTL. */
    private static KeySnapshot snapshot(String name, long expiry) {
        return new KeySnapshot(
                new Key(name.getBytes(UTF_8)), expiry == -2 ? "none" : "string", expiry, new byte[0], null, null);
    }

    @Test
    void deletedKeysAreDroppedWithoutSampling() {
        KeyLedger ledger = new KeyLedger(200_000);
        Map<String, Long> expectedExpiries = new HashMap<>();
        Random random = new Random(1);
        for (long i = 1000; i < 100_000; i++) {
            String writtenKey = "k" + (i - random.nextInt(1000));
            ledger.record(snapshot(writtenKey, i));
            expectedExpiries.put(writtenKey, i);
            for (String deletedKey : List.of("k" + (i - 1000), "k" + (i - random.nextInt(1000)))) {
                ledger.record(snapshot(deletedKey, -2));
                expectedExpiries.remove(deletedKey);
            }
        }
        Map<String, Long> recordedExpiries = new HashMap<>();
        ledger.expiringBefore(Long.MAX_VALUE, (key, expiry) -> recordedExpiries.put(key.toString(), expiry));
        assertThat(recordedExpiries).isNotEmpty().isEqualTo(expectedExpiries);
        assertThat(ledger.count()).isEqualTo(expectedExpiries.size());
        assertThat(ledger.all().orElseThrow())
                .map(name -> new String(name, UTF_8))
                .containsExactlyInAnyOrderElementsOf(expectedExpiries.keySet());
    }
}
